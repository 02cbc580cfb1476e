package io.meshkit.server.leader.leases;

/**
 * Statistics of the leases that this node tracks as the Raft leader, for metrics and the lease summary.
 *
 * @param term the Raft term in which the leases were loaded, or -1 if this node tracks none
 * @param alive leases within their TTL
 * @param suspect leases that have passed their TTL and are in their grace period
 * @param guardExpiriesMax how many peers may always become suspect together
 * @param guardHoldMaxMs the longest hold of the {@link ExpiryGuard}, or 0 if there is no limit
 */
public record LeaseCounts(
        long term, long alive, long suspect, GuardStatus guard, long guardExpiriesMax, long guardHoldMaxMs) {
    public boolean guardEngaged() {
        return guard.isEngaged();
    }

    /** Returns the number of leases whose expiry the guard delays. */
    public long held() {
        return guard.peers().size();
    }
}
