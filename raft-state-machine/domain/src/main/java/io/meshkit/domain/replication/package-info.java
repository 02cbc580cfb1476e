/**
 * Replication between regions: which regions take part, how changes are copied, and how the primary changes
 * (docs/adr/disaster-recovery.md).
 *
 * <p>Invariants: only one region writes in each epoch; a follower's records are those of the primary at the follower's
 * position; a region discards its own changes only when an operator makes it rejoin.
 */
@NullMarked
package io.meshkit.domain.replication;

import org.jspecify.annotations.NullMarked;
