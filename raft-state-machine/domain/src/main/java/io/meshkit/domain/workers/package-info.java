/**
 * Workers, the processes that claim the shards of one namespace. Each belongs to a peer, and exists only as long as its
 * lease.
 */
@NullMarked
package io.meshkit.domain.workers;

import org.jspecify.annotations.NullMarked;
