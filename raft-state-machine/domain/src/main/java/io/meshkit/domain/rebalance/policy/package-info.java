/**
 * Rebalance policies, the settings that determine which peers may own a namespace's shards and when the shards may
 * move. The handlers of workers and shards read them, and so does the balancer.
 */
@NullMarked
package io.meshkit.domain.rebalance.policy;

import org.jspecify.annotations.NullMarked;
