package io.meshkit.server.leader.leases;

import java.util.concurrent.TimeUnit;

/**
 * The settings of lease expiry. Each node has its own, and those of the Raft leader apply. The guard is the
 * {@link ExpiryGuard}, which delays the expiry of peers (service instances) around an outage of the registry.
 *
 * @param suspectGraceMs the grace period after a lease's TTL, during which its peer is marked as suspect rather than as
 *     gone
 * @param checkpointIntervalMs how often the remaining time of a lease is written to the log once half its TTL has
 *     passed without a keep-alive, so that a leader change does not reset it
 * @param guardPercent the percentage of peers that may always become suspect together; 0 disables the guard
 * @param guardCountMin the number of peers that may always become suspect together
 * @param guardWindowMs the time that peers get to return after an outage
 * @param guardHoldMaxMs the longest hold; 0 selects the {@link UnlimitedHold}
 */
public record LeaseSettings(
        long suspectGraceMs,
        long checkpointIntervalMs,
        int guardPercent,
        int guardCountMin,
        long guardWindowMs,
        long guardHoldMaxMs) {
    /** Returns how many of the peers may always become suspect together. */
    long expiriesMax(int peerCount) {
        return guardPercent == 0 ? Long.MAX_VALUE : Math.max(guardCountMin, (long) peerCount * guardPercent / 100);
    }

    long guardWindowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(guardWindowMs);
    }

    long guardHoldMaxNanos() {
        return TimeUnit.MILLISECONDS.toNanos(guardHoldMaxMs);
    }
}
