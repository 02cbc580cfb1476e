package io.meshkit.server.quorum.internode;

import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import java.util.function.Consumer;

/**
 * Forces Ratis to reconnect to a member that has stopped responding to the registry's own member-to-member RPCs, unless
 * Raft still receives its responses.
 *
 * <p>Ratis sets no time limit on its connections. After a cut without a reset, TCP retransmits at doubling intervals of
 * up to two minutes, so the member, or the whole quorum, could stay unavailable that long after the network is back. A
 * new connection is tried every second instead. Thread-safe; may block for some seconds.
 */
public final class RaftReconnect implements Consumer<NodeId> {
    /** How long a follower must have sent no Raft response. This spans several heartbeats. */
    private static final long SILENCE_THRESHOLD_MS = 2_000;

    private final Replica replica;
    private final Consumer<NodeId> disconnect;

    /** @param disconnect closes Raft's connections to a member; Raft opens new ones when needed */
    public RaftReconnect(Replica replica, Consumer<NodeId> disconnect) {
        this.replica = replica;
        this.disconnect = disconnect;
    }

    /** Called when the member has stopped responding to the RPCs outside Raft. */
    @Override
    public void accept(NodeId member) {
        if (!replica.isLeader() || isSilent(member)) {
            disconnect.accept(member);
        }
    }

    /**
     * Returns true if the follower has not responded to Raft either. Only a leader checks this, so that it does not
     * break a healthy replication stream. A non-leader always reconnects, so that it can request votes later.
     */
    private boolean isSilent(NodeId member) {
        return replica.followers().stream()
                .anyMatch(follower -> follower.member().equals(member) && follower.silentMs() >= SILENCE_THRESHOLD_MS);
    }
}
