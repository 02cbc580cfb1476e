package io.meshkit.domain.experiments;

import static io.meshkit.domain.experiments.ExperimentKind.EXPERIMENT;
import static io.meshkit.v1.ExperimentState.EXPERIMENT_STATE_RUNNING;

import io.meshkit.api.ExperimentPlans;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.EndExperimentRequest;
import io.meshkit.v1.Experiment;
import io.meshkit.v1.ExperimentMutationResponse;
import io.meshkit.v1.ExperimentState;
import io.meshkit.v1.StartExperimentRequest;
import io.meshkit.v1.StopExperimentRequest;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles the mutations that start and finish a fault injection experiment on the running quorum: an operator may stop
 * it early, and the registry ends it when it has completed or aborted. A single record holds the latest experiment, so
 * only one can run at a time.
 *
 * <p>Starting one requires a confirmation code, which a dry run of the same plan returns. Whether the members can
 * tolerate the faults is not in the replicated state; the nodes check that.
 */
public final class ExperimentHandlers {
    private static final ExperimentMutationResponse RESPONSE = ExperimentMutationResponse.getDefaultInstance();
    private static final int CONFIRMATION_BYTES = 6;

    private ExperimentHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                RecordHandler.creating(
                        EXPERIMENT,
                        StartExperimentRequest.getDefaultInstance(),
                        RESPONSE,
                        request -> EXPERIMENT.latest(),
                        ExperimentHandlers::checkStart,
                        ExperimentHandlers::start),
                RecordHandler.changing(
                        EXPERIMENT,
                        StopExperimentRequest.getDefaultInstance(),
                        RESPONSE,
                        request -> EXPERIMENT.latest(),
                        (request, check) -> {},
                        ExperimentHandlers::stop),
                RecordHandler.changing(
                        EXPERIMENT,
                        EndExperimentRequest.getDefaultInstance(),
                        RESPONSE,
                        request -> EXPERIMENT.latest(),
                        (request, check) -> {},
                        ExperimentHandlers::end));
    }

    public static void checkStart(StartExperimentRequest request, Check check) {
        ExperimentPlans.check(
                request.getPlan(),
                (field, problem) -> check.fail(Errors.invalid(
                        "plan." + field,
                        problem,
                        "For the valid settings, run: omnirelay mesh experiments start --help")));
        check.requireReason(request.getOptions());
    }

    private static Decision<Experiment> start(
            CommandContext context, StartExperimentRequest request, @Nullable Experiment previousExperiment) {
        if (previousExperiment != null && previousExperiment.getState() == EXPERIMENT_STATE_RUNNING) {
            return Decision.refuse(Errors.precondition(
                    "experiment " + previousExperiment.getNumber() + " is still running",
                    "Wait until it ends, or run: omnirelay mesh experiments stop"));
        }
        Experiment.Builder newExperiment = Experiment.newBuilder()
                .setNumber(previousExperiment == null ? 1 : previousExperiment.getNumber() + 1)
                .setPlan(request.getPlan());
        // The code is a hash of the plan and the experiment's number, so it is valid for only one run of this plan.
        String confirmationCode =
                HexFormat.of().formatHex(Bytes.sha256().digest(Bytes.of(newExperiment.build())), 0, CONFIRMATION_BYTES);
        boolean requestsConfirmation =
                request.getOptions().getDryRun() && request.getConfirmation().isEmpty();
        if (!requestsConfirmation && !request.getConfirmation().equals(confirmationCode)) {
            return Decision.refuse(Errors.precondition(
                    request.getConfirmation().isEmpty()
                            ? "the confirmation code is missing"
                            : "the confirmation code belongs to another plan or an earlier experiment",
                    "Send the request as a dry run to get the current code."));
        }
        return Decision.put(newExperiment
                .setConfirmation(confirmationCode)
                .setState(EXPERIMENT_STATE_RUNNING)
                .setStartedBy(context.principal())
                .setStartedAt(context.time())
                .setEndsAt(Times.timestamp(
                        context.timeMs() + Times.ms(request.getPlan().getDuration())))
                .build());
    }

    private static Decision<Experiment> stop(
            CommandContext context, StopExperimentRequest request, Experiment current) {
        return Decision.put(
                isRunning(current, request.getNumber())
                        ? current.toBuilder()
                                .setState(ExperimentState.EXPERIMENT_STATE_STOPPED)
                                .setOutcome("stopped by " + context.principal())
                                .build()
                        : current);
    }

    private static Decision<Experiment> end(CommandContext context, EndExperimentRequest request, Experiment current) {
        ExperimentState state = request.getCompleted()
                ? ExperimentState.EXPERIMENT_STATE_COMPLETED
                : ExperimentState.EXPERIMENT_STATE_ABORTED;
        return Decision.put(
                isRunning(current, request.getNumber())
                        ? current.toBuilder()
                                .setState(state)
                                .setOutcome(context.options().getReason())
                                .setEffects(request.getEffects())
                                .build()
                        : current);
    }

    /** Returns true if the experiment is running and has the given number; 0 matches any number. */
    private static boolean isRunning(Experiment current, long number) {
        return current.getState() == EXPERIMENT_STATE_RUNNING && (number == 0 || number == current.getNumber());
    }
}
