package io.meshkit.server.leader.leases;

import java.util.OptionalLong;

/** One reason for which the {@link ExpiryGuard} delays expiries. Times are the node's monotonic ones. */
interface Hold {
    /** Returns true if the lease, which belongs to a peer and is past its deadline, must not expire yet. */
    boolean covers(HeldLease lease, long nowNanos);

    /** Returns a clause for operators, which can follow "because". */
    String reason();

    /** Returns when the hold ends if nothing else happens; empty if it has no limit. */
    OptionalLong untilNanos();
}
