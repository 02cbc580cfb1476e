package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.shards.Authority;
import io.meshkit.client.internal.shards.HandlerCalls;
import io.meshkit.client.internal.shards.HandlerThreads;
import io.meshkit.client.internal.shards.HeldShard;
import io.meshkit.client.internal.shards.IdempotentRetry;
import io.meshkit.client.internal.shards.OwnerContext;
import io.meshkit.client.internal.shards.PeerHold;
import io.meshkit.client.internal.shards.ShardClaims;
import io.meshkit.client.internal.shards.ShardFeed;
import io.meshkit.client.internal.shards.ShardSlots;
import io.meshkit.client.internal.shards.Steps;
import io.meshkit.client.internal.shards.WorkerLease;
import io.meshkit.client.internal.threads.Callbacks;
import io.meshkit.v1.ListWorkersRequest;
import io.meshkit.v1.OwnershipServiceGrpc;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works on its part of a namespace's shards: as one of several processes, each shard being in the hands of one of them at most.
 * {@link MeshKitClient#own} begins it.
 *
 * <p>The registry says who shall own a shard; this claims it, has the {@link ShardHandler} work on it, and gives it back when
 * another shall own it and the handler has stopped. All shards rest on one lease. When that may soon end, because the registry
 * is away or the process was paused, the worker stops first, and then asks for its shards again. Thread-safe.
 */
public final class ShardOwner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardOwner.class);
    private static final int LOOKS_PER_TTL = 20;
    private static final int WORKERS_MAX = 500;
    /** Others that can take over do so in this time, also when the registry changes its leader. */
    private static final Duration QUIET = Duration.ofSeconds(3);

    /** The registry may just be changing its leader: shards that are let go then have no owner until it has. */
    private static final Duration RETIRE_WITHIN = Duration.ofSeconds(5);

    private static final Duration REMOVE_WITHIN = Duration.ofSeconds(1);

    private final OwnerContext context;
    private final PeerHold peer;
    private final ShardOwnerOptions options;
    private final Worker worker;
    private final Steps steps;
    private final HandlerThreads threads;
    private final ConcurrentMap<String, HeldShard> held = new ConcurrentSkipListMap<>();
    private final ShardSlots slots;
    private final ShardFeed feed;
    private final WorkerLease lease;
    private final Consumer<ShardOwner> ended;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Executor listening;

    private State state = State.REGISTERING;
    /** As {@link #state}, but REFUSED while the credential or the peer is. */
    private volatile State reported = State.REGISTERING;
    /** What it will be when its handlers have stopped. */
    private State last = State.CLOSED;

    private long closingNanos;
    private long leaseEndedNanos;
    private boolean waitsForHandlers;
    private boolean lettingGo;
    private boolean ending;

    /** Where a worker is. */
    public enum State {
        /** It is tried, again and again; there are no shards yet, or none any more. */
        REGISTERING,
        WORKING,
        /** Others take its shards over. */
        CLOSING,
        /** Another process has registered under its node id; it has let go of its shards. */
        REPLACED,
        /**
         * The registry refuses its options, or its credential; the log says why. In the second case it is still tried
         * again, because a credential can be renewed and rights can be granted.
         */
        REFUSED,
        CLOSED
    }

    /** @param ended is told when it is closed or has ended by itself */
    ShardOwner(
            OwnerContext context,
            PeerHold peer,
            String namespace,
            ShardHandler handler,
            ShardOwnerOptions options,
            Consumer<ShardOwner> ended) {
        this.context = context;
        this.peer = peer;
        this.options = options;
        this.ended = ended;
        this.worker = options.worker().toBuilder()
                .setNamespace(namespace)
                .setNodeId(peer.peerId())
                .build();
        this.listening = new Callbacks(context.callbacks()).inOrder();
        this.steps = new Steps(context);
        this.threads = new HandlerThreads(context.callbacks(), context::later);
        IdempotentRetry calls = new IdempotentRetry(context, steps, options.leaseTtl());
        ShardClaims claims = new ShardClaims(steps, calls, namespace, peer.peerId());
        this.lease = new WorkerLease(
                context, steps, calls, worker, options.leaseTtl(), peer::onceRegistered, new LeaseEvents());
        this.slots = new ShardSlots(
                context,
                steps,
                new HandlerCalls(handler, threads, steps),
                claims,
                held,
                lease::refused,
                () -> look(false));
        this.feed = new ShardFeed(context, steps, namespace, peer.peerId(), slots);
    }

    /** Begins; returns at once. */
    void start() {
        steps.execute(() -> {
            // Others let go for a worker at once. Its watch may first have to get past a dead node.
            feed.start(lease::register);
            look();
        });
    }

    public String namespace() {
        return worker.getNamespace();
    }

    /** The peer as which it works. */
    public String nodeId() {
        return worker.getNodeId();
    }

    public State state() {
        return reported;
    }

    private void become(State next) {
        state = next;
        report();
    }

    private void report() {
        State now = state == State.REGISTERING && (lease.isDenied() || peer.isRefused()) ? State.REFUSED : state;
        if (now != reported) {
            reported = now;
            listening.execute(() -> options.stateListener().accept(now));
        }
    }

    /** What it owns now, in order of id. */
    public List<OwnedShard> shards() {
        return held.values().stream()
                .filter(HeldShard::isOwned)
                .map(OwnedShard.class::cast)
                .toList();
    }

    /** The shard, if it is owned now: for whoever is asked for something of it. */
    public Optional<OwnedShard> shard(String shardId) {
        HeldShard shard = held.get(shardId);
        return shard != null && shard.isOwned() ? Optional.of(shard) : Optional.empty();
    }

    private final class LeaseEvents implements WorkerLease.Events {
        @Override
        public void resumed(long leaseId, Authority authority) {
            if (state == State.REGISTERING) {
                become(State.WORKING);
            }
            slots.resume(leaseId, authority);
        }

        @Override
        public void suspended(String reason) {
            LOG.warn("{} stops working on its shards: {}", lease, reason);
            if (state == State.WORKING) {
                become(State.REGISTERING);
            }
            slots.suspend();
        }

        @Override
        public void ended() {
            slots.leaseEnded();
            leaseEndedNanos = context.nanoTime();
            waitsForHandlers = true;
            look(false);
        }

        @Override
        public void refused(RegistryException why) {
            LOG.error("{}: the registry refused to register the worker; will not retry", lease, why);
            end(State.REFUSED);
        }
    }

    private void look() {
        look(true);
    }

    /** What nobody tells, time does. @param again goes on with it */
    private void look(boolean again) {
        if (ending) {
            return;
        }
        lease.look();
        feed.look();
        slots.look();
        report();
        if (state == State.CLOSING) {
            lookWhetherHandedOver();
        } else if (peer.isReplaced()) {
            LOG.warn("{}: another process has registered as this peer; this process releases its shards", lease);
            end(State.REPLACED);
        } else if (waitsForHandlers
                && (slots.busy() == 0
                        || context.nanoTime() - leaseEndedNanos
                                > options.leaseTtl().toNanos())) {
            // Not before: shards that come back while their handlers are still stopping would lie idle.
            waitsForHandlers = false;
            lease.register();
        }
        if (again) {
            steps.later(this::look, options.leaseTtl().toNanos() / LOOKS_PER_TTL);
        }
    }

    /** Lets go of everything, at once. */
    private void end(State becoming) {
        if (state != State.CLOSING) {
            become(State.CLOSING);
            last = becoming;
            closingNanos = context.nanoTime();
        }
        letGo();
    }

    private void letGo() {
        lettingGo = true;
        slots.letGoOfAll();
        lookWhetherHandedOver();
    }

    void startClosing() {
        steps.execute(this::beginClosing);
    }

    private void beginClosing() {
        if (state == State.CLOSING || ending) {
            return;
        }
        become(State.CLOSING);
        closingNanos = context.nanoTime();
        slots.stopClaiming();
        if (slots.busy() == 0 || !lease.isHeld()) {
            letGo();
            return;
        }
        lease.retire(RETIRE_WITHIN, retired -> {
            if (retired) {
                letGoIfAlone();
            } else {
                letGo();
            }
        });
    }

    /** Nobody will take over: there is nothing to wait for. */
    private void letGoIfAlone() {
        ListWorkersRequest request = ListWorkersRequest.newBuilder()
                .setNamespace(worker.getNamespace())
                .setPage(PageRequest.newBuilder().setSize(WORKERS_MAX))
                .build();
        var unused = context.call(OwnershipServiceGrpc.getListWorkersMethod(), request, RETIRE_WITHIN)
                .whenComplete((answer, failure) -> steps.execute(() -> {
                    if (failure == null && answer.getWorkersList().stream().allMatch(Worker::getRetiring)) {
                        letGo();
                    }
                }));
    }

    private void lookWhetherHandedOver() {
        if (ending) {
            return;
        }
        if (slots.busy() == 0) {
            ending = true;
            feed.close();
            // The holds end with the worker.
            slots.leaseEnded();
            lease.remove(REMOVE_WITHIN, () -> context.callbacks().execute(this::finish));
        } else if (!lettingGo) {
            long closingFor = context.nanoTime() - closingNanos;
            boolean quiet = Math.min(closingFor, slots.quietNanos()) > QUIET.toNanos();
            if (quiet || closingFor > options.closeWithin().toNanos() / 2) {
                letGo();
            }
        }
    }

    private void finish() {
        peer.close();
        become(last);
        ended.accept(this);
        closed.countDown();
    }

    /** The client is closed: nothing can be handed over, and nobody keeps the lease. */
    void abandon() {
        steps.execute(() -> {
            if (!ending) {
                ending = true;
                feed.close();
                lease.close();
                threads.hurry();
                slots.suspend();
                become(State.CLOSED);
                closed.countDown();
            }
        });
    }

    /**
     * Hands the shards over, and waits for it: the worker serves on, shard by shard, until another takes over. Where nobody
     * does, or not in time, it lets go by itself. Never fails. If a handler has not stopped within
     * {@link ShardOwnerOptions#withCloseWithin the time}, its shard stays this process's until it has, or until the client is
     * closed and the lease ends.
     */
    @Override
    public void close() {
        startClosing();
        if (threads.isHandler()) {
            // It would wait for itself.
            return;
        }
        try {
            if (!awaitClosed(options.closeWithin())) {
                LOG.warn("{} is closed, but its handlers still work on {}", lease, held.keySet());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until the handlers have stopped and the worker is gone. @return false if the time was over first */
    public boolean awaitClosed(Duration timeout) throws InterruptedException {
        return closed.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
