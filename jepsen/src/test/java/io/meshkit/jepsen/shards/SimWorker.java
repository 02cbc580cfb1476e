package io.meshkit.jepsen.shards;

import io.meshkit.client.IncomingShard;
import io.meshkit.client.OwnedShard;
import io.meshkit.client.ShardHandler;
import io.meshkit.client.ShardOwnerOptions;
import io.meshkit.v1.Peer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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

    enum Callback {
        PREPARE,
        DISCARD,
        ACQUIRED,
        RELEASED,
        LOST
    }

    final String id;
    Health health = Health.HEALTHY;
    long crashDelayMs = 3_000;
    long prepareMs;
    long acquireMs;
    long releaseMs;
    ShardOwnerOptions options = ShardOwnerOptions.DEFAULT;
    Peer.Builder peer;
    SimProcess process;
    boolean isStopping;

    /** The process that its supervisor has started after a crash. */
    SimWorker restarted;

    private final ShardWorld world;
    private final Set<OwnedShard> lostShards = new HashSet<>();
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
            next.crashDelayMs = crashDelayMs;
            next.prepareMs = prepareMs;
            next.acquireMs = acquireMs;
            next.releaseMs = releaseMs;
            next.options = options;
            next.peer = peer.clone().setId(newId);
        });
    }

    /** Returns the process that runs in its place now. */
    SimWorker latest() {
        return restarted == null ? this : restarted.latest();
    }

    void stop() {
        isStopping = true;
        if (process.isAlive()) {
            process.stop();
        }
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
        if (lacksDatabase(Callback.PREPARE)) {
            record(shard.namespace(), shard.id(), "idle", "preparing");
            throw outage();
        }
        record(shard.namespace(), shard.id(), "prepared", "preparing");
    }

    @Override
    public void discard(IncomingShard shard) {
        record(shard.namespace(), shard.id(), "idle", "prepared");
        if (lacksDatabase(Callback.DISCARD)) {
            throw outage();
        }
    }

    @Override
    public void acquired(OwnedShard shard) throws InterruptedException {
        record(shard.namespace(), shard.id(), "starting", "prepared");
        world.onAcquired(this, shard);
        process.sleep(acquireMs);
        if (health == Health.HANGS) {
            world.time.block(hangingCalls::add);
        }
        if (health == Health.THROWS || lacksDatabase(Callback.ACQUIRED) || world.corruptShards.contains(shard.id())) {
            record(shard.namespace(), shard.id(), "idle", "starting");
            throw lacksDatabase(Callback.ACQUIRED) ? outage() : new IllegalStateException("wrong password");
        }
        Long delayMs =
                health == Health.CRASHES ? Long.valueOf(crashDelayMs) : world.crashDelayMsByShard.get(shard.id());
        if (delayMs != null) {
            process.schedule(() -> world.crash(this), TimeUnit.MILLISECONDS.toNanos(delayMs));
        }
        record(shard.namespace(), shard.id(), "serving", "starting");
        world.onServing(this, shard);
    }

    /** Stops the work, and then saves its position in the database. */
    @Override
    public CompletionStage<?> released(OwnedShard shard) {
        record(shard.namespace(), shard.id(), "releasing", "serving", "unsaved");
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        process.schedule(
                () -> {
                    world.onStopped(this, shard);
                    boolean fails = lacksDatabase(Callback.RELEASED);
                    if (!lostShards.contains(shard)) {
                        record(shard.namespace(), shard.id(), fails ? "unsaved" : "idle", "releasing");
                    }
                    if (fails) {
                        stopped.completeExceptionally(outage());
                    } else {
                        stopped.complete(null);
                    }
                },
                TimeUnit.MILLISECONDS.toNanos(releaseMs));
        return stopped;
    }

    @Override
    public void lost(OwnedShard shard) {
        record(shard.namespace(), shard.id(), "idle", "serving", "releasing", "unsaved");
        lostShards.add(shard);
        world.onStopped(this, shard);
        if (lacksDatabase(Callback.LOST)) {
            throw outage();
        }
    }

    private boolean lacksDatabase(Callback callback) {
        return world.isDatabaseDown && world.databaseUsers.contains(callback);
    }

    private static IllegalStateException outage() {
        return new IllegalStateException("the database is down");
    }
}
