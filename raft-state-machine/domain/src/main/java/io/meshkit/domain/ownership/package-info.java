/**
 * Shard ownership: which peers can own a shard, and which worker holds it.
 *
 * <p>A shard's owner ({@code owner_node_id}) is the peer that should work on it; its holder is the worker that does.
 * Invariants: a shard has at most one holder, no owner epoch is held twice, and a hold ends only when the worker
 * releases it or its lease ends.
 */
@NullMarked
package io.meshkit.domain.ownership;

import org.jspecify.annotations.NullMarked;
