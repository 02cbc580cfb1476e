/**
 * The RPCs that create, assign, list and delete shards, and that simulate their placement. The handlers are
 * deterministic: the same state and request give the same decision on every replica.
 */
@NullMarked
package io.meshkit.domain.shards;

import org.jspecify.annotations.NullMarked;
