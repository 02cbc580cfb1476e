package io.meshkit.client.internal.shards;

import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.shards.HandlerCall.Method;
import io.meshkit.client.internal.shards.ShardSlot.State;
import io.meshkit.client.internal.supervision.TaskErrors;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardReport;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Takes the steps of {@link ShardSlots} that run the application's handler: it prepares, starts and stops the work on a
 * shard, and gives up a shard whose handler is stuck. Used only on the worker's event loop.
 *
 * @param enter moves a slot to another state
 * @param reconcile takes a slot's next step
 */
record SlotWork(
        OwnerContext context,
        WorkerEventLoop eventLoop,
        HandlerCalls handler,
        ShardClaims claims,
        SlotReports reports,
        ConcurrentMap<String, HeldShard> heldShards,
        Retries retries,
        BiConsumer<ShardSlot, State> enter,
        Consumer<ShardSlot> reconcile) {
    /** Has the handler prepare a shard that is assigned to this worker. */
    void prepare(ShardSlot slot, Shard record) {
        Preparation preparation = new Preparation(record);
        slot.preparation = preparation;
        enter.accept(slot, State.PREPARING);
        HandlerCall call = begin(slot, Method.PREPARE);
        handler.prepare(preparation, thrown -> {
            slot.setCall(null);
            if (thrown != null) {
                slot.preparation = null;
            }
            if (thrown != null && !preparation.isCancelled() && slot.assignedRecord != null) {
                ShardReport failure = onThrown(slot, call, preparation, thrown);
                if (slot.claim != null && slot.state == State.PREPARING) {
                    slot.failure = failure;
                    enter.accept(slot, State.RELEASING);
                } else {
                    claims.report(failure);
                    enter.accept(slot, State.FAILED);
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
            HandlerCall call = begin(slot, Method.DISCARD);
            handler.discard(preparation, thrown -> {
                slot.setCall(null);
                if (thrown != null) {
                    slot.supervision.degraded(error(call, preparation, thrown));
                }
                reconcile.accept(slot);
            });
        }
    }

    /** Has the handler start working on a shard that is claimed and prepared. */
    void start(ShardSlot slot, Shard record, long epoch, LeaseGuard guard) {
        HeldShard shard = new HeldShard(record, epoch, guard);
        slot.shard = shard;
        slot.preparation = null;
        slot.reclaimInFlight = false;
        heldShards.put(slot.id, shard);
        context.observer().shardHeld(shard.namespace());
        HandlerCall call = begin(slot, Method.ACQUIRED);
        handler.acquired(shard, thrown -> {
            slot.setCall(null);
            if (thrown == null) {
                reports.started(slot.id, epoch, context.nanoTime() - call.startNanos);
                onSucceeded(slot);
                if (call.isAbandoned) {
                    callLost(slot, shard, true);
                } else {
                    enter.accept(slot, State.SERVING);
                }
            } else {
                ShardReport failure = onThrown(slot, call, shard, thrown);
                if (!call.isAbandoned) {
                    slot.failure = failure;
                    onHandlerStopped(slot, shard, false);
                }
            }
            reconcile.accept(slot);
        });
    }

    private void onSucceeded(ShardSlot slot) {
        if (slot.hasFailed) {
            retries.retryAll();
        }
        slot.hasFailed = false;
        slot.supervision.succeeded();
    }

    /** Logs the failure, and returns its report. */
    private ShardReport onThrown(ShardSlot slot, HandlerCall call, Object shard, Throwable thrown) {
        slot.hasFailed = true;
        slot.supervision.failed(error(call, shard, thrown));
        return SlotReports.threw(slot.id, slot.reportedEpoch(), call, thrown);
    }

    /**
     * Gives up a shard whose call is stuck, once another worker is waiting for it. The handler loses the shard as it does
     * when the lease runs out: it is no longer owned, and stays claimed for the same safety margin.
     */
    void abandonIfStuck(ShardSlot slot) {
        HandlerCall call = slot.call;
        HeldShard shard = slot.shard;
        if (call == null || shard == null || call.isAbandoned || call.method == Method.RELEASED) {
            return;
        }
        long now = context.nanoTime();
        boolean isWanted = !shard.isOwned() || (slot.assignedRecord == null && !slot.isAwaitingNewOwner(now));
        // The registry has moved the shard because of the earlier failure, so another attempt is not worth waiting for.
        boolean isRetry = slot.hasFailed && shard.isOwned();
        boolean isOverdue = reports.isOverdue(call, now);
        if (isWanted && (isOverdue || isRetry)) {
            shard.end();
            call.isAbandoned = true;
            slot.failure = isOverdue ? reports.timedOut(slot.id, slot.reportedEpoch(), call) : null;
            enter.accept(slot, State.RELEASING);
            eventLoop.schedule(
                    () -> {
                        onHandlerStopped(slot, shard, true);
                        reconcile.accept(slot);
                    },
                    shard.safetyMarginNanos());
        }
    }

    /** Has the handler finish its work on the shard. If that fails, the work is assumed to continue. */
    void stop(ShardSlot slot, HeldShard shard) {
        enter.accept(slot, State.RELEASING);
        HandlerCall call = begin(slot, Method.RELEASED);
        handler.released(
                shard,
                () -> {
                    call.hasReturnedStage = true;
                    reconcile.accept(slot);
                },
                thrown -> {
                    if (slot.call != call) {
                        return;
                    }
                    slot.setCall(null);
                    if (thrown == null) {
                        onSucceeded(slot);
                        onHandlerStopped(slot, shard, false);
                    } else {
                        claims.report(onThrown(slot, call, shard, thrown));
                        enter.accept(slot, State.FAILED);
                    }
                    reconcile.accept(slot);
                });
    }

    /** Tells the handler that the shard is no longer owned. */
    void lose(ShardSlot slot, HeldShard shard) {
        shard.end();
        enter.accept(slot, State.RELEASING);
        callLost(slot, shard, false);
    }

    private void callLost(ShardSlot slot, HeldShard shard, boolean isAbandoned) {
        HandlerCall call = begin(slot, Method.LOST);
        call.isAbandoned = isAbandoned;
        handler.lost(shard, thrown -> {
            slot.setCall(null);
            if (thrown != null) {
                slot.supervision.degraded(error(call, shard, thrown));
            }
            if (!call.isAbandoned) {
                onHandlerStopped(slot, shard, true);
            }
            reconcile.accept(slot);
        });
    }

    /** Records that the handler has stopped working on the shard, whose claim is released next. */
    private void onHandlerStopped(ShardSlot slot, HeldShard shard, boolean lost) {
        shard.end();
        heldShards.remove(slot.id, shard);
        slot.shard = null;
        context.observer().shardEnded(shard.namespace(), lost);
        enter.accept(slot, State.RELEASING);
    }

    private HandlerCall begin(ShardSlot slot, Method method) {
        HandlerCall call = new HandlerCall(method, context.nanoTime());
        slot.setCall(call);
        return call;
    }

    private static RegistryException error(HandlerCall call, Object shard, Throwable thrown) {
        return TaskErrors.thrownBy("the application's " + call.method.description() + " for " + shard, thrown);
    }
}
