/**
 * The Raft leader's shard rebalancer. It examines each namespace when something has changed, and proposes the next
 * steps that {@code io.meshkit.domain.rebalance} computes.
 */
@NullMarked
package io.meshkit.server.leader.rebalance;

import org.jspecify.annotations.NullMarked;
