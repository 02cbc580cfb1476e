package io.meshkit.server.quorum.status;

import io.meshkit.raft.ReplicaStatus;
import java.util.concurrent.TimeUnit;

/**
 * Detects a stuck Raft leader for the liveness probe: one that has committed entries waiting, but has applied none for
 * {@link #STUCK_MS}. Such a leader serves no clients, and prevents other members from being elected. A stuck follower
 * needs no check, because it restarts itself or is fetching a snapshot. Thread-safe.
 */
final class Liveness {
    /** Far longer than any entry takes to apply. */
    static final long STUCK_MS = 30_000;

    /** Not -1, which is the applied index of an empty log. */
    private static final long NOT_STALLED = Long.MIN_VALUE;

    private long stalledAtIndex = NOT_STALLED;
    private long stalledSinceNanos;

    /**
     * Returns false if the leader is stuck. It may be called at any interval, because the applied index never
     * decreases.
     */
    synchronized boolean isAlive(ReplicaStatus status, long nowNanos) {
        boolean isBehind = status.role().equals("leader") && status.appliedIndex() < status.committedIndex();
        if (!isBehind) {
            stalledAtIndex = NOT_STALLED;
            return true;
        }
        if (stalledAtIndex != status.appliedIndex()) {
            stalledAtIndex = status.appliedIndex();
            stalledSinceNanos = nowNanos;
        }
        return nowNanos - stalledSinceNanos < TimeUnit.MILLISECONDS.toNanos(STUCK_MS);
    }
}
