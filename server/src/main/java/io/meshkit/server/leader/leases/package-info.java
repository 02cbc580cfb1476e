/**
 * Lease management on the Raft leader, whose lessor (as in etcd) extends leases in memory and decides when they expire.
 *
 * <p>Invariants: no lease expires before its whole TTL has passed, on the leader's monotonic clock, since its last
 * acknowledged keep-alive was sent; nothing is acknowledged or decided without a read barrier that began afterwards;
 * time in which the leader could not serve does not count.
 */
@NullMarked
package io.meshkit.server.leader.leases;

import org.jspecify.annotations.NullMarked;
