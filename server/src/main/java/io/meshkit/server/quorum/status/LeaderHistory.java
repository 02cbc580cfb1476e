package io.meshkit.server.quorum.status;

import com.google.protobuf.util.Timestamps;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.v1.LeaderSeen;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Remembers the most recent Raft leaders that this node has seen, and the periods without one, for the quorum's status.
 * Thread-safe.
 */
final class LeaderHistory {
    static final int ENTRIES_MAX = 32;

    private final Deque<LeaderSeen> entries = new ArrayDeque<>();

    /** Records each leader change until the replica is closed. */
    void watch(Replica replica, InstantSource clock) {
        // Subscribe first, so that no change is missed.
        CompletableFuture<Void> change = replica.leaderChange();
        recordCurrent(replica, clock);
        change.thenRun(() -> watch(replica, clock));
    }

    private void recordCurrent(Replica replica, InstantSource clock) {
        long term = replica.currentTerm();
        String leader = replica.leader().map(NodeId::value).orElse("");
        // If the term changed between the two reads, the leader may belong to another term. Skip it, because the change
        // triggers another notification.
        if (term == replica.currentTerm()) {
            record(leader, term, clock.millis());
        }
    }

    /** Records a leader, or an empty string for none. Consecutive terms without a leader form one entry. */
    synchronized void record(String leader, long term, long nowMs) {
        LeaderSeen lastEntry = entries.isEmpty() ? LeaderSeen.getDefaultInstance() : entries.getLast();
        if (lastEntry.getLeader().equals(leader) && (leader.isEmpty() || lastEntry.getTerm() == term)) {
            return;
        }
        if (entries.size() == ENTRIES_MAX) {
            entries.removeFirst();
        }
        entries.add(LeaderSeen.newBuilder()
                .setLeader(leader)
                .setTerm(term)
                .setSince(Timestamps.fromMillis(nowMs))
                .build());
    }

    /** Returns the entries, oldest first. */
    synchronized List<LeaderSeen> entries() {
        return List.copyOf(entries);
    }
}
