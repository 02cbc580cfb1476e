package io.meshkit.server.leases;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A lease as the leader holds it in memory. Guarded by the lessor. Times are the {@link LeaseClock}'s. */
final class HeldLease {
    LeaseRow row;
    /** When the TTL ends or, for a suspect, the grace period. */
    long deadlineNanos;
    /** When it was last extended, or its remaining time last written to the log. */
    long markedNanos;
    /** Its place in the table's order: not later than when it next needs a check. */
    long wakeNanos;

    boolean queued;
    /** Keep-alives in progress; while there are any, nothing is decided against the lease. */
    int renewing;
    /**
     * Set while a decision about the lease is in the log. Completes with whether its outcome is known, never
     * exceptionally.
     */
    @Nullable
    CompletableFuture<Boolean> settling;
    /** The outcome of a decision is unknown, so the next keep-alive must go through the log. */
    boolean doubtful;

    HeldLease(LeaseRow row, long nowNanos, long remainingNanos) {
        this.row = row;
        this.deadlineNanos = nowNanos + remainingNanos;
        this.markedNanos = nowNanos;
    }

    long id() {
        return row.getId();
    }

    boolean isPeer() {
        return row.getKind().equals("peer");
    }

    long ttlNanos() {
        return TimeUnit.MILLISECONDS.toNanos(row.getTtlMs());
    }

    /** Whether the log holds something that a keep-alive must undo before it is acknowledged. */
    boolean isMarked() {
        return doubtful || isSilent(row);
    }

    /** Whether the log records that the lease was not kept alive in time. */
    static boolean isSilent(LeaseRow row) {
        return row.getSuspect() || row.getRemainingMs() > 0;
    }

    boolean isDue(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    boolean isIdle() {
        return settling == null && renewing == 0;
    }

    /** Extends the lease to its whole TTL from the given moment; never shortens it. */
    void extend(long fromNanos) {
        long until = fromNanos + ttlNanos();
        if (until - deadlineNanos > 0) {
            deadlineNanos = until;
        }
        if (fromNanos - markedNanos > 0) {
            markedNanos = fromNanos;
        }
    }

    /**
     * Whether the lease needs a step now: its end, or a checkpoint of its remaining time. False for due peers, which
     * are handled separately.
     */
    boolean needsStep(long nowNanos, long checkpointNanos) {
        return isDue(nowNanos) ? !isPeer() : nowNanos - checkpointAt(checkpointNanos) >= 0;
    }

    /** When it next needs a check, unless it is kept alive before. */
    long nextLook(long checkpointNanos) {
        long checkpointAt = checkpointAt(checkpointNanos);
        return checkpointAt - deadlineNanos < 0 ? checkpointAt : deadlineNanos;
    }

    /** When to write its remaining time to the log. Never reached by a lease that is kept alive in time. */
    private long checkpointAt(long intervalNanos) {
        return markedNanos + (isSilent(row) ? intervalNanos : Math.max(intervalNanos, ttlNanos() / 2));
    }

    LeaseStatus status(long nowNanos) {
        return LeaseStatus.newBuilder()
                .setId(id())
                .setState(row.getSuspect() ? LeaseState.LEASE_STATE_SUSPECT : LeaseState.LEASE_STATE_ALIVE)
                .setRemaining(Durations.fromNanos(Math.max(0, deadlineNanos - nowNanos)))
                .setKind(row.getKind())
                .setName(row.getName())
                .setFencingToken(row.getFencingToken())
                .build();
    }
}
