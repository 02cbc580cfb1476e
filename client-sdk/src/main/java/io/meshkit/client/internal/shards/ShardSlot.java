package io.meshkit.client.internal.shards;

import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardReport;
import org.jspecify.annotations.Nullable;

/**
 * What a worker (a process that uses the SDK to work on shards) knows about one shard: the target that the registry has
 * set, its own state, and the request or call that it is waiting for. {@link ShardSlots} moves the state towards the
 * target. Must be used only on the worker's event loop.
 */
final class ShardSlot {
    static final long NO_EPOCH = -1;

    enum State {
        /** The worker does nothing with the shard. */
        IDLE,
        /** The worker claims, prepares or starts the shard. */
        PREPARING,
        SERVING,
        /** The worker stops its work, and then gives up its claim. */
        RELEASING,
        /** A step has failed, and waits for its {@linkplain Retries retry}. */
        FAILED
    }

    /** The lease and the epoch (a fencing token) under which the registry lists this worker as the holder. */
    record Claim(long lease, long epoch) {}

    final String id;

    /** Reports the failures of the handler for this shard. */
    final Supervision supervision;

    State state = State.IDLE;

    /** The shard's record if it is assigned to this worker, otherwise null. */
    @Nullable
    Shard assignedRecord;

    @Nullable
    Claim claim;

    /** The claim or release that the registry has yet to answer. The answer to any other is ignored. */
    @Nullable
    Object request;

    /** The handler's unfinished call. It can outlast a claim: a preparation precedes one, and a stuck call is left behind. */
    @Nullable
    HandlerCall call;

    /** Set from the call of {@code prepare} until that of {@code acquired} or {@code discard}. */
    @Nullable
    Preparation preparation;

    /** The handle that the application's handler received, while it works on the shard. */
    @Nullable
    HeldShard shard;

    /** Why the start has failed, until the release that carries this report is confirmed. */
    @Nullable
    ShardReport failure;

    /** True from a failure until the handler next succeeds. */
    boolean hasFailed;

    /** The time until which the claim is deferred because another worker holds the shard. */
    long claimDeferredUntilNanos;

    /** If the shard was reassigned, the time until which this worker keeps it while awaiting the new owner's claim. */
    @Nullable
    Long retainUntilNanos;

    /** True if the shard was reassigned, and this worker keeps it for as long as its new owner is preparing it. */
    boolean newOwnerIsPreparing;

    /** The version of the record for which a claim was rejected as outdated. */
    @Nullable
    Shard rejectedRecord;

    /** The epoch of the claim that this worker last released, or {@link #NO_EPOCH}. */
    long releasedEpoch = NO_EPOCH;

    /** The number of region failovers that the client had seen at the last claim. A failover may lose the claim. */
    long failoversAtClaim;

    /** True while the claim is being repeated after a region failover. */
    boolean reclaimInFlight;

    /** A claim that the registry still attributes to this worker after a region failover, and that must be released. */
    @Nullable
    Claim strayClaim;

    ShardSlot(String id, Supervision supervision, long nowNanos) {
        this.supervision = supervision;
        this.id = id;
        this.claimDeferredUntilNanos = nowNanos;
    }

    /** Sets the handler's unfinished call, in place of the last one. */
    void setCall(@Nullable HandlerCall next) {
        if (call != null) {
            call.end();
        }
        call = next;
    }

    /** Has the last report about the unfinished call sent again, because the registry may not have it. */
    void forgetReport() {
        if (call != null) {
            call.lastReport = null;
        }
    }

    /** Returns the epoch that a report needs: that of the claim, or before the claim that of the assignment. */
    long reportedEpoch() {
        return claim != null ? claim.epoch() : assignedRecord != null ? assignedRecord.getOwnerEpoch() : NO_EPOCH;
    }

    /** Returns true if the handler is preparing the shard, and the result is still wanted. */
    boolean isPreparing() {
        return call != null && preparation != null && !preparation.isCancelled();
    }

    /** Returns true if the record predates this worker's last release, or a claim for it was rejected. */
    boolean isOutdated(Shard record) {
        return record.getOwnerEpoch() <= releasedEpoch || record.equals(rejectedRecord);
    }

    boolean isAwaitingNewOwner(long nowNanos) {
        return retainUntilNanos != null && (newOwnerIsPreparing || retainUntilNanos - nowNanos > 0);
    }
}
