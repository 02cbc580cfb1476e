/**
 * The RPCs on clusters, which are groups of service instances in one region: their validation, state transitions and
 * failover.
 *
 * <p>The handlers are deterministic, so every replica reaches the same result.
 */
@NullMarked
package io.meshkit.domain.clusters;

import org.jspecify.annotations.NullMarked;
