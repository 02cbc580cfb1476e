package io.meshkit.bench.run.watch;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.meshkit.bench.run.quorum.CpuMeter;
import io.meshkit.bench.run.quorum.TargetNode;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.ShardServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Measures watch fan-out: it opens many watches on one node, changes shard records at a fixed rate, and records the
 * delivery latency. Afterwards, every watcher's revisions are verified against the journal.
 */
public final class WatchFanOut {
    /** Well below the server's limit on streams per connection. */
    private static final int STREAMS_PER_CHANNEL = 100;

    private static final long WAIT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(300);
    private static final long LATENCY_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    private final MeshKitClient client;
    private final CallSettings settings;
    private final List<Dataset> datasets;
    private final TargetNode node;

    /**
     * @param client used to write the changes and read the journal
     * @param datasets one for each namespace; watchers are assigned to them round-robin
     * @param node the node to watch
     */
    public WatchFanOut(MeshKitClient client, CallSettings settings, List<Dataset> datasets, TargetNode node) {
        this.client = client;
        this.settings = settings;
        this.datasets = List.copyOf(datasets);
        this.node = node;
    }

    /**
     * Runs one measurement.
     *
     * @param perSecond the number of changes per second
     * @throws IllegalStateException if a watch is rejected or a step takes more than five minutes
     */
    public WatchSample run(int watchers, int perSecond, Duration warmup, Duration window) throws InterruptedException {
        Histogram sendToDeliveryNanos = new ConcurrentHistogram(LATENCY_NANOS_MAX, 3);
        Histogram ackToDeliveryNanos = new ConcurrentHistogram(LATENCY_NANOS_MAX, 3);
        AtomicBoolean isMeasuring = new AtomicBoolean();
        List<ManagedChannel> channels = new ArrayList<>();
        List<BenchmarkWatcher> watches = new ArrayList<>();
        long rssBefore = node.localProcess().totalRssBytes();
        ChangeWriter writer = newWriter(perSecond);
        try {
            openWatches(watchers, channels, watches, message -> {
                // sentNanos is the send time that the writer embedded in the change, or 0 for changes by others.
                if (isMeasuring.get() && message.sentNanos() != 0) {
                    // A change that is delivered before its acknowledgement is recorded with the minimum value.
                    ackToDeliveryNanos.recordValue(
                            Math.clamp(writer.nanosSinceAcknowledged(message.revision()), 1, LATENCY_NANOS_MAX));
                    sendToDeliveryNanos.recordValue(
                            Math.clamp(System.nanoTime() - message.sentNanos(), 1, LATENCY_NANOS_MAX));
                }
            });
            // A watch is synced once the server has sent it the complete initial state.
            await(watches, "to be synced", BenchmarkWatcher::isSynced);
            long startRevision = currentRevision();
            warmUp(perSecond, warmup, watches);
            try (writer) {
                writer.start();
                CpuMeter meter = new CpuMeter(node.localProcess());
                long acknowledgedBefore = writer.acknowledged();
                long deliveredBefore = deliveredCount(watches);
                isMeasuring.set(true);
                long startNanos = System.nanoTime();
                Thread.sleep(window.toMillis());
                isMeasuring.set(false);
                double seconds = (System.nanoTime() - startNanos) / 1e9;
                long rss = node.localProcess().totalRssBytes();
                CpuMeter.CpuTime cpuTime = meter.read();
                double changesPerSecond = (writer.acknowledged() - acknowledgedBefore) / seconds;
                double deliveredPerSecond = (deliveredCount(watches) - deliveredBefore) / seconds;
                writer.close();
                // Throws the last write failure if no write has succeeded.
                writer.requireAcknowledged();
                // Reads the revision from the server, because a change without a response may also have been applied.
                long endRevision = currentRevision();
                Map<String, List<Long>> expectedRevisions = readJournalRevisions(startRevision + 1, endRevision);
                awaitAllChanges(watches, expectedRevisions);
                long outOfOrderEvents = watches.stream()
                        .mapToLong(w -> w.receivedRevisions().outOfOrderCount())
                        .sum();
                long missingEvents = watches.stream()
                        .mapToLong(w -> Math.max(
                                0,
                                expectedRevisions
                                                .getOrDefault(w.namespace(), List.of())
                                                .size()
                                        - w.receivedRevisions().count()))
                        .sum();
                int incorrectWatchers = (int) watches.stream()
                        .filter(w -> !w.receivedRevisions()
                                .matchesExactly(expectedRevisions.getOrDefault(w.namespace(), List.of())))
                        .count();
                return new WatchSample(
                        watchers,
                        changesPerSecond,
                        deliveredCount(watches),
                        deliveredPerSecond,
                        sendToDeliveryNanos.getValueAtPercentile(50) / 1e6,
                        sendToDeliveryNanos.getValueAtPercentile(99) / 1e6,
                        sendToDeliveryNanos.getMaxValue() / 1e6,
                        ackToDeliveryNanos.getValueAtPercentile(50) / 1e6,
                        ackToDeliveryNanos.getValueAtPercentile(99) / 1e6,
                        incorrectWatchers,
                        missingEvents,
                        outOfOrderEvents,
                        writer.failedCount(),
                        rssBefore,
                        rss,
                        cpuTime.allNodesNanos() / 1e9 / seconds,
                        cpuTime.clientNanos() / 1e9 / seconds,
                        cpuTime.othersNanos() / 1e9 / seconds);
            }
        } finally {
            watches.forEach(BenchmarkWatcher::close);
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    /** Writes for the warm-up time, then waits until the watchers have received that backlog. */
    private void warmUp(int perSecond, Duration warmup, List<BenchmarkWatcher> watches) throws InterruptedException {
        ChangeWriter writer = newWriter(perSecond);
        try (writer) {
            writer.start();
            Thread.sleep(warmup.toMillis());
        }
        await(
                watches,
                "to receive the warm-up changes",
                watch -> watch.receivedRevisions().lastRevision() >= writer.latestRevision(watch.namespace()));
    }

    private ChangeWriter newWriter(int perSecond) {
        return new ChangeWriter(client, settings, datasets, perSecond);
    }

    private void openWatches(
            int count,
            List<ManagedChannel> channels,
            List<BenchmarkWatcher> openedWatches,
            Consumer<WatchMessageSummary> onChange) {
        Channel channel = null;
        for (int i = 0; i < count; i++) {
            if (channel == null || i % STREAMS_PER_CHANNEL == 0) {
                ManagedChannel newChannel = node.connect();
                channels.add(newChannel);
                channel = node.withBearerToken(newChannel);
            }
            BenchmarkWatcher watch = new BenchmarkWatcher(
                    channel, datasets.get(i % datasets.size()).namespace(), onChange);
            watch.start();
            openedWatches.add(watch);
        }
    }

    private static long deliveredCount(List<BenchmarkWatcher> watches) {
        return watches.stream()
                .mapToLong(watch -> watch.receivedRevisions().count())
                .sum();
    }

    private static void await(List<BenchmarkWatcher> watches, String description, Predicate<BenchmarkWatcher> condition)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        for (BenchmarkWatcher watch : watches) {
            while (!condition.test(watch)) {
                Status closeStatus = watch.closeStatus();
                if (closeStatus != null) {
                    throw new IllegalStateException("a watch has ended: " + closeStatus, closeStatus.asException());
                }
                if (System.nanoTime() - startNanos > WAIT_TIMEOUT_NANOS) {
                    throw new IllegalStateException("timed out waiting for a watch " + description);
                }
                Thread.sleep(5);
            }
        }
    }

    /** Waits for all changes without throwing. A watcher that does not catch up fails the later verification. */
    private static void awaitAllChanges(List<BenchmarkWatcher> watches, Map<String, List<Long>> expectedRevisions)
            throws InterruptedException {
        try {
            await(watches, "to receive all changes", watch -> {
                List<Long> revisions = expectedRevisions.getOrDefault(watch.namespace(), List.of());
                return revisions.isEmpty() || watch.receivedRevisions().lastRevision() >= revisions.getLast();
            });
        } catch (IllegalStateException e) {
            System.err.println(e.getMessage());
        }
    }

    /** Returns the revisions in the range that changed a shard, by namespace. */
    private Map<String, List<Long>> readJournalRevisions(long from, long to) {
        Map<String, List<Long>> revisionsByNamespace = new TreeMap<>();
        datasets.forEach(dataset -> revisionsByNamespace.put(dataset.namespace(), new ArrayList<>()));
        // The audit API reads the journal. A shard's name there has the form "namespace/id".
        client.audit()
                .list(ListAuditRequest.newBuilder()
                        .setKind("shard")
                        .setFromRevision(from)
                        .setToRevision(to)
                        .build())
                .forEach(entry -> entry.getChangesList().stream()
                        .map(change -> change.getName()
                                .substring(0, Math.max(0, change.getName().indexOf('/'))))
                        .distinct()
                        .map(revisionsByNamespace::get)
                        .filter(Objects::nonNull)
                        .forEach(revisions -> revisions.add(entry.getRevision())));
        return revisionsByNamespace;
    }

    private long currentRevision() {
        return client.call(
                        ShardServiceGrpc.getListShardsMethod(),
                        ListShardsRequest.newBuilder()
                                .setNamespace(datasets.getFirst().namespace())
                                .setPage(PageRequest.newBuilder().setSize(1))
                                .build(),
                        settings)
                .getReadInfo()
                .getRevision();
    }
}
