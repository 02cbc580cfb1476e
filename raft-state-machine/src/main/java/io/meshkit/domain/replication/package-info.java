/**
 * Replication between regions: who takes part, how changes are copied, and how the primary changes (ADR-0031).
 *
 * <p>Invariants: one region writes under an epoch; a follower's records are those of the primary at the follower's
 * position; a region drops changes of its own only when an operator has it rejoin.
 */
@NullMarked
package io.meshkit.domain.replication;

import org.jspecify.annotations.NullMarked;
