package io.meshkit.server.verbs.status;

import io.meshkit.raft.ReplicaStatus;
import java.util.concurrent.TimeUnit;

/**
 * Notices that a leader has committed entries and applies none of them: it answers nobody, and keeps others from leading.
 *
 * <p>A follower in that state restarts itself, or is fetching a checkpoint. Thread: any number.
 */
final class Liveness {
    /** Far longer than any entry takes to apply. */
    static final long STUCK_MS = 30_000;

    private long behindAtIndex = -1;
    private long sinceNanos;

    /**
     * May be asked at any times: the applied index never goes back, so one that is the same both times did not move in
     * between.
     */
    synchronized boolean isAlive(ReplicaStatus now, long nowNanos) {
        boolean isBehind = now.role().equals("leader") && now.appliedIndex() < now.committedIndex();
        if (!isBehind) {
            behindAtIndex = -1;
            return true;
        }
        if (behindAtIndex != now.appliedIndex()) {
            behindAtIndex = now.appliedIndex();
            sinceNanos = nowNanos;
        }
        return nowNanos - sinceNanos < TimeUnit.MILLISECONDS.toNanos(STUCK_MS);
    }
}
