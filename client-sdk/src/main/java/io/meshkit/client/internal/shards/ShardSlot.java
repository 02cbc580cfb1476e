package io.meshkit.client.internal.shards;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardHolder;
import io.meshkit.v1.ShardReport;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The mutable state that a worker (a process that uses the SDK to work on shards) keeps for one shard. The registry
 * assigns the shard to an <em>owner</em>. That worker then <em>claims</em> it to become its <em>holder</em>, and
 * releases it when it has stopped working on it. The <em>epoch</em> is a fencing token that grows whenever the owner
 * changes.
 *
 * <p>This class stores the assignment, the current phase and the retry timers; {@link ShardSlots} drives the
 * transitions. Must be used only on the worker's event loop.
 */
final class ShardSlot {
    static final long NO_EPOCH = -1;

    private static final long SLOW_HANDLER_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long BACKOFF_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int DOUBLINGS_MAX = 6;

    final String id;

    /** Reports the failures of the handler for this shard. */
    final Supervision supervision;

    Phase phase = Phase.FREE;
    /** Incremented on every phase change, so that responses to requests from an earlier phase are ignored. */
    int generation;

    long phaseStartNanos;
    private @Nullable Supervision slowReport;
    /** The shard's record if it is assigned to this worker, otherwise null. */
    @Nullable
    Shard assignedRecord;
    /** The lease and the epoch under which the registry lists this worker as the holder. */
    long lease;

    long epoch;
    /** The handle that the application's handler received, while it works on the shard. */
    @Nullable
    HeldShard shard;
    /** The version of the record for which a claim was rejected as outdated. */
    @Nullable
    Shard rejectedRecord;

    /**
     * The number of region failovers that the client had seen at the last claim. A failover may lose the claim, so it
     * is repeated when that number changes.
     */
    long failoversAtClaim;

    /** True while the claim is being repeated after a region failover. */
    boolean reclaimInFlight;

    /**
     * A claim that the registry attributes to this worker although the worker is not working on the shard, as after a
     * region failover. It must be released.
     */
    @Nullable
    ShardHolder strayHolder;

    /** The epoch of the claim that this worker last released, or {@link #NO_EPOCH}. */
    long releasedEpoch = NO_EPOCH;
    /** The time until which the claim is deferred because another worker holds the shard. */
    long claimDeferredUntilNanos;
    /** True if the shard was reassigned, and this worker keeps it for as long as its new owner is preparing it. */
    boolean newOwnerIsPreparing;

    /** If the shard was reassigned, the time until which this worker keeps it while awaiting the new owner's claim. */
    @Nullable
    Long retainUntilNanos;
    /** The end of the backoff after a failure. */
    long backoffUntilNanos;

    int failures;

    /** True from a failed start until a successful one. */
    boolean hasFailedStart;

    /** Why the start has failed, until the release that carries this report is confirmed. */
    @Nullable
    ShardReport failure;

    /** The last report about {@link #call}, so that it is sent only once. */
    @Nullable
    ShardReport lastReport;

    /** The handler's unfinished call. It can outlast a claim: a preparation precedes one, and a stuck call is left behind. */
    @Nullable
    HandlerCall call;

    /** Set from the call of {@code prepare} until that of {@code acquired} or {@code discard}. */
    @Nullable
    Preparation preparation;

    /**
     * The life cycle of a shard in a worker. CLAIMING and RELEASING wait for the registry. CLAIMED waits for the preparation. STARTING, STOPPING and
     * LOSING wait for the handler's {@code acquired}, {@code released} and {@code lost} methods, and DRAINING waits for
     * the stage that {@code released} returned. ABANDONING waits for the safety margin after a call that is stuck. In STOPPED, the work has ended but the shard is not yet released.
     */
    enum Phase {
        FREE(""),
        CLAIMING(""),
        CLAIMED(""),
        STARTING("ShardHandler.acquired()"),
        SERVING(""),
        STOPPING("ShardHandler.released()"),
        DRAINING("the CompletionStage of ShardHandler.released()"),
        LOSING("ShardHandler.lost()"),
        ABANDONING(""),
        STOPPED(""),
        RELEASING("");

        private final String handlerActivity;

        Phase(String handlerActivity) {
            this.handlerActivity = handlerActivity;
        }

        /** Describes the handler's pending operation for log messages, or is empty if there is none. */
        String handlerActivity() {
            return handlerActivity;
        }

        /** Returns true if application code is working on the shard. */
        boolean isBusy() {
            return this == SERVING || this == ABANDONING || !handlerActivity.isEmpty();
        }

        boolean holdsClaim() {
            return this != FREE && this != CLAIMING;
        }
    }

    ShardSlot(String id, Supervision supervision, long nowNanos) {
        this.supervision = supervision;
        this.id = id;
        this.phaseStartNanos = nowNanos;
        this.claimDeferredUntilNanos = nowNanos;
        this.backoffUntilNanos = nowNanos;
    }

    void enter(Phase next, long nowNanos) {
        phase = next;
        generation++;
        phaseStartNanos = nowNanos;
        if (slowReport != null) {
            slowReport.close();
            slowReport = null;
        }
    }

    void recordClaim(long leaseId, long holderEpoch) {
        lease = leaseId;
        epoch = holderEpoch;
        lastReport = null;
    }

    HeldShard shard() {
        return Objects.requireNonNull(shard);
    }

    /** Reports a handler that is slow, until the phase changes. */
    void reportIfSlow(long nowNanos) {
        if (!phase.handlerActivity().isEmpty()
                && slowReport == null
                && nowNanos - phaseStartNanos > SLOW_HANDLER_NANOS) {
            slowReport = supervision.part();
            slowReport.degraded(RegistryException.of(
                    ErrorCode.DEADLINE_EXCEEDED,
                    "shard " + id + ": " + phase.handlerActivity() + " has not finished after "
                            + TimeUnit.NANOSECONDS.toSeconds(SLOW_HANDLER_NANOS) + " s",
                    "If it has thrown, see the earlier entry in this log. Otherwise take a thread dump to see"
                            + " where it is blocked."));
        }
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

    /** Returns true if it is too early to claim the shard. */
    boolean isBackingOff(long nowNanos) {
        return claimDeferredUntilNanos - nowNanos > 0 || backoffUntilNanos - nowNanos > 0;
    }

    /**
     * Records a failure, and returns the retry delay. It doubles from 1 s to 64 s, and jitter shortens it by up to
     * half.
     */
    long recordFailure(OwnerContext context) {
        long pauseNanos = BACKOFF_MIN_NANOS << Math.min(failures++, DOUBLINGS_MAX);
        pauseNanos -= (long) (context.random() * pauseNanos / 2);
        backoffUntilNanos = context.nanoTime() + pauseNanos;
        return pauseNanos;
    }
}
