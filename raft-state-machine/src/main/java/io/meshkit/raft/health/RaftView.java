package io.meshkit.raft.health;

import io.meshkit.raft.FollowerProgress;
import io.meshkit.raft.NodeId;
import java.util.List;
import java.util.Set;

/**
 * A member's Raft state at one moment.
 *
 * @param flushedIndex the last entry on its own disk
 * @param voters       of each configuration in force
 * @param followers    empty unless it leads
 */
public record RaftView(
        long term,
        boolean leads,
        boolean knowsLeader,
        long flushedIndex,
        long committedIndex,
        List<Set<NodeId>> voters,
        List<FollowerProgress> followers) {}
