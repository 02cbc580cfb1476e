/**
 * How a process owns shards (its lease, its claims, the calls of its handler), and which shard a key belongs to.
 *
 * <p>Not API. Used by shard owners and routers. Invariant: a process stops owning its shards before its lease can end.
 */
@NullMarked
package io.meshkit.client.internal.shards;

import org.jspecify.annotations.NullMarked;
