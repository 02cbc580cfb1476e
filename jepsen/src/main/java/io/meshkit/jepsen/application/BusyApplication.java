package io.meshkit.jepsen.application;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.meshkit.client.Informer;
import io.meshkit.client.InformerHandler;
import io.meshkit.client.LeaderLoop;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.OwnedShard;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.client.ShardHandler;
import io.meshkit.client.ShardOwner;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardServiceGrpc;
import io.meshkit.v1.WatchShardsRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * An in-process test application for the {@code client} workload of the fault tests, which checks that SDK users are
 * not disturbed while registry nodes are restarted or replaced. With the SDK's defaults, it holds a service
 * registration, a leadership and shards, writes and reads steadily, and observes its writes through informers
 * (watch-backed caches, as in Kubernetes). It records every failure, lost lease and long wait in the history, the event
 * log that is checked after the test.
 */
public final class BusyApplication implements AutoCloseable {
    /** The namespace whose shards all applications share. */
    public static final String NAMESPACE = "client";

    private static final Duration TTL = Duration.ofSeconds(10);
    private static final long INTERVAL_MS = 100;
    /** Waits longer than this are recorded in the history. Shorter ones are only counted. */
    private static final long LONG_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** Informers connect to the nodes round-robin, so each of three nodes gets one. */
    private static final int INFORMERS = 3;

    private final String name;
    private final MeshKitClient client;
    private final HistoryWriter history;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<Informer<Shard>> informers = new ArrayList<>();
    private final List<DeliveryTracker> deliveryTrackers = new ArrayList<>();

    private final AtomicLong completedCalls = new AtomicLong();
    private final AtomicLong callsInFlight = new AtomicLong();
    private final AtomicLong informerEvents = new AtomicLong();
    private final ServiceRegistration registration;
    private final LeaderLoop leader;
    private final ShardOwner owner;
    private volatile boolean recording;
    private long writeCount;

