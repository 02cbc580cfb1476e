/**
 * Reports the registry's resource usage and limits, through the {@code GetCapacity} RPC and as metrics.
 *
 * <p>It is read-only.
 */
@NullMarked
package io.meshkit.server.observe.capacity;

import org.jspecify.annotations.NullMarked;
