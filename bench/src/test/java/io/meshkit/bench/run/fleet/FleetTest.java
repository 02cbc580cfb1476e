package io.meshkit.bench.run.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.bench.systems.FleetInstance;
import io.meshkit.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FleetTest {

    private static final Duration TTL = Duration.ofMillis(50);
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** A registry in memory, whose faults the tests set. */
    private static final class Registry {
        final Map<String, List<Consumer<String>>> watchers = new ConcurrentHashMap<>();
        final Set<String> alive = ConcurrentHashMap.newKeySet();
        final AtomicInteger refusals = new AtomicInteger();
        final AtomicInteger closed = new AtomicInteger();
        volatile boolean answersKeepAlives = true;

        List<FleetInstance> instances(int count) {
            return Stream.<FleetInstance>generate(Client::new).limit(count).toList();
        }

        int watches() {
            return watchers.values().stream().mapToInt(List::size).sum();
        }

        final class Client implements FleetInstance {
            @Override
            public Lease register(String service, String id) throws IOException {
                if (refusals.getAndDecrement() > 0) {
                    throw new IOException("overloaded");
                }
                alive.add(id);
                for (Consumer<String> watcher : watchers.getOrDefault(service, List.of())) {
                    // The second change of an endpoint must not count.
                    watcher.accept(id);
                    watcher.accept(id);
                }
                return () -> {
                    if (!answersKeepAlives) {
                        throw new IOException("no leader");
                    }
                    return alive.contains(id);
                };
            }

            @Override
            public void watch(String service, Consumer<String> onChange) throws InterruptedException {
                watchers.computeIfAbsent(service, any -> new CopyOnWriteArrayList<>())
                        .add(onChange);
                new CountDownLatch(1).await();
            }

            @Override
            public void close() {
                closed.incrementAndGet();
            }
        }
    }

    private final Registry registry = new Registry();

    @Test
    void start_repeatsRefusedRegistrations_andCountsThem() throws Exception {
        registry.refusals.set(7);
        try (Fleet fleet = new Fleet(registry.instances(45), TTL)) {
            assertThat(fleet.start(LIMIT)).isZero();

            assertThat(registry.alive).hasSize(45);
            assertThat(fleet.takeCounts().failedCalls()).isEqualTo(7);
            assertThat(fleet.takeCounts().failedCalls()).isZero();
        }
        assertThat(registry.closed).hasValue(45);
    }

    @Test
    void start_thatDoesNotFinish_reportsWhoIsMissing() throws Exception {
        registry.refusals.set(Integer.MAX_VALUE);
        try (Fleet fleet = new Fleet(registry.instances(5), TTL)) {
            assertThat(fleet.start(TTL)).isEqualTo(5);
        }
    }

    @Test
    void additionalEndpoint_isCountedOnceForEachWatcherOfItsService() throws Exception {
        try (Fleet fleet = new Fleet(registry.instances(46), TTL)) {
            assertThat(fleet.start(LIMIT)).isZero();
            Await.until(() -> registry.watches() == 46);

            fleet.addEndpoint();
            fleet.addEndpoint();
            Await.until(() -> registry.alive.size() == 48);
            fleet.close();

            Fleet.Counts counts = fleet.takeCounts();
            // The three services have 15, 16 and 15 watchers.
            assertThat(counts.expectedNotifications()).isEqualTo(31);
            assertThat(counts.delaysMicros().getTotalCount()).isEqualTo(31);
        }
    }

    @Test
    void keepAlive_thatIsNeverAnswered_isCountedAsLate() throws Exception {
        registry.answersKeepAlives = false;
        try (Fleet fleet = new Fleet(registry.instances(5), TTL)) {
            assertThat(fleet.start(LIMIT)).isZero();

            AtomicLong late = new AtomicLong();
            Await.until(() -> late.addAndGet(fleet.takeCounts().lateKeepAlives()) >= 5);
            assertThat(late).hasValue(5);
        }
    }

    @Test
    void expiredLease_isCountedAsLost() throws Exception {
        try (Fleet fleet = new Fleet(registry.instances(5), TTL)) {
            assertThat(fleet.start(LIMIT)).isZero();

            registry.alive.remove("instance-3");

            AtomicLong lost = new AtomicLong();
            Await.until(() -> lost.addAndGet(fleet.takeCounts().lostLeases()) > 0);
            assertThat(lost).hasValue(1);
        }
    }
}