    /**
     * Starts the application.
     *
     * @param client is closed together with the application
     */
    public BusyApplication(String name, MeshKitClient client, HistoryWriter history) {
        this.name = name;
        this.client = client;
        this.history = history;
        this.registration = ServiceRegistration.start(
                client, Peer.newBuilder().setId(name).setRole("application").build(), TTL, new LossListener());
        this.leader = LeaderLoop.start(client, name, name, TTL, term -> {
            try {
                // The loop interrupts this task when the leadership ends.
                Thread.sleep(Long.MAX_VALUE);
            } finally {
                recordProblem("client-lost", "its leadership");
            }
        });
        // Joins the namespace as a worker, to which the registry assigns some of its shards.
        this.owner = client.own(NAMESPACE, new LossListener());
        for (int i = 0; i < INFORMERS; i++) {
            DeliveryTracker handler = new DeliveryTracker();
            deliveryTrackers.add(handler);
            informers.add(Informer.shards(
                            client,
                            WatchShardsRequest.newBuilder().setNamespace(name).build())
                    .handler(handler)
                    .start());
        }
        var unused = timer.scheduleAtFixedRate(this::writeAndRead, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    /**
     * Returns true once the application is registered, is the leader, holds a shard, and every informer has seen a
     * write.
     */
    public boolean isReady() {
        return registration.state() == ServiceRegistration.State.REGISTERED
                && leader.isLeading()
                && !owner.shards().isEmpty()
                && informers.stream().allMatch(informer -> informer.size() > 0);
    }

    /** Starts recording problems in the history. */
    public void startRecording() {
        completedCalls.set(0);
        informerEvents.set(0);
        recording = true;
    }

    /** Starts a write and a read without waiting for earlier ones, so that every stall is noticed. */
    private void writeAndRead() {
        // The shard record serves only as a value to write; its capacity hint holds the counter.
        Shard counter = Shard.newBuilder()
                .setNamespace(name)
                .setShardId("counter")
                .setCapacityHint(++writeCount)
                .build();
        call(
                "a write",
                () -> client.shards()
                        .upsertAsync(counter, MutationOptions.getDefaultInstance())
                        .thenAccept(response -> deliveryTrackers.forEach(tracker ->
                                tracker.onWriteAcknowledged(response.getResult().getRevision()))));
        // The SDK sends local reads to all nodes round-robin, and linearizable reads to the leader.
        ReadLevel level = writeCount % 2 == 0 ? ReadLevel.READ_LEVEL_LOCAL : ReadLevel.READ_LEVEL_LINEARIZABLE;
        ListShardsRequest read = ListShardsRequest.newBuilder()
                .setNamespace(name)
                .setRead(ReadOptions.newBuilder().setLevel(level))
                .build();
        call("a read", () -> client.callAsync(ShardServiceGrpc.getListShardsMethod(), read));
    }

    private void call(String description, Supplier<CompletableFuture<?>> call) {
        long fromNanos = System.nanoTime();
        callsInFlight.incrementAndGet();
        var unused = call.get().whenComplete((response, failure) -> {
            completedCalls.incrementAndGet();
            if (failure == null) {
                recordWait(description, fromNanos);
            } else {
                recordProblem("client-failed", description + ": " + failure.getMessage());
            }
            callsInFlight.decrementAndGet();
        });
    }

    private void recordWait(String description, long fromNanos) {
        long toNanos = System.nanoTime();
        if (recording && toNanos - fromNanos > LONG_WAIT_NANOS) {
            JsonObject value = new JsonObject();
            value.addProperty("what", description);
            value.addProperty("from", fromNanos);
            value.addProperty("to", toNanos);
            history.append(name, EventType.INFO, "client-waited", null, value);
        }
    }

    private void recordProblem(String eventName, String description) {
        if (recording) {
            history.append(name, EventType.INFO, eventName, null, new JsonPrimitive(description));
        }
    }

    public void stopWorking() {
        timer.shutdown();
    }

    /** Returns true if all calls have completed and all informers have seen every write. */
    public boolean isIdle() {
        return timer.isTerminated()
                && callsInFlight.get() == 0
                && deliveryTrackers.stream().allMatch(DeliveryTracker::isComplete);
    }

    /** Records the final counts and stops recording. */
    public void finish() {
        if (!isIdle()) {
            recordProblem("client-failed", "a call has not returned, or a watch has not received a write");
        }
        recording = false;
        JsonObject value = JsonObjects.of("calls", completedCalls.get(), "events", informerEvents.get());
        history.append(name, EventType.INFO, "client-end", null, value);
    }

    @Override
    public void close() {
        recording = false;
        timer.shutdownNow();
        leader.close();
        registration.close();
        client.close();
    }

    private final class LossListener implements ServiceRegistration.Listener, ShardHandler {
        @Override
        public void lost(String reason) {
            recordProblem("client-lost", "its registration: " + reason);
        }

        @Override
        public void acquired(OwnedShard shard) {}

        @Override
        public CompletionStage<?> released(OwnedShard shard) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void lost(OwnedShard shard) {
            recordProblem("client-lost", "shard " + shard.id());
        }
    }

    /** Measures the time from the acknowledgement of a write until one informer has seen it. */
    private final class DeliveryTracker implements InformerHandler<Shard> {
        /** The acknowledgement times of the writes that the informer has not seen yet, by revision. */
        private final TreeMap<Long, Long> pendingWrites = new TreeMap<>();

        private long lastSeenRevision;

        synchronized void onWriteAcknowledged(long revision) {
            if (revision > lastSeenRevision) {
                pendingWrites.put(revision, System.nanoTime());
            }
        }

        synchronized boolean isComplete() {
            return pendingWrites.isEmpty();
        }

        @Override
        public void added(String shard, Shard record) {
            updated(shard, record, record);
        }

        @Override
        public synchronized void updated(String shard, Shard before, Shard after) {
            informerEvents.incrementAndGet();
            lastSeenRevision = after.getMeta().getModRevision();
            Map<Long, Long> deliveredWrites = pendingWrites.headMap(lastSeenRevision, true);
            deliveredWrites.values().forEach(fromNanos -> recordWait("an event", fromNanos));
            deliveredWrites.clear();
        }
    }
}
