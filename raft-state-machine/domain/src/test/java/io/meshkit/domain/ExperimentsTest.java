package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Experiment;
import io.meshkit.v1.ExperimentFault;
import io.meshkit.v1.ExperimentPlan;
import io.meshkit.v1.StartExperimentRequest;
import io.meshkit.v1.StopExperimentRequest;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ExperimentsTest {
    private final Registry registry = new Registry().atNewestLevel();
    private final StartExperimentRequest.Builder start = StartExperimentRequest.newBuilder()
            .setOptions(Make.TICKET)
            .setPlan(ExperimentPlan.newBuilder()
                    .setFault(ExperimentFault.EXPERIMENT_FAULT_LOSS)
                    .setPercent(5)
                    .addNodes("n")
                    .setDuration(Times.duration(9_000)));

    @AfterEach
    void close() {
        registry.close();
    }

    private StartExperimentRequest confirmed() {
        Experiment would = registry.dryRun(Registry.with(start.build(), options -> options.setDryRun(true)))
                .record("experiment");
        return start.clone().setConfirmation(would.getConfirmation()).build();
    }

    private String refusal(Message request) {
        return registry.mutate(request).error().getMessage();
    }

    @Test
    void confirmation_isForOnePlan_andOneStart() {
        StartExperimentRequest confirmed = confirmed();
        assertThat(refusal(start.build())).contains("confirmation");
        assertThat(refusal(confirmed.toBuilder()
                        .setPlan(start.getPlan().toBuilder().setPercent(100))
                        .build()))
                .contains("confirmation");

        Experiment running = registry.mutate(confirmed).record("experiment");
        assertThat(Times.unixMs(running.getEndsAt()) - Times.unixMs(running.getStartedAt()))
                .isEqualTo(9_000);
        assertThat(refusal(confirmed)).isEqualTo("experiment 1 is still running");

        registry.mutate(StopExperimentRequest.getDefaultInstance());
        assertThat(refusal(confirmed)).contains("confirmation");
    }

    @Test
    void lateStop_leavesTheNextExperimentAlone() {
        registry.mutate(confirmed());
        assertThat(registry.mutate(
                                StopExperimentRequest.newBuilder().setNumber(1).build())
                        .result()
                        .getChanged())
                .isTrue();
        registry.mutate(confirmed());

        assertThat(registry.mutate(
                                StopExperimentRequest.newBuilder().setNumber(1).build())
                        .result()
                        .getChanged())
                .isFalse();
    }

    @Test
    void plan_hasAnEnd_andOnlyWhatItsFaultTakes() {
        Map.of(
                        "duration",
                        start.getPlan().toBuilder().setDuration(Times.duration(900_001)),
                        "percent",
                        start.getPlan().toBuilder().clearPercent(),
                        "transport",
                        start.getPlan().toBuilder().setTransport("grpc"),
                        "nodes",
                        start.getPlan().toBuilder().clearNodes())
                .forEach((field, plan) -> assertThat(
                                registry.mutate(start.clone().setPlan(plan).build())
                                        .error()
                                        .getField())
                        .isEqualTo("plan." + field));
    }
}
