package io.meshkit.server.leader.leases;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The Raft leader's in-memory state for one lease: its stored row, its current deadline, and any renewal or expiry in
 * progress. A keep-alive normally only moves the deadline here.
 *
 * <p>A lease is <i>silent</i> once the Raft log records that it missed its keep-alives. That happens when its peer is
 * marked suspect (its TTL has passed, and a grace period runs), or when a checkpoint stores its remaining time so that
 * a new leader does not restart the TTL. A silent lease must then be renewed through the log. Times are those of the
 * {@link LeaseClock}. Callers must hold the {@code Lessor}'s lock.
 */
final class HeldLease {
    LeaseRow row;
    /** The time at which the TTL ends or, for a suspect peer, the grace period. */
    long deadlineNanos;
    /** The time at which the lease was last extended, or its remaining time last written to the log. */
    long lastRefreshNanos;
    /** The sort key in the {@link LeaseTable}'s queue; never later than the next check that the lease needs. */
    long checkAtNanos;

    boolean queued;
    /** The number of keep-alives in progress. While there are any, the lease cannot expire. */
    int keepAlivesInProgress;
    /** Set while a command about the lease is in flight. Completes with whether its outcome is known. */
    @Nullable
    CompletableFuture<Boolean> pendingCommand;
    /** True if a command's outcome is unknown, so that the next keep-alive must go through the log. */
    boolean outcomeUnknown;

    /** True if an operator has released the lease from the mass-expiry guard since its last keep-alive. */
    boolean released;

    final KeepAliveHistory keepAlives;

    HeldLease(LeaseRow row, KeepAliveHistory keepAlives, long nowNanos, long remainingNanos) {
        this.row = row;
        this.keepAlives = keepAlives;
        this.deadlineNanos = nowNanos + remainingNanos;
        this.lastRefreshNanos = nowNanos;
    }

    long id() {
        return row.getId();
    }

    boolean isPeer() {
        return isPeer(row);
    }

    static boolean isPeer(LeaseRow row) {
        return row.getKind().equals("peer");
    }

    static boolean isWorker(LeaseRow row) {
        return row.getKind().equals("worker");
    }

    long ttlNanos() {
        return TimeUnit.MILLISECONDS.toNanos(row.getTtlMs());
    }

    /** Returns true if a keep-alive must be written to the log before it is acknowledged. */
    boolean needsLoggedRenewal() {
        return outcomeUnknown || isSilent(row);
    }

    /** Returns true if the log records that the lease was not kept alive in time. */
    static boolean isSilent(LeaseRow row) {
        return row.getSuspect() || row.getRemainingMs() > 0;
    }

    boolean isDue(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    /** Returns true if the TTL has passed, whether or not the peer has become suspect. */
    boolean isOverdue(long nowNanos) {
        return row.getSuspect() || isDue(nowNanos);
    }

    boolean isIdle() {
        return pendingCommand == null && keepAlivesInProgress == 0;
    }

    /** Extends the lease to its whole TTL from the given moment; never shortens it. */
    void extend(long fromNanos) {
        long newDeadlineNanos = fromNanos + ttlNanos();
        if (newDeadlineNanos - deadlineNanos > 0) {
            deadlineNanos = newDeadlineNanos;
        }
        if (fromNanos - lastRefreshNanos > 0) {
            lastRefreshNanos = fromNanos;
        }
    }

    /**
     * Returns true if the lease must be expired or checkpointed now. For an overdue lease of a peer it returns false,
     * because the mass-expiry guard decides when that lease expires.
     */
    boolean needsStep(long nowNanos, long checkpointIntervalNanos) {
        return isDue(nowNanos) ? !isPeer() : nowNanos - checkpointAt(checkpointIntervalNanos) >= 0;
    }

    /** Returns the time at which the lease must next be checked, unless a keep-alive arrives first. */
    long nextCheckNanos(long checkpointIntervalNanos) {
        long checkpointAt = checkpointAt(checkpointIntervalNanos);
        return checkpointAt - deadlineNanos < 0 ? checkpointAt : deadlineNanos;
    }

    /** Returns when to write the remaining time to the log. Timely keep-alives keep this in the future. */
    private long checkpointAt(long intervalNanos) {
        return lastRefreshNanos + (isSilent(row) ? intervalNanos : Math.max(intervalNanos, ttlNanos() / 2));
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
