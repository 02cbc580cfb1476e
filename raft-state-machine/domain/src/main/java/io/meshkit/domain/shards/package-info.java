/**
 * The RPCs that create, assign, list and delete shards, and that simulate their placement. The handlers are
 * deterministic: the same state and request give the same decision on every replica.
 *
 * <p>A shard's owner ({@code owner_node_id}) is the peer that should work on it; its holder is the worker that does. A
 * shard has at most one holder, no owner epoch is held twice, and a hold ends only when the worker releases it or its
 * lease ends.
 */
@NullMarked
package io.meshkit.domain.shards;

import org.jspecify.annotations.NullMarked;
