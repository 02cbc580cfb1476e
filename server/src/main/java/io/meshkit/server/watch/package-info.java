/**
 * Watches: streams of changes that any node serves.
 *
 * <p>A watcher is only a filter and a position. What it has yet to receive is in the
 * {@link io.meshkit.server.watch.Feed}, which all watchers share, and before that in the journal. So a watcher that
 * does not read costs only a few bytes and delays nobody. Invariant: a watcher receives ascending revisions without a
 * gap, and one message per revision.
 *
 * <p>Called by the wiring; the apply thread notifies the hub of new entries.
 */
@NullMarked
package io.meshkit.server.watch;

import org.jspecify.annotations.NullMarked;
