package io.meshkit.bench.run.loop;

import io.meshkit.bench.systems.Driver;
import io.meshkit.bench.systems.Stamps;
import io.meshkit.process.ConditionPoller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Generates the load of the watch workload: many watches on all keys, and a closed or open loop of puts. It counts
 * deliveries, and measures the time from the start of a put until a watch's callback receives it.
 *
 * <p>If a key is written again before its previous put is delivered, the earlier latency is understated. With thousands
 * of keys this affects a few percent of the puts at most, and all benchmarked systems equally.
 */
final class WatchLoop implements MeasurementWindow.Loop, AutoCloseable {
    /** The error code for events of acknowledged puts that were never delivered. */
    static final String LOST = "LOST";

    private static final int SETUP_TIMEOUT_SECONDS = 60;
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(10);
    private static final long POLL_MS = 5;

    private final Driver driver;
    private final Stamps valueSeeds;
    private final Duration deliveryTimeout;
    private final AtomicLongArray putStartNanosByKey;
    private final List<AutoCloseable> watches = new ArrayList<>();
    private final Recorder deliveryLatency = new Recorder(TimeUnit.MINUTES.toNanos(2), 3);
    private final LongAdder deliveredEvents = new LongAdder();
    private final LongAdder acknowledgedPuts = new LongAdder();
    private MeasurementWindow.@Nullable Loop puts;

    WatchLoop(Driver driver, Stamps valueSeeds) {
        this(driver, valueSeeds, DELIVERY_TIMEOUT);
    }

    /** Creates a loop that counts an event as lost if it has not arrived {@code deliveryTimeout} after the last put. */
    WatchLoop(Driver driver, Stamps valueSeeds, Duration deliveryTimeout) {
        this.driver = driver;
        this.valueSeeds = valueSeeds;
        this.deliveryTimeout = deliveryTimeout;
        this.putStartNanosByKey = new AtomicLongArray(driver.keys());
    }

    private CompletableFuture<Integer> put(Driver writer, long startNanos) {
        int key = ThreadLocalRandom.current().nextInt(driver.keys());
        putStartNanosByKey.set(key, startNanos);
        return writer.put(key, valueSeeds.next()).thenApply(retries -> {
            acknowledgedPuts.increment();
            return retries;
        });
    }

    private void onDelivered(int key) {
        // Ignores late events of writes that preceded this loop.
        if (key >= 0 && key < putStartNanosByKey.length() && putStartNanosByKey.get(key) != 0) {
            deliveredEvents.increment();
            deliveryLatency.recordValue(Math.max(0, System.nanoTime() - putStartNanosByKey.get(key)));
        }
    }

    /** Sets up the watches, then starts the cell's load of puts through the writer. */
    void start(int watchers, Driver writer, BenchmarkPlan.Cell cell) throws InterruptedException {
        List<CompletableFuture<AutoCloseable>> pendingWatches = new ArrayList<>();
        for (int i = 0; i < watchers; i++) {
            pendingWatches.add(driver.watch(this::onDelivered));
        }
        for (CompletableFuture<AutoCloseable> pendingWatch : pendingWatches) {
            try {
                watches.add(pendingWatch.get(SETUP_TIMEOUT_SECONDS, TimeUnit.SECONDS));
            } catch (ExecutionException | TimeoutException e) {
                throw new IllegalStateException("a watch could not be set up", e);
            }
        }
        if (cell.isOpenLoop()) {
            SteadyLoop loop = new SteadyLoop(cell.arrivalsPerSecond());
            loop.start(sequence -> put(writer, loop.scheduledNanos(sequence)));
            puts = loop;
        } else {
            ClosedLoop loop = new ClosedLoop(sequence -> put(writer, System.nanoTime()));
            loop.start(cell.outstanding());
            puts = loop;
        }
    }

    /** Starts the measurement, and discards the latencies recorded during the warm-up. */
    @Override
    public void beginWindow() {
        deliveryLatency.getIntervalHistogram();
        Objects.requireNonNull(puts).beginWindow();
    }

    /** Stops the puts, waits for their events, and returns statistics in which each delivery is one operation. */
    @Override
    public OperationStats endWindow(long drainMs) throws InterruptedException {
        var latencies = deliveryLatency.getIntervalHistogram();
        OperationStats putStats = Objects.requireNonNull(puts).endWindow(drainMs);
        Map<String, Long> errors = new TreeMap<>(putStats.errors());
        ConditionPoller.await(deliveryTimeout.toMillis(), POLL_MS, () -> missingDeliveries() <= 0);
        if (missingDeliveries() > 0) {
            errors.put(LOST, missingDeliveries());
        }
        return new OperationStats(latencies, putStats.elapsedNanos(), putStats.retries(), errors);
    }

    private long missingDeliveries() {
        return acknowledgedPuts.sum() * watches.size() - deliveredEvents.sum();
    }

    @Override
    public void close() {
        for (AutoCloseable watch : watches) {
            try {
                watch.close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (Exception e) {
                throw new IllegalStateException("a watch could not be closed", e);
            }
        }
    }
}
