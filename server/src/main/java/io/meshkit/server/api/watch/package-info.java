/**
 * Watches: streams of changes that any node serves.
 *
 * <p>A watcher is only a filter and a position. The changes that it has yet to receive are in the
 * {@link io.meshkit.server.api.watch.Feed}, a buffer that all watchers share, or in the journal. A slow watcher therefore
 * costs only a few bytes and delays nobody. Invariant: a watcher receives ascending revisions without a gap, and one
 * message per revision.
 */
@NullMarked
package io.meshkit.server.api.watch;

import org.jspecify.annotations.NullMarked;
