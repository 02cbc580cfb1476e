package io.meshkit.server.runtime.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.Experiment;
import io.meshkit.v1.ExperimentPlan;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ActiveFaultTest {
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicBoolean enabled = new AtomicBoolean(true);
    private final ActiveFault disturbance = new ActiveFault(enabled::get, nanos::get);

    @Test
    void fault_endsByTheClockAlone_orByTheSetting_orWhenLifted() {
        for (Runnable end : List.<Runnable>of(() -> nanos.addAndGet(1), disturbance::lift, () -> enabled.set(false))) {
            disturbance.begin(
                    Experiment.newBuilder()
                            .setPlan(ExperimentPlan.newBuilder().setPercent(100))
                            .build(),
                    1_000);
            nanos.addAndGet(999_999_999);
            assertThat(disturbance.applyToCall() || disturbance.applyToStreamMessage())
                    .isFalse();

            end.run();

            assertThat(disturbance.applyToCall() && disturbance.applyToStreamMessage())
                    .isTrue();
        }
    }
}
