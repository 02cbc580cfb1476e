package io.meshkit.bench.run.watch;

import io.meshkit.api.internal.FutureFailures;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.ShardServiceGrpc;
import io.meshkit.v1.UpsertShardRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Generates the changes for the watchers: a background thread updates shard records at a fixed rate, with a limit on the
 * calls in flight. Each mutation carries its send time in its {@code reason} field, from which watchers compute the
 * delivery latency.
 */
final class ChangeWriter implements AutoCloseable {
    private static final int IN_FLIGHT_MAX = 1_024;
    private static final long CATCH_UP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    private final MeshKitClient client;
    private final CallSettings settings;
    private final List<Dataset> datasets;
    private final long intervalNanos;
    private final Semaphore inFlightPermits = new Semaphore(IN_FLIGHT_MAX);
    private final AtomicLong acknowledgedCount = new AtomicLong();
    private final AtomicLong failedCount = new AtomicLong();
    private volatile @Nullable Throwable lastFailure;
    /** The time at which each revision was acknowledged, indexed by the revision modulo the array's length. */
    private final AtomicLongArray acknowledgedNanos = new AtomicLongArray(1 << 20);

    private final ConcurrentMap<String, Long> latestRevisionByNamespace = new ConcurrentHashMap<>();

    private final Thread thread =
            Thread.ofPlatform().name("change-writer").daemon().unstarted(this::run);
    private volatile boolean running = true;

    /**
     * Creates a writer that has not started yet.
     *
     * @param datasets the namespaces to change in turn, all with the same number of keys
     * @param perSecond the target number of changes per second
     */
    ChangeWriter(MeshKitClient client, CallSettings settings, List<Dataset> datasets, int perSecond) {
        this.client = client;
        this.settings = settings;
        this.datasets = List.copyOf(datasets);
        this.intervalNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
    }

    void start() {
        thread.start();
    }

    private void run() {
        long nextSendNanos = System.nanoTime();
        // A "stamp" (this base plus the sequence number) makes each written value unique, even across runs.
        long stampBase = System.currentTimeMillis() << 20;
        for (int sequence = 0; running; sequence++) {
            long waitNanos = nextSendNanos - System.nanoTime();
            if (waitNanos > 0) {
                LockSupport.parkNanos(waitNanos);
            }
            inFlightPermits.acquireUninterruptibly();
            // After falling behind, catch up only a little, so that the rate stays an upper limit.
            nextSendNanos = Math.max(nextSendNanos + intervalNanos, System.nanoTime() - CATCH_UP_NANOS_MAX);
            int sentSequence = sequence;
            var unused = sendMutation(sentSequence, stampBase).whenComplete((revision, failure) -> {
                if (failure == null) {
                    recordAcknowledgement(sentSequence, revision);
                } else {
                    failedCount.incrementAndGet();
                    lastFailure = failure;
                }
                inFlightPermits.release();
            });
        }
    }

    /** Sends one upsert, and returns a future of its revision. */
    private CompletableFuture<Long> sendMutation(int sequence, long stampBase) {
        Dataset dataset = dataset(sequence);
        UpsertShardRequest upsert = UpsertShardRequest.newBuilder()
                .setOptions(MutationOptions.newBuilder().setReason(Long.toString(System.nanoTime())))
                .setShard(dataset.shard(sequence / datasets.size() % dataset.keys(), stampBase + sequence))
                .build();
        return client.exchangeAsync(ShardServiceGrpc.getUpsertShardMethod(), upsert, settings)
                .thenApply(reply -> reply.response().getResult().getRevision());
    }

    private Dataset dataset(int sequence) {
        return datasets.get(sequence % datasets.size());
    }

    /** Records that the registry has acknowledged the mutation with this sequence number. */
    private void recordAcknowledgement(int sequence, long revision) {
        acknowledgedNanos.set(ringIndex(revision), System.nanoTime());
        latestRevisionByNamespace.merge(dataset(sequence).namespace(), revision, Math::max);
        acknowledgedCount.incrementAndGet();
    }

    /** Returns the time since the revision was acknowledged, or 0 if it has not been yet. */
    long nanosSinceAcknowledged(long revision) {
        long acknowledgedAtNanos = acknowledgedNanos.get(ringIndex(revision));
        return acknowledgedAtNanos == 0 ? 0 : Math.max(0, System.nanoTime() - acknowledgedAtNanos);
    }

    private int ringIndex(long revision) {
        return (int) (revision % acknowledgedNanos.length());
    }

    /** Returns the latest acknowledged revision that changed the namespace, or 0. */
    long latestRevision(String namespace) {
        return latestRevisionByNamespace.getOrDefault(namespace, 0L);
    }

    /** Returns the number of changes that the registry has acknowledged. */
    long acknowledged() {
        return acknowledgedCount.get();
    }

    /** Returns the number of changes that failed or got no response. They may still have been applied. */
    long failedCount() {
        return failedCount.get();
    }

    /** Throws the last failure if no change has succeeded. */
    void requireAcknowledged() {
        Throwable failure = lastFailure;
        if (failure == null || acknowledged() > 0) {
            return;
        }
        Throwable cause = FutureFailures.unwrap(failure);
        throw cause instanceof RuntimeException runtimeException ? runtimeException : new IllegalStateException(cause);
    }

    /** Stops writing and waits for all responses. Safe to call twice. */
    @Override
    public void close() throws InterruptedException {
        running = false;
        thread.join();
        inFlightPermits.acquire(IN_FLIGHT_MAX);
        inFlightPermits.release(IN_FLIGHT_MAX);
    }
}
