/**
 * Remembers for a few minutes how shard workers ended. The lease and worker handlers write this, and the shard rules
 * and the rebalancer read it.
 */
@NullMarked
package io.meshkit.domain.departures;

import org.jspecify.annotations.NullMarked;
