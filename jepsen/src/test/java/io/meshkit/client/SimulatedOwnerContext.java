package io.meshkit.client;

import io.meshkit.client.internal.shards.KeptLease;
import io.meshkit.client.internal.shards.OwnerContext;
import io.meshkit.client.internal.shards.PeerReference;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.supervision.Supervisor;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.LeaseServiceGrpc;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Gives a simulation the parts of the SDK that are not public: a shard owner and its keep-alives, without a client. */
public abstract class SimulatedOwnerContext implements OwnerContext {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final ClientObserver NO_OBSERVER = new ClientObserver() {};

    private final LeaseKeeper keeper = new LeaseKeeper(
            (ids, timeout) -> call(
                    LeaseServiceGrpc.getKeepAliveMethod(),
                    KeepAliveRequest.newBuilder().addAllIds(ids).build(),
                    timeout),
            this::nanoTime,
            this::random,
            NO_OBSERVER);

    protected final ShardOwner own(
            PeerReference peer, String namespace, ShardHandler handler, ShardOwnerOptions options) {
        options.validate();
        Supervision supervision = new Supervisor(
                        this::schedule,
                        Runnable::run,
                        this::nanoTime,
                        round -> TimeUnit.MILLISECONDS.toNanos(Math.min(1_000, 20L << Math.min(round, 6))),
                        (message, cause) -> {})
                .start(TaskStatus.Kind.SHARD_OWNER, namespace);
        ShardOwner owner = new ShardOwner(this, supervision, peer, namespace, handler, options);
        owner.start();
        tick();
        return owner;
    }

    /** Like {@link ShardOwner#close}, without waiting. */
    protected static void startClosing(ShardOwner owner) {
        owner.startClosing();
    }

    private void tick() {
        keeper.tick();
        schedule(this::tick, TICK_NANOS);
    }

    @Override
    public final KeptLease keepAlive(
            long id, Duration ttl, long sentNanos, LeaseListener listener, Supervision supervision) {
        return keeper.startRenewing(id, ttl, sentNanos, listener, supervision).forWorker();
    }

    @Override
    public final ClientObserver observer() {
        return NO_OBSERVER;
    }

    @Override
    public final long failovers() {
        return 0;
    }
}
