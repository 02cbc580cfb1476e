package io.meshkit.api;

import com.google.protobuf.Duration;
import io.meshkit.v1.ExperimentFault;
import io.meshkit.v1.ExperimentPlan;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Validates the plan of a chaos experiment, which injects a fault into a live quorum for a limited time. The server
 * checks requests with it, and the CLI checks scenario files before it sends them.
 */
public final class ExperimentPlans {
    private static final int NODES_MAX = 3;
    private static final int NODE_LENGTH_MAX = 63;

    private ExperimentPlans() {}

    /** Calls {@code onProblem} with the name of each invalid field and a description of the error. */
    public static void check(ExperimentPlan plan, BiConsumer<String, String> onProblem) {
        ExperimentFault fault = plan.getFault();
        if (fault == ExperimentFault.EXPERIMENT_FAULT_UNSPECIFIED || fault == ExperimentFault.UNRECOGNIZED) {
            onProblem.accept("fault", "the fault must be latency, loss, restart, transfer, certificate or transport");
        }
        if (plan.getNodesCount() == 0
                || plan.getNodesCount() > NODES_MAX
                || plan.getNodesList().stream().anyMatch(node -> node.length() > NODE_LENGTH_MAX)) {
            onProblem.accept("nodes", "an experiment needs one to three nodes, with IDs of at most 63 characters");
        }
        if (!isWithin(plan.getDuration(), 1_000, 900_000)) {
            onProblem.accept("duration", "the duration must be 1 s to 15 min");
        }
        // The tolerance is how long the quorum may be unhealthy before the experiment is aborted.
        if (!isWithin(plan.getTolerance(), 0, 30_000)) {
            onProblem.accept("tolerance", "the tolerance must be at most 30 s");
        }
        if (fault == ExperimentFault.EXPERIMENT_FAULT_LATENCY
                ? !isWithin(plan.getDelay(), 1, 10_000)
                : plan.hasDelay()) {
            onProblem.accept("delay", "delay must be 1 ms to 10 s for a latency fault, and omitted for other faults");
        }
        if (fault == ExperimentFault.EXPERIMENT_FAULT_LOSS
                ? plan.getPercent() < 1 || plan.getPercent() > 100
                : plan.getPercent() != 0) {
            onProblem.accept("percent", "percent must be 1 to 100 for a loss fault, and omitted for other faults");
        }
        if (fault == ExperimentFault.EXPERIMENT_FAULT_TRANSPORT
                ? !List.of("http3", "http2", "grpc").contains(plan.getTransport())
                : !plan.getTransport().isEmpty()) {
            onProblem.accept(
                    "transport",
                    "transport must be http3, http2 or grpc for a transport fault, and omitted for other faults");
        }
    }

    private static boolean isWithin(Duration duration, long minMs, long maxMs) {
        double ms = duration.getSeconds() * 1e3 + duration.getNanos() / 1e6;
        return duration.getSeconds() >= 0
                && duration.getNanos() >= 0
                && duration.getNanos() < 1e9
                && ms >= minMs
                && ms <= maxMs;
    }
}
