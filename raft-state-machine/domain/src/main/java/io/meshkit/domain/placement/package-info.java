/**
 * Strategies that assign shards to nodes (peers), used by placement simulations and by rebalancing.
 *
 * <p>They give the same result on every machine: they use no clock or randomness, compute logarithms with
 * {@code StrictMath}, and take candidates sorted by id.
 */
@NullMarked
package io.meshkit.domain.placement;

import org.jspecify.annotations.NullMarked;
