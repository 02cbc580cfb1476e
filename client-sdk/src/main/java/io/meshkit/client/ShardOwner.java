package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.shards.HandlerCalls;
import io.meshkit.client.internal.shards.HeldShard;
import io.meshkit.client.internal.shards.IdempotentRetry;
import io.meshkit.client.internal.shards.LeaseGuard;
import io.meshkit.client.internal.shards.OwnerContext;
import io.meshkit.client.internal.shards.PeerReference;
import io.meshkit.client.internal.shards.ShardClaims;
import io.meshkit.client.internal.shards.ShardFeed;
import io.meshkit.client.internal.shards.ShardSlots;
import io.meshkit.client.internal.shards.SlotReports;
import io.meshkit.client.internal.shards.WorkerEventLoop;
import io.meshkit.client.internal.shards.WorkerLease;
import io.meshkit.client.internal.supervision.Callback;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.threads.Callbacks;
import io.meshkit.v1.ListWorkersRequest;
import io.meshkit.v1.OwnershipServiceGrpc;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A worker that shares a namespace's shards (units of work) with other processes; at most one of them holds each shard.
 * {@link MeshKitClient#own} starts it.
 *
 * <p>The registry assigns each shard an owner. The worker claims its shards and has the {@link ShardHandler} work on
 * them. It releases a shard once the next owner has claimed it and the handler has stopped. All shards share one lease.
 * When the lease is about to expire, because the registry is unreachable or the process was paused, the worker first
 * stops its work and then claims its shards again. Thread-safe.
 */
public final class ShardOwner implements BackgroundTask, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardOwner.class);
    private static final int TICKS_PER_TTL = 20;
    private static final long TICK_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int WORKERS_MAX = 500;
    /**
     * After the worker retires (asks for its shards to be moved), this long without a change means that no other worker
     * is taking over. It is long enough for a new worker's trial, or for a Raft leader election.
     */
    private static final Duration HANDOVER_IDLE_TIMEOUT = Duration.ofSeconds(13);

    /**
     * The timeout of the request to retire. It allows for a Raft leader election, during which released shards would be
     * left without an owner.
     */
    private static final Duration RETIRE_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration REMOVE_TIMEOUT = Duration.ofSeconds(1);

    /** A process that has taken over the peer id is running, and needs only to repeat its registration. */
    private static final Duration SUCCESSOR_WINDOW = Duration.ofSeconds(10);

    private final OwnerContext context;
    private final PeerReference peer;
    private final ShardOwnerOptions options;
    private final Worker worker;
    private final WorkerEventLoop eventLoop;
    private final HandlerCalls handlerCalls;
    private final ConcurrentMap<String, HeldShard> heldShards = new ConcurrentSkipListMap<>();
    /** The state of each shard that is assigned to this worker: it claims, runs and releases them. */
    private final ShardSlots slots;
    /** The watch that passes changes of this worker's shards to {@link #slots}. */
    private final ShardFeed feed;

    private final ShardClaims claims;
    private final WorkerLease lease;
    private final Supervision supervision;
    private final Supervision peerSupervision;
    private final Callback stateCallback;

    /** Completes when the worker and its peer are removed from the registry, or that has failed. */
    private final CompletableFuture<Void> removed = new CompletableFuture<>();

    /** A worker that resumes after it was replaced gets a new one. */
    private volatile CountDownLatch closed = new CountDownLatch(1);

    private final Executor listenerExecutor;

    private State state = State.REGISTERING;
    /** The state that callers see. It is REFUSED while the credential or the peer is rejected. */
    private volatile State reportedState = State.REGISTERING;
    /** The state to enter once the handlers have stopped. */
    private State finalState = State.CLOSED;

    private long closingNanos;
    private boolean retired;
    private long retiredNanos;
    private long leaseEndedNanos;
    private boolean awaitingHandlersBeforeRegistering;
    private boolean releasingAll;
    private boolean closeRequested;
    private boolean terminating;

    /** True from the closing of the client until the handlers have stopped. */
    private boolean removeWhenIdle;

    /** Why the worker is ending by itself, or null if it was closed. */
    private @Nullable RegistryException stopReason;

    /** The state of a worker. */
    public enum State {
        /** Registration is being attempted, with retries; the worker holds no shards. */
        REGISTERING,
        WORKING,
        /** The worker is handing its shards over to other workers. */
        CLOSING,
        /** Another process has registered under the same node id, and this worker has released its shards. It resumes if that process leaves first. */
        REPLACED,
        /**
         * The registry rejects the options or the credential; the log says why. In the second case registration is
         * still retried, because a credential can be renewed and permissions can be granted.
         */
        REFUSED,
        CLOSED
    }

    ShardOwner(
            OwnerContext context,
            Supervision supervision,
            PeerReference peer,
            String namespace,
            ShardHandler handler,
            ShardOwnerOptions options) {
        this.context = context;
        this.peer = peer;
        this.options = options;
        this.supervision = supervision;
        this.peerSupervision = supervision.part();
        this.stateCallback = supervision.callback("the state listener");
        this.worker = options.worker().toBuilder()
                .setNamespace(namespace)
                .setNodeId(peer.peerId())
                .build();
        this.listenerExecutor = Callbacks.inOrder(context.callbacks());
        this.eventLoop = new WorkerEventLoop(context);
        this.handlerCalls = new HandlerCalls(handler, context.callbacks(), eventLoop);
        IdempotentRetry calls = new IdempotentRetry(context, eventLoop, supervision, options.leaseTtl());
        this.claims = new ShardClaims(eventLoop, calls, namespace, peer.peerId());
        this.lease = new WorkerLease(
                context,
                eventLoop,
                calls,
                supervision,
                worker,
                options.leaseTtl(),
                peer::onceRegistered,
                new LeaseEvents());
        this.slots = new ShardSlots(
                context,
                eventLoop,
                supervision,
                handlerCalls,
                claims,
                new SlotReports(claims, options.startTimeout(), options.prepareTimeout()),
                heldShards,
                lease::refused,
                () -> tick(false));
        this.feed = new ShardFeed(context, eventLoop, supervision.part(), namespace, peer.peerId(), slots);
    }

    /** Starts the worker in the background. */
    void start() {
        eventLoop.execute(() -> {
            // Start the watch first: a new worker gets shards at once, and the watch may need to skip a dead node.
            feed.start(lease::register);
            tick();
        });
    }

    public String namespace() {
        return worker.getNamespace();
    }

    /** Returns the id of the peer that this worker belongs to. */
    public String nodeId() {
        return worker.getNodeId();
    }

    public State state() {
        return reportedState;
    }

    @Override
    public TaskStatus taskStatus() {
        return supervision.status();
    }

    private void transitionTo(State next) {
        state = next;
        publishState();
    }

    private void publishState() {
        State visibleState = state == State.REGISTERING && (lease.isCredentialRejected() || peer.isRefused())
                ? State.REFUSED
                : state;
        if (visibleState != reportedState) {
            reportedState = visibleState;
            listenerExecutor.execute(
                    () -> stateCallback.invoke(() -> options.stateListener().accept(visibleState)));
        }
    }

    /** Returns the shards that this worker currently holds, sorted by id. */
    public List<OwnedShard> shards() {
        return heldShards.values().stream()
                .filter(HeldShard::isOwned)
                .map(OwnedShard.class::cast)
                .toList();
    }

    /** Returns the shard if this process owns it now, for example to check before serving a request for it. */
    public Optional<OwnedShard> shard(String shardId) {
        HeldShard shard = heldShards.get(shardId);
        return shard != null && shard.isOwned() ? Optional.of(shard) : Optional.empty();
    }

    private final class LeaseEvents implements WorkerLease.Events {

        @Override
        public void resumed(long leaseId, LeaseGuard leaseGuard) {
            if (state == State.REGISTERING) {
                transitionTo(State.WORKING);
            }
            slots.resume(leaseId, leaseGuard);
        }

        @Override
        public void suspended() {
            if (state == State.WORKING) {
                transitionTo(State.REGISTERING);
            }
            slots.suspend();
        }

        @Override
        public void ended() {
            slots.leaseEnded();
            leaseEndedNanos = context.nanoTime();
            awaitingHandlersBeforeRegistering = true;
            tick(false);
        }

        @Override
        public void refused(RegistryException error) {
            releaseAllAndEnter(State.REFUSED, error);
        }
    }

    private void tick() {
        tick(true);
    }

    /** Runs the time-based checks, and schedules the next run if {@code reschedule} is true. */
    private void tick(boolean reschedule) {
        if (terminating) {
            removeIfAbandonedAndIdle();
            return;
        }
        lease.suspendIfExpiring();
        feed.checkFailover();
        slots.checkPeriodically();
        checkPeer();
        publishState();
        if (state == State.CLOSING) {
            checkHandover();
        } else if (state == State.REPLACED) {
            resumeUnlessReplaced();
        } else if (peer.isReplaced()) {
            releaseAllAndEnter(
                    State.REPLACED,
                    RegistryException.of(
                            ErrorCode.ALREADY_EXISTS,
                            "another process has registered as peer " + nodeId()
                                    + ", so this one has released its shards",
                            "This is expected in a rolling update. Otherwise give each process its own peer id, which"
                                    + " ShardOwnerOptions.withNodeId() sets."));
        } else if (awaitingHandlersBeforeRegistering
                && (slots.busyCount() == 0
                        || context.nanoTime() - leaseEndedNanos
                                > options.leaseTtl().toNanos())) {
            // Register again only after the old handlers have stopped, or one TTL has passed. Otherwise the worker
            // would be given shards that it cannot start yet.
            awaitingHandlersBeforeRegistering = false;
            lease.register();
        }
        if (reschedule) {
            eventLoop.schedule(
                    this::tick, Math.min(TICK_NANOS_MAX, options.leaseTtl().toNanos() / TICKS_PER_TTL));
        }
    }

    /** A worker cannot register while its peer is refused, and must not seem to be starting. */
    private void checkPeer() {
        if (state == State.REGISTERING && peer.isRefused()) {
            peerSupervision.failed(RegistryException.precondition(
                    "the worker cannot start, because the registry rejected the registration of its peer " + nodeId(),
                    "For the cause, see that registration's warning in the log, or MeshKitClient.backgroundTasks()."));
        } else {
            peerSupervision.succeeded();
        }
    }

    /** Releases all shards immediately, and then enters the given state. */
    private void releaseAllAndEnter(State target, RegistryException reason) {
        if (state != State.CLOSING) {
            transitionTo(State.CLOSING);
            finalState = target;
            stopReason = reason;
            closingNanos = context.nanoTime();
        }
        releaseShards();
    }

    private void releaseShards() {
        releasingAll = true;
        slots.releaseAll();
        checkHandover();
    }

    void startClosing() {
        eventLoop.execute(this::beginClosing);
    }

    private void beginClosing() {
        closeRequested = true;
        if (state == State.CLOSING || terminating) {
            return;
        }
        if (state == State.REPLACED) {
            removeWorker();
            return;
        }
        transitionTo(State.CLOSING);
        closingNanos = context.nanoTime();
        slots.stopClaiming();
        if (slots.busyCount() == 0 || !lease.isHeld() || !restartWindow().isZero()) {
            releaseShards();
            return;
        }
        lease.retire(RETIRE_TIMEOUT, accepted -> {
            if (accepted) {
                retired = true;
                retiredNanos = context.nanoTime();
                releaseIfAlone();
            } else {
                releaseShards();
            }
        });
    }

    /** Releases the shards immediately if all workers are retiring, because none will take over. */
    private void releaseIfAlone() {
        ListWorkersRequest request = ListWorkersRequest.newBuilder()
                .setNamespace(worker.getNamespace())
                .setPage(PageRequest.newBuilder().setSize(WORKERS_MAX))
                .build();
        var unused = context.call(OwnershipServiceGrpc.getListWorkersMethod(), request, RETIRE_TIMEOUT)
                .whenComplete((response, failure) -> eventLoop.execute(() -> {
                    if (failure == null && response.getWorkersList().stream().allMatch(Worker::getRetiring)) {
                        releaseShards();
                    }
                }));
    }

    private void checkHandover() {
        if (terminating || state != State.CLOSING) {
            return;
        }
        if (slots.busyCount() == 0) {
            // Wait briefly for releases in flight: they pass a shard to its next owner at once, whereas removing the
            // worker leaves that to the Raft leader's rebalancer.
            if (slots.releasingCount() == 0 || slots.idleNanos() >= REMOVE_TIMEOUT.toNanos()) {
                removeWorker();
            } else {
                eventLoop.schedule(this::checkHandover, REMOVE_TIMEOUT.toNanos());
            }
        } else if (!releasingAll) {
            long nowNanos = context.nanoTime();
            boolean handoverIdle =
                    retired && Math.min(nowNanos - retiredNanos, slots.idleNanos()) > HANDOVER_IDLE_TIMEOUT.toNanos();
            // A new owner that does not claim may have died, and releasing helps nobody until its lease has expired.
            long waitNanos = options.closeWithin().toNanos() / 6 * (slots.isAwaitingNewOwner() ? 4 : 3);
            if (handoverIdle || nowNanos - closingNanos > waitNanos) {
                releaseShards();
            }
        }
    }

    /** Removes the worker for the process that has taken over the node id, but stays ready to resume. */
    private void standBy() {
        slots.leaseEnded();
        CountDownLatch stopped = closed;
        lease.remove(restartWindow(), REMOVE_TIMEOUT, stopped::countDown);
        supervision.stopWhileReplaced(Objects.requireNonNull(stopReason));
        transitionTo(State.REPLACED);
    }

    private void resumeUnlessReplaced() {
        if (!peer.isReplaced()) {
            closed = new CountDownLatch(1);
            finalState = State.CLOSED;
            stopReason = null;
            releasingAll = false;
            awaitingHandlersBeforeRegistering = false;
            supervision.restart();
            transitionTo(State.REGISTERING);
            slots.startClaiming();
            lease.reopen();
        }
    }

    private void removeWorker() {
        if (finalState == State.REPLACED && !closeRequested) {
            standBy();
            return;
        }
        terminating = true;
        feed.close();
        // Removing the worker ends all its claims, so no releases are needed.
        slots.leaseEnded();
        lease.remove(restartWindow(), REMOVE_TIMEOUT, () -> context.background().execute(this::finish));
    }

    /** Returns how long the shards should wait for the next process with this node id, instead of moving. */
    private Duration restartWindow() {

        return peer.isReplaced() ? SUCCESSOR_WINDOW : options.restartWindow();
    }

    private void finish() {
        peer.close();
        if (stopReason == null) {
            supervision.close();
        } else {
            supervision.stop(stopReason);
        }
        transitionTo(finalState);
        removed.complete(null);
        closed.countDown();
    }

    /**
     * Stops without a handover, because the client is being closed. The handlers lose their shards. The future
     * completes when they have stopped and the worker is removed, so that other workers need not wait for its lease.
     */
    CompletableFuture<Void> abandon() {
        eventLoop.execute(() -> {
            if (!terminating) {
                terminating = true;
                removeWhenIdle = true;
                feed.close();
                lease.close();
                slots.suspend();
                slots.stopClaiming();
                transitionTo(State.CLOSED);
                removeIfAbandonedAndIdle();
            }
        });
        return removed;
    }

    private void removeIfAbandonedAndIdle() {
        if (removeWhenIdle && slots.busyCount() == 0) {
            removeWhenIdle = false;
            finalState = State.CLOSED;
            closed.countDown();
            removeWorker();
        }
    }

    /**
     * Hands the shards over, and waits until that is done. The worker keeps serving each shard until another worker
     * takes it over. If none does in time, it releases the shard anyway. Never fails. If a handler has not stopped
     * within {@link ShardOwnerOptions#withCloseWithin the time limit}, this process keeps the shard until the handler
     * stops, or until the client is closed and the lease expires. With a {@linkplain ShardOwnerOptions#withRestartWindow
     * restart window}, the shards are released at once, and wait for the next process.
     */
    @Override
    public void close() {
        startClosing();
        var unused = removed.thenRun(supervision::close);
        if (handlerCalls.isHandlerThread()) {
            // A handler that waited here would wait for itself.
            return;
        }
        // An earlier interrupt must not skip the handover. A new one ends the wait, but not the handover.
        boolean interrupted = Thread.interrupted();
        try {
            if (!awaitClosed(options.closeWithin())) {
                LOG.warn(
                        "Timed out closing {}; its handlers are still working on the shards {}. Other workers"
                                + " cannot take these over until the handlers return or the lease expires.",
                        lease,
                        heldShards.keySet());
            }
        } catch (InterruptedException e) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until the handlers have stopped and the worker is removed. Returns false on timeout. A worker that was {@linkplain State#REPLACED replaced} counts as removed, but must be closed to stay so. */
    public boolean awaitClosed(Duration timeout) throws InterruptedException {
        return closed.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
