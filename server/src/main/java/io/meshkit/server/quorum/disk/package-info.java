/**
 * Handles a nearly full disk. Mutations that add data are rejected before a failed write would halt the node, while
 * everything else keeps working. {@link io.meshkit.server.quorum.disk.DiskWatch} polls the free space, and
 * {@link io.meshkit.server.quorum.disk.DiskGate} is consulted before a client's command is proposed.
 *
 * <p>Invariant: commands that remove something, and those that the leader itself needs to free space (compaction,
 * expired leases, leaving members), are never rejected.
 */
@NullMarked
package io.meshkit.server.quorum.disk;

import org.jspecify.annotations.NullMarked;
