package io.meshkit.server.observe.experiments;

import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.members.Roster;
import io.meshkit.server.quorum.status.QuorumStatus;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.ExperimentPlan;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Checks the conditions that must hold before, during and after a chaos experiment: it targets only a minority of the
 * voters, and the other voters are reachable, ready, and pass those of their health probes that are tagged
 * {@code steady}. It queries each member's status. Thread-safe; blocks.
 */
public record SteadyState(Replica replica, QuorumStatus localStatus, MemberCalls calls) {
    private static final long RPC_TIMEOUT_MS = 2_000;

    /**
     * The result of a check, with the statuses received.
     *
     * @param problem the first violation, or null if all queried members are healthy
     */
    record Finding(@Nullable String problem, List<GetQuorumStatusResponse> statuses) {}

    /** Returns a problem if the plan targets a non-voter, or half of the voters or more. */
    Optional<String> blastRadiusProblem(ExperimentPlan plan) {
        List<String> voters =
                replica.membership().voterIds().stream().map(NodeId::value).toList();
        if (!voters.containsAll(plan.getNodesList())) {
            return Optional.of(
                    "the targets " + plan.getNodesList() + " are not all among the voting members " + voters);
        }
        return 2 * plan.getNodesCount() < voters.size()
                ? Optional.empty()
                : Optional.of("the experiment targets " + plan.getNodesCount() + " of " + voters.size()
                        + " voting members, which is not a minority");
    }

    Finding checkAll() {
        return check(List.of());
    }

    /** Checks all members except the given ones. */
    Finding check(List<String> excluded) {
        Roster roster = Roster.of(replica);
        if (!roster.outside().isEmpty()) {
            return new Finding(roster.outside().getFirst().getNode() + " is not a voting member", List.of());
        }
        Deadline deadline = Deadline.inMs(RPC_TIMEOUT_MS);
        Map<String, CompletableFuture<GetQuorumStatusResponse>> pendingStatuses = new TreeMap<>();
        roster.ids().stream()
                .filter(node -> !excluded.contains(node.value()))
                .forEach(node -> pendingStatuses.put(
                        node.value(),
                        node.equals(replica.self())
                                ? CompletableFuture.completedFuture(localStatus.get(deadline))
                                : calls.call(
                                        node,
                                        NodeServiceGrpc.getStatusMethod(),
                                        GetQuorumStatusRequest.getDefaultInstance(),
                                        deadline.remainingMs())));
        List<GetQuorumStatusResponse> statuses = new ArrayList<>();
        for (Map.Entry<String, CompletableFuture<GetQuorumStatusResponse>> entry : pendingStatuses.entrySet()) {
            try {
                statuses.add(Waits.await(entry.getValue(), deadline));
            } catch (RegistryException e) {
                return new Finding(entry.getKey() + " does not answer", statuses);
            }
        }
        return new Finding(
                statuses.stream()
                        .flatMap(status -> problem(status).stream())
                        .findFirst()
                        .orElse(null),
                statuses);
    }

    private static Optional<String> problem(GetQuorumStatusResponse status) {
        String node = status.getNode();
        if (!status.hasChaos()) {
            return Optional.of("chaos.enabled is off on " + node);
        }
        if (!status.getReady() || status.getDiskLow()) {
            return Optional.of(node + (status.getReady() ? " is low on disk" : " is not ready"));
        }
        if (status.getChaos().getActive()) {
            return Optional.of(node + " still has the fault of experiment "
                    + status.getChaos().getExperiment());
        }
        return status.getChaos().getUnsteadyProbesList().stream()
                .findFirst()
                .map(probe -> "the probe " + probe + " of " + node + " fails");
    }
}
