package io.meshkit.domain.failover;

import io.meshkit.v1.Peer;

/** What the leader knows about the keep-alives of peers. Times are in the monotonic ms of the {@link FailoverMonitor}. */
@FunctionalInterface
public interface Renewals {
    /** Knows nothing, so that the peers' records alone decide. */
    Renewals UNKNOWN = peer -> History.UNKNOWN;

    History of(Peer peer);

    /**
     * The keep-alives of one lease.
     *
     * @param wasRenewed false if its holder has never sent a keep-alive
     * @param isOverdue true if its TTL has passed, even though the mass-expiry guard may keep the peer alive
     * @param heardAtMs the last time at which the peer is known to have been able to reach the registry
     * @param recentGapMs the longest gap between keep-alives in the last {@link FailoverMonitor#STABLE_MS_MIN}, or else
     *     the last gap. It is infinite for a lease that is newer than that.
     */
    record History(boolean wasRenewed, boolean isOverdue, long heardAtMs, long recentGapMs) {
        /** Never delays a failover. */
        public static final History UNKNOWN = new History(false, false, Long.MAX_VALUE, 0);
    }
}
