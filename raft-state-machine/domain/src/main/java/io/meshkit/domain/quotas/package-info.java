/**
 * Quotas, which limit the number of shards in a namespace and are checked when a shard is created.
 *
 * <p>Invariant: from the creation of the first quota on, {@link io.meshkit.domain.quotas.NamespaceCounts} holds the
 * exact number of shards of each namespace.
 */
@NullMarked
package io.meshkit.domain.quotas;

import org.jspecify.annotations.NullMarked;
