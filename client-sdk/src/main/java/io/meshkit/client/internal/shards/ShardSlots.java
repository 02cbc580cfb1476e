package io.meshkit.client.internal.shards;

import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.shards.ShardClaims.OutcomeCallback;
import io.meshkit.client.internal.shards.ShardSlot.Claim;
import io.meshkit.client.internal.shards.ShardSlot.State;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardClaimOutcome;
import io.meshkit.v1.ShardFailure;
import io.meshkit.v1.ShardHolder;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.ShardWorkState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine with which a worker claims the shards assigned to it and releases them. In between,
 * {@link SlotWork} runs the application's handler. The registry assigns each shard an owner; the holder is the worker
 * whose claim is in force, and the epoch is the fencing token of the assignment. A slot is this worker's state for one
 * shard. Every event ends in {@link #reconcile}, which takes a shard's next step. Used only on the worker's event loop.
 *
 * <pre>
 *   IDLE ─ assigned ─► PREPARING ─► SERVING ─ reassigned or lost ─► RELEASING ─► IDLE
 *                          └──────► FAILED, until the step is retried ◄─┘
 * </pre>
 *
 * <p>A shard that another worker serves is prepared before the claim, because the claim makes that worker stop.
 */
public final class ShardSlots {
    /** Applications configure the log of this package under the name of its public class. */
    static final String LOGGER_NAME = "io.meshkit.client.ShardOwner";

    private static final long CLAIM_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * How long this worker keeps serving a reassigned shard that its new owner has not claimed. The wait is limited
     * because a worker without this SDK may not claim a shard until it is released. With the default TTL, the lease of
     * a dead new owner expires before this timeout.
     */
    private static final long NEW_OWNER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final OwnerContext context;
    private final WorkerEventLoop eventLoop;
    private final Supervision supervision;
    private final ShardClaims claims;
    private final SlotReports reports;
    private final SlotWork work;
    private final Retries retries;
    private final Map<String, HeldShard> heldShards;
    private final BiConsumer<Long, @Nullable RegistryException> onRejected;
    private final Runnable onIdle;
    private final Map<String, ShardSlot> slots = new HashMap<>();
    private long currentLeaseId;
    private @Nullable LeaseGuard leaseGuard;
    private boolean claimingEnabled = true;
    private boolean retainShards = true;
    private int releasingCount;
    private long lastChangeNanos;

    /**
     * Creates the state machine without a lease.
     *
     * @param heldShards publishes the held shards to other threads
     * @param onRejected receives the lease id and the error of a rejected call
     * @param onIdle runs on the event loop when the last handler has stopped, and when the last release is confirmed
     */
    public ShardSlots(
            OwnerContext context,
            WorkerEventLoop eventLoop,
            Supervision supervision,
            HandlerCalls handler,
            ShardClaims claims,
            SlotReports reports,
            ConcurrentMap<String, HeldShard> heldShards,
            BiConsumer<Long, @Nullable RegistryException> onRejected,
            Runnable onIdle) {
        this.context = context;
        this.eventLoop = eventLoop;
        this.supervision = supervision;
        this.claims = claims;
        this.reports = reports;
        this.onRejected = onRejected;
        this.onIdle = onIdle;
        this.heldShards = heldShards;
        this.retries = new Retries(context, eventLoop, this::retry);
        this.work = new SlotWork(
                context, eventLoop, handler, claims, reports, heldShards, retries, this::enter, this::reconcile);
    }

    /** Starts or resumes claiming shards under this lease. */
    public void resume(long leaseId, LeaseGuard guard) {
        if (currentLeaseId != leaseId) {
            currentLeaseId = leaseId;
            claims.setLease(leaseId);
            // Reports are dropped while there is no lease.
            slots.values().forEach(ShardSlot::forgetReport);
        }
        leaseGuard = guard;
        reconcileAll();
    }

    /** Stops claiming shards until {@link #resume} is called. The lease may still be alive. */
    public void suspend() {
        leaseGuard = null;
        reconcileAll();
    }

    /** Records that the lease has ended, and with it all claims. */
    public void leaseEnded() {
        leaseGuard = null;
        currentLeaseId = 0;
        claims.setLease(0);
        releasingCount = 0;
        slots.values().forEach(slot -> slot.request = null);
        retries.retryAll();
        reconcileAll();
    }

    /** Takes back {@link #stopClaiming} and {@link #releaseAll}. */
    public void startClaiming() {
        claimingEnabled = true;
        retainShards = true;
    }

    public void stopClaiming() {
        claimingEnabled = false;
        reconcileAll();
    }

    public void releaseAll() {
        claimingEnabled = false;
        retainShards = false;
        reconcileAll();
    }

    /** Records the current state of a shard that is assigned to this worker. */
    void onAssigned(Shard record) {
        lastChangeNanos = context.nanoTime();
        ShardSlot slot = slots.computeIfAbsent(
                record.getShardId(), id -> new ShardSlot(id, supervision.part(), lastChangeNanos));
        slot.assignedRecord = record.getStatus() == ShardStatus.SHARD_STATUS_ACTIVE ? record : null;
        if (slot.shard != null) {
            slot.shard.update(record);
        }
        ShardFailure failure = record.getLastFailure();
        if (failure.getKind() != ShardFailure.Kind.START || !failure.getNodeId().equals(record.getOwnerNodeId())) {
            // The failure of the previous holder may have replaced what this worker has reported.
            slot.forgetReport();
        }
        slot.retainUntilNanos = null;
        slot.claimDeferredUntilNanos = lastChangeNanos;
        // If the previous holder has already been asked to release the shard, wait for that before claiming.
        ShardHolder holder = record.getHolder();
        if (record.hasHolder()
                && !holder.getAwaitsClaim()
                && !holder.getNodeId().equals(record.getOwnerNodeId())) {
            awaitRelease(slot);
        }
        reconcile(slot);
    }

    /** Records that a shard held by this worker has a new owner, which has not claimed it yet. */
    void onReassigned(Shard record) {
        lastChangeNanos = context.nanoTime();
        ShardSlot slot = slots.get(record.getShardId());
        if (slot == null) {
            return;
        }
        boolean hasPreparationEnded =
                slot.newOwnerIsPreparing && !record.getHolder().getOwnerIsPreparing();
        slot.newOwnerIsPreparing = record.getHolder().getOwnerIsPreparing();
        if (record.getStatus() != ShardStatus.SHARD_STATUS_ACTIVE) {
            slot.retainUntilNanos = null;
        } else if (slot.assignedRecord != null || hasPreparationEnded) {
            slot.retainUntilNanos = lastChangeNanos + NEW_OWNER_TIMEOUT_NANOS;
            eventLoop.schedule(() -> reconcile(slot), NEW_OWNER_TIMEOUT_NANOS);
        }
        slot.assignedRecord = null;
        if (slot.shard != null) {
            slot.shard.update(record);
        }
        reconcile(slot);
    }

    /**
     * Defers the claim until another holder releases the shard. The watch normally reports the release; in case that
     * event is missed, the claim is also retried after a delay.
     */
    private void awaitRelease(ShardSlot slot) {
        slot.claimDeferredUntilNanos = context.nanoTime() + CLAIM_RETRY_NANOS;
        eventLoop.schedule(() -> reconcile(slot), CLAIM_RETRY_NANOS);
    }

    /** Records that the shard is not assigned to this worker. */
    void onUnassigned(String shardId) {
        lastChangeNanos = context.nanoTime();
        ShardSlot slot = slots.get(shardId);
        if (slot != null) {
            slot.assignedRecord = null;
            slot.retainUntilNanos = null;
            reconcile(slot);
        }
    }

    /** Treats all shards other than these as unassigned. */
    void retain(Set<String> shardIds) {
        List.copyOf(slots.keySet()).stream()
                .filter(id -> !shardIds.contains(id))
                .forEach(this::onUnassigned);
    }

    /** Returns the number of shards on which handlers are working. */
    public int busyCount() {
        return heldShards.size();
    }

    /** Returns the number of releases that the registry has not confirmed yet. */
    public int releasingCount() {
        return releasingCount;
    }

    /** Returns the time since any shard last changed, or 0 while one is being handed over. */
    public long idleNanos() {
        long now = context.nanoTime();
        boolean handingOver = slots.values().stream()
                .anyMatch(slot -> slot.shard != null
                        && (slot.isAwaitingNewOwner(now)
                                || (slot.state != State.SERVING
                                        && slot.state != State.PREPARING
                                        && slot.shard.isOwned())));
        return handingOver ? 0 : now - lastChangeNanos;
    }

    /** Returns true if a shard that is being served has a new owner, which has yet to claim it. */
    public boolean isAwaitingNewOwner() {
        long now = context.nanoTime();
        return slots.values().stream().anyMatch(slot -> slot.shard != null && slot.isAwaitingNewOwner(now));
    }

    /** Deals with slow handlers, and confirms claims that predate a failover. Must be called periodically. */
    public void checkPeriodically() {
        long now = context.nanoTime();
        for (ShardSlot slot : slots.values()) {
            if (slot.call != null && slot.shard != null) {
                slot.call.reportIfSlow(slot.id, slot.supervision, now);
            }
            reports.check(slot, now);
            work.abandonIfStuck(slot);
            confirm(slot);
        }
    }

    /**
     * Repeats a claim made before a region failover, which may have lost the claim although the lease survived.
     * Claiming is idempotent.
     */
    private void confirm(ShardSlot slot) {
        HeldShard shard = slot.shard;
        long failovers = context.failovers();
        if (shard == null || slot.failoversAtClaim == failovers || slot.reclaimInFlight || !shard.isOwned()) {
            return;
        }
        slot.reclaimInFlight = true;
        claims.claim(slot.id, shard.epoch(), (outcome, rejection) -> {
            if (slot.shard != shard) {
                return;
            }
            slot.reclaimInFlight = false;
            boolean isHeld = outcome != null && outcome.getKind() == ShardClaimOutcome.Kind.HELD;
            if (outcome == null) {
                onRejected.accept(currentLeaseId, rejection);
            } else if (isHeld && outcome.getEpoch() == shard.epoch()) {
                slot.failoversAtClaim = failovers;
                // The failover may have lost the reports too.
                slot.forgetReport();
                if (slot.state == State.SERVING) {
                    reports.started(slot.id, shard.epoch(), 0);
                }
            } else {
                if (isHeld) {
                    slot.claim = new Claim(currentLeaseId, outcome.getEpoch());
                }
                shard.end();
                reconcile(slot);
            }
        });
    }

    /**
     * Forgets which assignments were rejected or released, because a region failover can make their epochs current
     * again.
     */
    void clearOutdatedMarks() {
        for (ShardSlot slot : slots.values()) {
            slot.rejectedRecord = null;
            slot.releasedEpoch = ShardSlot.NO_EPOCH;
        }
        reconcileAll();
    }

    /** Releases a shard that the registry still attributes to this worker, once no handler works on it. */
    void releaseStrayClaim(Shard record) {
        ShardSlot slot = slots.computeIfAbsent(
                record.getShardId(), id -> new ShardSlot(id, supervision.part(), context.nanoTime()));
        slot.strayClaim =
                new Claim(record.getHolder().getLeaseId(), record.getHolder().getEpoch());
        reconcile(slot);
    }

    private void reconcileAll() {
        List.copyOf(slots.values()).forEach(this::reconcile);
    }

    /** Takes the next step. A request or a call that is in flight reconciles the slot again when it ends. */
    private void reconcile(ShardSlot slot) {
        if (slot.assignedRecord == null
                || !claimingEnabled
                || (slot.preparation != null && slot.preparation.isCancelled())) {
            work.cancelPreparation(slot);
        }
        if (slot.request != null) {
            return;
        }
        if (slot.shard != null) {
            reconcileWork(slot, slot.shard);
        } else if (slot.claim == null) {
            claim(slot);
        } else if (slot.state == State.PREPARING) {
            start(slot, slot.claim);
        } else if (slot.state == State.RELEASING) {
            release(slot, slot.claim);
        }
    }

    private void reconcileWork(ShardSlot slot, HeldShard shard) {
        boolean mayLose = slot.state == State.SERVING
                || slot.state == State.FAILED
                || (slot.call != null && slot.call.hasReturnedStage);
        if (mayLose && !shard.isOwned()) {
            work.lose(slot, shard);
        } else if (slot.state == State.SERVING
                && (!retainShards || (slot.assignedRecord == null && !slot.isAwaitingNewOwner(context.nanoTime())))) {
            work.stop(slot, shard);
        }
    }

    private void retry(ShardSlot slot) {
        HeldShard shard = slot.shard;
        if (shard == null) {
            enter(slot, slot.claim == null ? State.IDLE : State.RELEASING);
            reconcile(slot);
        } else if (shard.isOwned()) {
            work.stop(slot, shard);
        } else {
            work.lose(slot, shard);
        }
    }

    private void enter(ShardSlot slot, State state) {
        if (state == State.FAILED) {
            retries.add(slot);
        } else {
            retries.remove(slot);
        }
        // The last handler has stopped, or the last release is confirmed.
        if (heldShards.isEmpty()
                && (state == State.RELEASING || (slot.state == State.RELEASING && releasingCount == 0))) {
            eventLoop.execute(onIdle);
        }
        slot.state = state;
        lastChangeNanos = context.nanoTime();
    }

    /** Sends a claim or a release. Its outcome is ignored if the lease has ended meanwhile. */
    private static OutcomeCallback request(ShardSlot slot, OutcomeCallback callback) {
        slot.request = callback;
        return (outcome, rejection) -> {
            if (slot.request == callback) {
                slot.request = null;
                callback.accept(outcome, rejection);
            }
        };
    }

    private void claim(ShardSlot slot) {
        Claim strayClaim = slot.strayClaim;
        if (strayClaim != null) {
            slot.strayClaim = null;
            slot.claim = strayClaim;
            enter(slot, State.RELEASING);
            reconcile(slot);
            return;
        }
        Shard assignedRecord = slot.assignedRecord;
        if (assignedRecord == null) {
            if (slot.call == null) {
                slots.remove(slot.id, slot);
                retries.remove(slot);
                slot.supervision.close();
            }
            return;
        }
        if (slot.state == State.FAILED
                || currentLeaseId == 0
                || leaseGuard == null
                || !claimingEnabled
                || slot.isOutdated(assignedRecord)
                || slot.claimDeferredUntilNanos - context.nanoTime() > 0) {
            return;
        }
        if (context.failovers() > 0 && assignedRecord.getHolder().getLeaseId() == currentLeaseId) {
            // This worker released the shard, but a region failover lost the release. Release it again instead of
            // resuming, because another worker may have held the shard in the meantime.
            slot.rejectedRecord = assignedRecord;
            releaseStrayClaim(assignedRecord);
            return;
        }
        boolean isServed = isServedByAnother(assignedRecord);
        if (slot.call != null && (isServed || !slot.isPreparing())) {
            return;
        }
        if (isServed && slot.preparation == null) {
            work.prepare(slot, assignedRecord);
            return;
        }
        enter(slot, State.PREPARING);
        slot.failoversAtClaim = context.failovers();
        claims.claim(
                slot.id,
                assignedRecord.getOwnerEpoch(),
                request(slot, (outcome, rejection) -> onClaimOutcome(slot, assignedRecord, outcome, rejection)));
    }

    private static boolean isServedByAnother(Shard record) {
        ShardWorkState state = record.getHolder().getState();
        return record.getHolder().getAwaitsClaim()
                && state != ShardWorkState.SHARD_WORK_STATE_PREPARING
                && state != ShardWorkState.SHARD_WORK_STATE_FAILED;
    }

    private void onClaimOutcome(
            ShardSlot slot,
            Shard claimedRecord,
            @Nullable ShardClaimOutcome outcome,
            @Nullable RegistryException rejection) {
        if (outcome == null) {
            onCallRejected(slot, rejection);
        } else if (outcome.getKind() == ShardClaimOutcome.Kind.HELD) {
            slot.claim = new Claim(currentLeaseId, outcome.getEpoch());
            slot.forgetReport();
            // If the preparation has failed meanwhile, the claim must not stay.
            enter(slot, slot.state == State.FAILED ? State.RELEASING : State.PREPARING);
        } else if (outcome.getKind() != ShardClaimOutcome.Kind.WAITING) {
            // The claimed record is outdated: skip it until the watch delivers a newer one, unless a failover has
            // occurred since.
            slot.rejectedRecord = slot.failoversAtClaim == context.failovers() ? claimedRecord : null;
        } else if (claimedRecord.equals(slot.assignedRecord)) {
            // Wait only if the record is unchanged: a newer one may already show that the previous holder has released
            // the shard.
            awaitRelease(slot);
        }
        reconcile(slot);
    }

    /** Schedules a retry after a rejection, possibly under a new lease. */
    private void onCallRejected(ShardSlot slot, @Nullable RegistryException rejection) {
        if (rejection != null) {
            slot.supervision.failed(rejection);
        }
        slot.hasFailed = true;
        enter(slot, State.FAILED);
        onRejected.accept(currentLeaseId, rejection);
    }

    private void start(ShardSlot slot, Claim claim) {
        LeaseGuard guard = leaseGuard;
        Shard record = slot.assignedRecord;
        if (guard == null
                || !guard.isValid()
                || claim.lease() != currentLeaseId
                || record == null
                || !claimingEnabled) {
            enter(slot, State.RELEASING);
            reconcile(slot);
        } else if (slot.call == null && slot.preparation == null) {
            work.prepare(slot, record);
        } else if (slot.call == null) {
            work.start(slot, record, claim.epoch(), guard);
        }
    }

    private void release(ShardSlot slot, Claim claim) {
        if (claim.lease() != currentLeaseId) {
            // The claim ended together with its lease.
            onReleased(slot);
            return;
        }
        releasingCount++;
        claims.release(slot.id, claim.epoch(), slot.failure, request(slot, (outcome, rejection) -> {
            releasingCount--;
            if (outcome == null) {
                onCallRejected(slot, rejection);
            } else {
                // Remember the released epoch so that it is not claimed again, unless a failover may have lost the
                // claim.
                slot.releasedEpoch = slot.failoversAtClaim == context.failovers() ? claim.epoch() : ShardSlot.NO_EPOCH;
                onReleased(slot);
            }
        }));
    }

    private void onReleased(ShardSlot slot) {
        boolean waitsForRetry = slot.hasFailed || slot.failure != null;
        slot.claim = null;
        slot.failure = null;
        enter(slot, waitsForRetry ? State.FAILED : State.IDLE);
        reconcile(slot);
    }
}
