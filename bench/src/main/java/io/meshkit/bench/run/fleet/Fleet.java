package io.meshkit.bench.run.fleet;

import io.meshkit.bench.systems.FleetInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Simulates many application instances that use one system under test for service discovery, and counts their failures
 * and notification delays. Each instance registers with one service, keeps its lease alive and watches the next
 * service. It retries a failed call after a random pause, as an application would. Thread-safe.
 */
final class Fleet implements AutoCloseable {
    private static final int INSTANCES_PER_SERVICE = 20;

    /**
     * The counts since the last call of {@link #takeCounts}.
     *
     * @param lateKeepAlives keep-alives that got no response within a TTL after the previous one
     * @param delaysMicros the delays from the start of an {@link #addEndpoint} registration until a watcher is notified
     *     of it
     * @param expectedNotifications the number of such notifications that were expected
     */
    record Counts(
            long failedCalls,
            long lateKeepAlives,
            long lostLeases,
            Histogram delaysMicros,
            long expectedNotifications) {}

    private interface Attempt<T> {
        T call() throws IOException, InterruptedException;
    }

    private interface Task {
        void runInBackground() throws InterruptedException;
    }

    private final List<FleetInstance> instances;
    private final Duration ttl;
    private final int serviceCount;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final CountDownLatch pendingRegistrations;
    private final AtomicInteger addedEndpointCount = new AtomicInteger();
    private final Map<String, Long> registrationStartNanos = new ConcurrentHashMap<>();
    private final Recorder delaysMicros = new Recorder(3);
    private final AtomicLong failedCalls = new AtomicLong();
    private final AtomicLong lateKeepAlives = new AtomicLong();
    private final AtomicLong lostLeases = new AtomicLong();
    private final AtomicLong expectedNotifications = new AtomicLong();

    /** @param ttl the TTL of the leases; pauses between keep-alives and between retries are fractions of it */
    Fleet(List<FleetInstance> instances, Duration ttl) {
        this.instances = List.copyOf(instances);
        this.ttl = ttl;
        this.serviceCount = Math.ceilDiv(instances.size(), INSTANCES_PER_SERVICE);
        this.pendingRegistrations = new CountDownLatch(instances.size());
    }

    /** Starts every instance at a random moment within half a TTL, and returns how many have not registered in time. */
    long start(Duration timeout) throws InterruptedException {
        for (int i = 0; i < instances.size(); i++) {
            int number = i;
            runInBackground(() -> {
                sleepTtlFraction(0, 0.5);
                FleetInstance instance = instances.get(number);
                register(instance, serviceName(number), "instance-" + number);
                pendingRegistrations.countDown();
                watch(instance, serviceName(number + 1));
            });
        }
        return pendingRegistrations.await(timeout.toNanos(), TimeUnit.NANOSECONDS)
                ? 0
                : pendingRegistrations.getCount();
    }

    /** Makes the next instance register an additional endpoint in the background. */
    void addEndpoint() {
        int number = addedEndpointCount.getAndIncrement();
        String id = "additional-" + number;
        String service = serviceName(number);
        // Count the instances that watch this service: instance n watches service n + 1.
        expectedNotifications.addAndGet(IntStream.range(0, instances.size())
                .filter(watcher -> (watcher + 1) % serviceCount == number % serviceCount)
                .count());
        registrationStartNanos.put(id, System.nanoTime());
        runInBackground(() -> register(instances.get(number % instances.size()), service, id));
    }

    /** Returns the counts, and sets them to zero. */
    Counts takeCounts() {
        return new Counts(
                failedCalls.getAndSet(0),
                lateKeepAlives.getAndSet(0),
                lostLeases.getAndSet(0),
                delaysMicros.getIntervalHistogram(),
                expectedNotifications.getAndSet(0));
    }

    private String serviceName(int number) {
        return "service-" + number % serviceCount;
    }

    private void register(FleetInstance instance, String service, String id) throws InterruptedException {
        FleetInstance.Lease lease = retryUntilSuccess(() -> instance.register(service, id));
        runInBackground(() -> keepAlive(lease));
    }

    private void keepAlive(FleetInstance.Lease lease) throws InterruptedException {
        boolean alive = true;
        while (alive) {
            // A timer counts the keep-alive as late once the TTL has passed, because a hanging call might not return
            // before the counts are read.
            Future<?> lateTimer = timer.schedule(lateKeepAlives::incrementAndGet, ttl.toNanos(), TimeUnit.NANOSECONDS);
            sleepTtlFraction(0.3, 0.36);
            alive = retryUntilSuccess(lease::keepAlive);
            lateTimer.cancel(false);
        }
        lostLeases.incrementAndGet();
    }

    private void watch(FleetInstance instance, String service) throws InterruptedException {
        // Only an endpoint's first event is timed. It can change again, for example when its lease expires.
        Set<String> notifiedIds = ConcurrentHashMap.newKeySet();
        Consumer<String> onChange = id -> {
            Long startNanos = registrationStartNanos.get(id);
            if (startNanos != null && notifiedIds.add(id)) {
                delaysMicros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNanos));
            }
        };
        while (true) {
            try {
                instance.watch(service, onChange);
            } catch (IOException e) {
                // A watch that cannot be opened is handled like one that has broken.
            }
            failedCalls.incrementAndGet();
            sleepTtlFraction(0.02, 0.2);
        }
    }

    private <T> T retryUntilSuccess(Attempt<T> attempt) throws InterruptedException {
        while (true) {
            try {
                return attempt.call();
            } catch (IOException e) {
                failedCalls.incrementAndGet();
                sleepTtlFraction(0.02, 0.08);
            }
        }
    }

    /** Sleeps for a random fraction of the TTL between the two bounds. */
    private void sleepTtlFraction(double from, double to) throws InterruptedException {
        Thread.sleep(Duration.ofNanos(
                (long) (ttl.toNanos() * ThreadLocalRandom.current().nextDouble(from, to))));
    }

    private void runInBackground(Task task) {
        try {
            threads.execute(() -> {
                try {
                    task.runInBackground();
                } catch (InterruptedException e) {
                    // The fleet is being closed.
                }
            });
        } catch (RejectedExecutionException e) {
            // The fleet is being closed.
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
        timer.shutdownNow();
        // Closes the instances in parallel, because closing a ZooKeeper session waits for the server.
        try (ExecutorService closeExecutor = Executors.newVirtualThreadPerTaskExecutor()) {
            instances.forEach(instance -> closeExecutor.execute(instance::close));
        }
    }
}
