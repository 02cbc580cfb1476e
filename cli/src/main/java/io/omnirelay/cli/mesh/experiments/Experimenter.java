package io.omnirelay.cli.mesh.experiments;

import com.google.protobuf.util.Durations;
import io.meshkit.api.RegistryException;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.Experiment;
import io.meshkit.v1.ExperimentPlan;
import io.meshkit.v1.ExperimentServiceGrpc;
import io.meshkit.v1.ExperimentState;
import io.meshkit.v1.GetExperimentRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.QuorumMember;
import io.meshkit.v1.StartExperimentRequest;
import io.meshkit.v1.StopExperimentRequest;
import io.omnirelay.cli.output.Names;
import java.time.Duration;
import java.util.Iterator;

/**
 * The client side of a chaos experiment, in which the registry's nodes inject a fault into themselves for a limited
 * time. It resolves the target nodes, obtains the confirmation code with a dry run, and polls for the outcome. The
 * experiment continues if this process exits.
 */
public record Experimenter(MeshKitClient client) {
    private static final long POLL_MS = 250;

    /** How long to keep polling after the fault ends. It exceeds the time for which the nodes wait for recovery. */
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(75);

    /** Returns the plan with the targets "leader" and "follower" replaced by node ids. */
    public ExperimentPlan resolveTargets(ExperimentPlan plan) {
        GetQuorumStatusResponse status = client.quorum().status();
        Iterator<String> followers = status.getMembersList().stream()
                .map(QuorumMember::getNode)
                .filter(node ->
                        !node.equals(status.getLeader()) && !plan.getNodesList().contains(node))
                .sorted()
                .iterator();
        ExperimentPlan.Builder resolvedPlan = plan.toBuilder().clearNodes();
        for (String node : plan.getNodesList()) {
            resolvedPlan.addNodes(
                    switch (node) {
                        case "leader" -> status.getLeader();
                        case "follower" -> followers.hasNext() ? followers.next() : node;
                        default -> node;
                    });
        }
        return resolvedPlan.build();
    }

    /**
     * Returns the start request with its confirmation code. The registry starts an experiment only with the code that a
     * dry run of the same plan has returned.
     *
     * @throws RegistryException if the dry run is rejected
     */
    public StartExperimentRequest confirmedRequest(ExperimentPlan plan, MutationOptions options) {
        StartExperimentRequest.Builder request = StartExperimentRequest.newBuilder()
                .setPlan(plan)
                .setOptions(options.toBuilder()
                        .setDryRun(true)
                        .clearRequestId()
                        .clearRequestApproval()
                        .clearApprovalId());
        Experiment preview = client.call(ExperimentServiceGrpc.getStartExperimentMethod(), request.build())
                .getExperiment();
        return request.setOptions(options)
                .setConfirmation(preview.getConfirmation())
                .build();
    }

    /** Polls until the experiment has ended. Throws if it times out, or if a later experiment has replaced it. */
    public Experiment awaitEnd(Experiment experiment) throws InterruptedException {
        long deadlineNanos =
                System.nanoTime() + Durations.toNanos(experiment.getPlan().getDuration()) + RECOVERY_TIMEOUT.toNanos();
        Experiment latest = experiment;
        while (latest.getState() == ExperimentState.EXPERIMENT_STATE_RUNNING) {
            Thread.sleep(POLL_MS);
            try {
                latest = client.call(
                                ExperimentServiceGrpc.getGetExperimentMethod(),
                                GetExperimentRequest.getDefaultInstance())
                        .getExperiment();
            } catch (RegistryException e) {
                if (!e.code().retryable()) {
                    throw e;
                }
            }
            if (latest.getNumber() != experiment.getNumber() || System.nanoTime() - deadlineNanos > 0) {
                throw RegistryException.precondition(
                        "the fault injection of experiment " + experiment.getNumber()
                                + " has ended, but its outcome is unknown",
                        "Check the members with omnirelay quorum status. To find the outcome, run:"
                                + " omnirelay mesh audit list --kind experiment");
            }
        }
        return latest;
    }

    /** Stops the given experiment if it is still running, but never a later one. */
    public void stop(Experiment experiment) {
        client.call(
                ExperimentServiceGrpc.getStopExperimentMethod(),
                StopExperimentRequest.newBuilder()
                        .setNumber(experiment.getNumber())
                        .setOptions(MutationOptions.newBuilder().setReason("its experimenter has given up"))
                        .build());
    }

    public static String describe(ExperimentPlan plan) {
        return Names.format(plan.getFault()) + " on " + String.join(", ", plan.getNodesList()) + " for "
                + Names.format(plan.getDuration());
    }
}
