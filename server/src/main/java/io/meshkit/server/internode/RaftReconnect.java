package io.meshkit.server.internode;

import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import java.util.function.Consumer;

/**
 * Replaces Raft's connections to a member that is silent, unless Raft still hears from it.
 *
 * <p>Ratis sets no time limit on its connections. After a cut without a reset, TCP retransmits at intervals that
 * double, up to two minutes. For that long the member, or the whole quorum, would stay away after the network is back.
 * A new connection is tried every second. Thread: any number; blocks for some seconds.
 */
public final class RaftReconnect implements Consumer<NodeId> {
    /** The time of several heartbeats. */
    private static final long SILENT_MS = 2_000;

    private final Replica replica;
    private final Consumer<NodeId> disconnect;

    /** @param disconnect closes Raft's connections to a member; Raft opens new ones when needed */
    public RaftReconnect(Replica replica, Consumer<NodeId> disconnect) {
        this.replica = replica;
        this.disconnect = disconnect;
    }

    /** Called when nothing has arrived from the member outside Raft. */
    @Override
    public void accept(NodeId member) {
        if (!replica.isLeader() || isSilent(member)) {
            disconnect.accept(member);
        }
    }

    /**
     * Whether Raft has not heard from the follower either. Only a leader checks this, because it has streams to lose;
     * others always reconnect, so that they can ask for votes later.
     */
    private boolean isSilent(NodeId member) {
        return replica.followers().stream()
                .anyMatch(follower -> follower.member().equals(member) && follower.silentMs() >= SILENT_MS);
    }
}
