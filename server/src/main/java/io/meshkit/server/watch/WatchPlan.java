package io.meshkit.server.watch;

import io.meshkit.v1.WatchOptions;

/**
 * Where a watch begins.
 *
 * @param next        the first revision to deliver, ≥ 1
 * @param target      revision of the initial state; the watch is synced when everything up to it has been delivered
 * @param withState   whether the records at {@code target} come first
 * @param options     what the caller has asked for
 */
record WatchPlan(long next, long target, boolean withState, WatchOptions options) {}
