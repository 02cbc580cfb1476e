/**
 * Measures this member's disk, and moves the leadership away from a member that cannot write or replicate. See
 * docs/adr/failures.md. {@link io.meshkit.raft.health.DiskMonitor} takes the samples and acts;
 * {@link io.meshkit.raft.health.HandoverPolicy} decides.
 *
 * <p>Invariant: the monitor's thread uses neither the disk, nor Ratis's server lock, nor a virtual thread, because a
 * hung disk can block all three. Nothing here affects Raft's safety, only which member leads.
 */
@NullMarked
package io.meshkit.raft.health;

import org.jspecify.annotations.NullMarked;
