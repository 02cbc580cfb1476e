package io.meshkit.jepsen.nemesis;

import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.cluster.Node;
import io.meshkit.process.ConditionPoller;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.TransferLeadershipRequest;
import java.time.Duration;
import java.util.List;

/** Moves the Raft leadership to a given node with the operator's RPC, for faults that must hit the leader. */
final class LeaderMove {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    /** How long to keep retrying. An attempt fails if there is no leader, or if the target node lags behind. */
    private static final long RETRY_TIMEOUT_MS = 20_000;

    private static final long RETRY_INTERVAL_MS = 200;

    private LeaderMove() {}

    /** Tries repeatedly to make one of the nodes the leader, and returns true once one is. */
    static boolean transferToAnyOf(Cluster cluster, List<Node> members) throws InterruptedException {
        return ConditionPoller.await(RETRY_TIMEOUT_MS, RETRY_INTERVAL_MS, () -> {
            String leader = cluster.leader();
            return members.stream().anyMatch(member -> member.id().equals(leader))
                    || (!leader.isEmpty() && transferTo(cluster, members.getFirst()));
        });
    }

    /** Makes one attempt, and returns true if the node is the leader afterwards. */
    static boolean transferTo(Cluster cluster, Node member) {
        String leader = cluster.leader();
        if (!leader.isEmpty() && !leader.equals(member.id())) {
            try {
                cluster.call(
                        leader,
                        CALL_TIMEOUT,
                        QuorumServiceGrpc.getTransferLeadershipMethod(),
                        TransferLeadershipRequest.newBuilder()
                                .setNode(member.id())
                                .build());
            } catch (RegistryException e) {
                return false;
            }
        }
        return cluster.leader().equals(member.id());
    }
}
