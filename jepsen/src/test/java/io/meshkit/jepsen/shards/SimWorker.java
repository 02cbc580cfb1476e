package io.meshkit.jepsen.shards;

import io.meshkit.client.IncomingShard;
import io.meshkit.client.OwnedShard;
import io.meshkit.client.ShardHandler;
import io.meshkit.client.ShardOwnerOptions;
import io.meshkit.v1.Peer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** An application that works on shards, with the faults that a test gives it. It tells the world what it really does. */
final class SimWorker implements ShardHandler {
    /** What happens when the worker starts a shard. */
    enum Health {
        HEALTHY,
        THROWS,
        HANGS,
        /** A broken version, which dies a few seconds after it has started any shard. */
        CRASHES
    }

    private static final long CRASH_DELAY_MS = 3_000;

    final String id;
    Health health = Health.HEALTHY;
    long prepareMs;
    long acquireMs;
    long releaseMs;
    ShardOwnerOptions options = ShardOwnerOptions.DEFAULT;
    Peer.Builder peer;
    SimProcess process;
    boolean isStopping;

    private final ShardWorld world;
    private final List<Runnable> hangingCalls = new ArrayList<>();

    /** The last call for each shard, to check the order that {@link ShardHandler} promises. */
    private final Map<String, String> lastCalls = new HashMap<>();

    SimWorker(ShardWorld world, String id) {
        this.world = world;
        this.id = id;
        this.peer = Peer.newBuilder().setId(id).setRole("worker");
    }

    SimWorker start(String... namespaces) {
        process = new SimProcess(
                world.time, world.registry, peer.build(), () -> health == Health.HANGS || prepareMs + acquireMs > 0);
        for (String namespace : namespaces.length == 0 ? List.of(ShardWorld.NAMESPACE) : List.of(namespaces)) {
            process.own(namespace, this, options);
        }
        world.workers.add(this);
        return this;
    }

    SimWorker with(Consumer<SimWorker> change) {
        change.accept(this);
        return this;
    }

    /** Returns the next process of the same deployment, which has not been started. */
    SimWorker successor(String newId) {
        return new SimWorker(world, newId).with(next -> {
            next.health = health;
            next.prepareMs = prepareMs;
            next.acquireMs = acquireMs;
            next.releaseMs = releaseMs;
            next.options = options;
            next.peer = peer.clone().setId(newId);
        });
    }

    void stop() {
        isStopping = true;
        process.stop();
    }

    /** Ends the worker's fault. The calls that were hanging go on. */
    void heal() {
        health = Health.HEALTHY;
        hangingCalls.forEach(wakeUp -> process.schedule(wakeUp, 0));
        hangingCalls.clear();
    }

    private void record(String namespace, String shardId, String call, String... allowedPredecessors) {
        String last = Objects.requireNonNullElse(lastCalls.put(namespace + "/" + shardId, call), "idle");
        if (!List.of(allowedPredecessors).contains(last)) {
            world.violation(id + ": " + call + " follows " + last + " for " + shardId);
        }
    }

    @Override
    public void prepare(IncomingShard shard) throws InterruptedException {
        record(shard.namespace(), shard.id(), "preparing", "idle");
        process.sleep(prepareMs);
        record(shard.namespace(), shard.id(), "prepared", "preparing");
    }

    @Override
    public void discard(IncomingShard shard) {
        record(shard.namespace(), shard.id(), "idle", "prepared");
    }

    @Override
    public void acquired(OwnedShard shard) throws InterruptedException {
        record(shard.namespace(), shard.id(), "starting", "prepared");
        world.onAcquired(this, shard);
        process.sleep(acquireMs);
        if (health == Health.HANGS) {
            world.time.block(hangingCalls::add);
        }
        if (health == Health.THROWS || world.isDatabaseDown || world.corruptShards.contains(shard.id())) {
            record(shard.namespace(), shard.id(), "idle", "starting");
            throw new IllegalStateException(world.isDatabaseDown ? "the database is down" : "wrong password");
        }
        Long crashDelayMs =
                health == Health.CRASHES ? Long.valueOf(CRASH_DELAY_MS) : world.crashDelayMsByShard.get(shard.id());
        if (crashDelayMs != null) {
            process.schedule(() -> world.crash(this), TimeUnit.MILLISECONDS.toNanos(crashDelayMs));
        }
        record(shard.namespace(), shard.id(), "serving", "starting");
        world.onServing(this, shard);
    }

    @Override
    public CompletionStage<?> released(OwnedShard shard) {
        record(shard.namespace(), shard.id(), "releasing", "serving");
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        process.schedule(
                () -> {
                    if (world.onStopped(this, shard)) {
                        record(shard.namespace(), shard.id(), "idle", "releasing");
                    }
                    stopped.complete(null);
                },
                TimeUnit.MILLISECONDS.toNanos(releaseMs));
        return stopped;
    }

    @Override
    public void lost(OwnedShard shard) {
        record(shard.namespace(), shard.id(), "idle", "serving", "releasing");
        world.onStopped(this, shard);
    }
}
