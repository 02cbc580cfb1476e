package io.meshkit.server.api.watch;

import io.meshkit.v1.WatchOptions;

/**
 * The starting point of a watch, resolved from its request.
 *
 * @param nextRevision the first revision to deliver, ≥ 1
 * @param targetRevision the node's revision when the watch began; once it has been delivered, the watch reports that it
 *     is synced
 * @param withInitialState whether the watch first sends the matching records as of {@code targetRevision}
 * @param options the options of the request
 */
record WatchPlan(long nextRevision, long targetRevision, boolean withInitialState, WatchOptions options) {}
