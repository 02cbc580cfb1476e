package io.meshkit.client.internal.shards;

import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.shards.HandlerCall.Method;
import io.meshkit.client.internal.shards.ShardSlot.Phase;
import io.meshkit.client.internal.supervision.TaskErrors;
import io.meshkit.v1.Shard;
import java.util.Collection;
import java.util.Comparator;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Takes the steps of {@link ShardSlots} that run the application's handler: it prepares, starts and stops the work on a
 * shard, retries failed starts, and gives up a shard whose handler is stuck. Used only on the worker's event loop.
 */
final class SlotWork {
    /** While starts fail, one shard is retried at least this often, whatever the backoff of each. */
    private static final long START_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final OwnerContext context;
    private final WorkerEventLoop eventLoop;
    private final HandlerCalls handler;
    private final ShardClaims claims;
    private final SlotReports reports;
    private final ConcurrentMap<String, HeldShard> heldShards;
    private final Collection<ShardSlot> slots;
    private final BiConsumer<ShardSlot, Phase> enter;
    private final Consumer<ShardSlot> reconcile;

    /** When a start last failed or was retried. */
    private long lastFailedStartNanos;

    private boolean hasFailedSinceLastStart;

    /**
     * Creates the steps for one worker.
     *
     * @param slots a live view of all the worker's slots
     * @param enter moves a slot to another phase
     * @param reconcile takes a slot's next step
     */
    SlotWork(
            OwnerContext context,
            WorkerEventLoop eventLoop,
            HandlerCalls handler,
            ShardClaims claims,
            SlotReports reports,
            ConcurrentMap<String, HeldShard> heldShards,
            Collection<ShardSlot> slots,
            BiConsumer<ShardSlot, Phase> enter,
            Consumer<ShardSlot> reconcile) {
        this.context = context;
        this.eventLoop = eventLoop;
        this.handler = handler;
        this.claims = claims;
        this.reports = reports;
        this.heldShards = heldShards;
        this.slots = slots;
        this.enter = enter;
        this.reconcile = reconcile;
    }

    /** Has the handler prepare a shard that is assigned to this worker. */
    void prepare(ShardSlot slot, Shard record) {
        Preparation preparation = new Preparation(record);
        slot.preparation = preparation;
        HandlerCall call = begin(slot, Method.PREPARE);
        handler.prepare(preparation, thrown -> {
            slot.call = null;
            if (thrown != null) {
                slot.preparation = null;
            }
            Shard current = slot.assignedRecord;
            if (thrown != null && !preparation.isCancelled() && current != null) {
                onStartFailed(slot, handlerThrew("prepare", preparation, thrown));
                if (slot.phase == Phase.CLAIMED) {
                    slot.failure = SlotReports.threw(slot.id, slot.epoch, call, thrown);
                    enter.accept(slot, Phase.STOPPED);
                } else {
                    claims.report(SlotReports.threw(slot.id, current.getOwnerEpoch(), call, thrown));
                }
            }
            reconcile.accept(slot);
        });
    }

    /** Discards the preparation as soon as it has finished. */
    void cancelPreparation(ShardSlot slot) {
        Preparation preparation = slot.preparation;
        if (preparation == null) {
            return;
        }
        preparation.cancel();
        if (slot.call == null) {
            slot.preparation = null;
            begin(slot, Method.DISCARD);
            handler.discard(preparation, thrown -> {
                slot.call = null;
                if (thrown != null) {
                    slot.supervision.degraded(handlerThrew("discard", preparation, thrown));
                }
                reconcile.accept(slot);
            });
        }
    }

    /** Has the handler start working on a shard that is claimed and prepared. */
    void start(ShardSlot slot, Shard record, LeaseGuard guard) {
        HeldShard shard = new HeldShard(record, slot.epoch, guard);
        slot.shard = shard;
        slot.preparation = null;
        slot.reclaimInFlight = false;
        heldShards.put(slot.id, shard);
        context.observer().shardHeld(shard.namespace());
        enter.accept(slot, Phase.STARTING);
        HandlerCall call = begin(slot, Method.ACQUIRED);
        handler.acquired(shard, thrown -> {
            slot.call = null;
            boolean isAbandoned = slot.phase != Phase.STARTING;
            if (thrown == null) {
                reports.started(slot.id, shard.epoch(), context.nanoTime() - call.startNanos());
                onStarted(slot);
                if (isAbandoned) {
                    callLost(slot, shard);
                } else {
                    enter.accept(slot, Phase.SERVING);
                }
            } else {
                onStartFailed(slot, handlerThrew("acquired", shard, thrown));
                if (!isAbandoned) {
                    slot.failure = SlotReports.threw(slot.id, slot.epoch, call, thrown);
                    onHandlerStopped(slot, shard, false);
                }
            }
            reconcile.accept(slot);
        });
    }

    private void onStarted(ShardSlot slot) {
        boolean hasRecovered = slot.hasFailedStart && hasFailedSinceLastStart;
        slot.failures = 0;
        slot.hasFailedStart = false;
        slot.supervision.succeeded();
        if (hasRecovered) {
            // The cause is probably gone for the other shards too.
            hasFailedSinceLastStart = false;
            eventLoop.execute(() -> failedSlots().toList().forEach(this::retryNow));
        }
    }

