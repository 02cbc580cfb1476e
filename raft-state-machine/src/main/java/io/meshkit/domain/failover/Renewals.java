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
     * @param heardAtMs the time of the last keep-alive or of the registration
     * @param steadySinceMs the time since which no keep-alive has been missed
     */
    record History(boolean wasRenewed, boolean isOverdue, long heardAtMs, long steadySinceMs) {
        /** Never delays a failover. */
        public static final History UNKNOWN = new History(false, false, Long.MAX_VALUE, Long.MIN_VALUE);
    }
}
