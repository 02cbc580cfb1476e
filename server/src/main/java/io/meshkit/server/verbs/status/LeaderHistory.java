package io.meshkit.server.verbs.status;

import com.google.protobuf.util.Timestamps;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.v1.LeaderSeen;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The last leaders that this node has known, and the times without one between them. Thread: any number. */
final class LeaderHistory {
    static final int ENTRIES_MAX = 32;

    private final Deque<LeaderSeen> seen = new ArrayDeque<>();

    /** Notes each change until the replica is closed. */
    void follow(Replica replica, InstantSource clock) {
        // Asked for first, so that no change is missed.
        CompletableFuture<Void> change = replica.leaderChange();
        look(replica, clock);
        change.thenRun(() -> follow(replica, clock));
    }

    private void look(Replica replica, InstantSource clock) {
        long term = replica.currentTerm();
        String leader = replica.leader().map(NodeId::value).orElse("");
        // Else the two may not belong together, and another change follows.
        if (term == replica.currentTerm()) {
            note(leader, term, clock.millis());
        }
    }

    /** @param leader empty: none is known. Elections without a winner make one entry together */
    synchronized void note(String leader, long term, long nowMs) {
        LeaderSeen last = seen.isEmpty() ? LeaderSeen.getDefaultInstance() : seen.getLast();
        if (last.getLeader().equals(leader) && (leader.isEmpty() || last.getTerm() == term)) {
            return;
        }
        if (seen.size() == ENTRIES_MAX) {
            seen.removeFirst();
        }
        seen.add(LeaderSeen.newBuilder()
                .setLeader(leader)
                .setTerm(term)
                .setSince(Timestamps.fromMillis(nowMs))
                .build());
    }

    /** Oldest first. */
    synchronized List<LeaderSeen> all() {
        return List.copyOf(seen);
    }
}
