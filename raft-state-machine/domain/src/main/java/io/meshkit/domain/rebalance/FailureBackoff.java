package io.meshkit.domain.rebalance;

import com.google.protobuf.Timestamp;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.WorkerFailure;

/** How long the leader waits after failures. As in Kubernetes, each further failure about doubles the wait. */
final class FailureBackoff {
    /** The first wait, and how long a worker must serve its first shard before it gets more. */
    static final long MIN_MS = 10_000;

    static final long MAX_MS = 240_000;

    private FailureBackoff() {}

    static long ofShard(int failures) {
        return (long) Math.min(MAX_MS, Math.scalb((double) MIN_MS, Math.max(0, failures - 1)));
    }

    /** A start that hangs leaves its shard unserved for long, so it is rarely risked again. */
    static long ofWorker(WorkerFailure failure) {
        return failure.getTimedOut() ? MAX_MS : since(failure.getFirstAt(), failure.getLastAt());
    }

    /** Waits as long as the failures have lasted, so that it does not matter how many shards or processes they have hit. */
    static long since(Timestamp firstFailure, Timestamp lastFailure) {
        return Math.clamp(Times.unixMs(lastFailure) - Times.unixMs(firstFailure), MIN_MS, MAX_MS);
    }

    /** Trying a quarantined shard again may crash a worker with all its shards, so the wait grows to about a day. */
    static long ofQuarantine(int suspicion) {
        return MAX_MS << Math.min(suspicion, 8);
    }
}