    private void onStartFailed(ShardSlot slot, RegistryException error) {
        slot.hasFailedStart = true;
        hasFailedSinceLastStart = true;
        lastFailedStartNanos = context.nanoTime();
        eventLoop.schedule(() -> reconcile.accept(slot), slot.recordFailure(context));
        slot.supervision.failed(error);
    }

    /** Retries the shard whose start failed longest ago. Must be called periodically. */
    void retryFailedStartIfDue(long now) {
        if (hasFailedSinceLastStart && now - lastFailedStartNanos >= START_RETRY_NANOS) {
            lastFailedStartNanos = now;
            failedSlots()
                    .min(Comparator.comparingLong(slot -> slot.phaseStartNanos - now))
                    .ifPresent(this::retryNow);
        }
    }

    private Stream<ShardSlot> failedSlots() {
        return slots.stream().filter(slot -> slot.hasFailedStart && slot.phase == Phase.FREE && slot.call == null);
    }

    private void retryNow(ShardSlot slot) {
        slot.backoffUntilNanos = context.nanoTime();
        reconcile.accept(slot);
    }

    /**
     * Gives up a shard whose call is stuck, once another worker is waiting for it. The handler loses the shard as it does
     * when the lease runs out: it is no longer owned, and stays claimed for the same safety margin.
     */
    void abandonIfStuck(ShardSlot slot) {
        HandlerCall call = slot.call;
        HeldShard shard = slot.shard;
        if (call == null || shard == null || (slot.phase != Phase.STARTING && slot.phase != Phase.LOSING)) {
            return;
        }
        long now = context.nanoTime();
        boolean isWanted = !shard.isOwned() || (slot.assignedRecord == null && !slot.isAwaitingNewOwner(now));
        // The registry has moved the shard because of the earlier failure, so another attempt is not worth waiting for.
        boolean isRetry = slot.hasFailedStart && shard.isOwned();
        boolean isOverdue = reports.isOverdue(call, now);
        if (isWanted && (isOverdue || isRetry)) {
            shard.end();
            slot.failure = isOverdue ? reports.timedOut(slot.id, slot.epoch, call) : null;
            enter.accept(slot, Phase.ABANDONING);
            eventLoop.schedule(
                    () -> {
                        onHandlerStopped(slot, shard, true);
                        reconcile.accept(slot);
                    },
                    shard.safetyMarginNanos());
        }
    }

    /** Has the handler finish its work on the shard, and calls it again if it fails. */
    void stop(ShardSlot slot) {
        HeldShard shard = slot.shard();
        enter.accept(slot, Phase.STOPPING);
        if (slot.call == null) {
            begin(slot, Method.RELEASED);
        }
        handler.released(
                shard,
                () -> {
                    enter.accept(slot, Phase.DRAINING);
                    reconcile.accept(slot);
                },
                thrown -> {
                    if (slot.shard != shard || slot.phase == Phase.LOSING || slot.phase == Phase.ABANDONING) {
                        return;
                    }
                    if (thrown == null) {
                        slot.call = null;
                        slot.supervision.succeeded();
                        onHandlerStopped(slot, shard, false);
                    } else {
                        slot.supervision.failed(handlerThrew("released", shard, thrown));
                        enter.accept(slot, Phase.DRAINING);
                        int generation = slot.generation;
                        eventLoop.schedule(
                                () -> {
                                    if (slot.generation == generation) {
                                        stop(slot);
                                    }
                                },
                                slot.recordFailure(context));
                    }
                    reconcile.accept(slot);
                });
    }

    /** Tells the handler that the shard is no longer owned. */
    void lose(ShardSlot slot) {
        HeldShard shard = slot.shard();
        shard.end();
        enter.accept(slot, Phase.LOSING);
        callLost(slot, shard);
    }

    private void callLost(ShardSlot slot, HeldShard shard) {
        begin(slot, Method.LOST);
        handler.lost(shard, thrown -> {
            slot.call = null;
            if (thrown != null) {
                slot.supervision.degraded(handlerThrew("lost", shard, thrown));
            }
            if (slot.phase == Phase.LOSING) {
                onHandlerStopped(slot, shard, true);
            }
            reconcile.accept(slot);
        });
    }

    /** Records that the handler has stopped working on the shard. */
    private void onHandlerStopped(ShardSlot slot, HeldShard shard, boolean lost) {
        shard.end();
        heldShards.remove(slot.id, shard);
        slot.shard = null;
        context.observer().shardEnded(shard.namespace(), lost);
        enter.accept(slot, Phase.STOPPED);
    }

    private HandlerCall begin(ShardSlot slot, Method method) {
        HandlerCall call = new HandlerCall(method, context.nanoTime());
        slot.call = call;
        slot.lastReport = null;
        return call;
    }

    private static RegistryException handlerThrew(String method, Object shard, Throwable thrown) {
        return TaskErrors.thrownBy("the application's ShardHandler." + method + "() for " + shard, thrown);
    }
}
