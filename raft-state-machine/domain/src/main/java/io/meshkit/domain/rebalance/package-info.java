/**
 * Rebalancing, which distributes the shards of a namespace evenly over the nodes (peers) that can own them.
 *
 * <p>{@code ShardDistribution} tracks the shards and load of each node. {@code Balancer} computes moves by the
 * {@code PlacementRules}. A plan ({@code PlanHandlers}, {@code PlanSteps}) carries the moves out in bounded steps, and
 * {@code Rebalancing} tells the Raft leader what to propose next. Invariants: the same state gives the same moves on
 * every replica, and no move violates a constraint.
 */
@NullMarked
package io.meshkit.domain.rebalance;

import org.jspecify.annotations.NullMarked;
