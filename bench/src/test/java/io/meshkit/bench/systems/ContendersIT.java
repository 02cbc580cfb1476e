package io.meshkit.bench.systems;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.process.FreePorts;
import io.meshkit.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The other systems as real processes. That of the registry itself is run by the smoke checks. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("nightly")
class ContendersIT {
    /** The tests of other modules, which may run at the same time, use other ranges. */
    private static final int FIRST_PORT = 7_000;

    private static final int PORTS = 10;
    private static final int WITHIN_S = 60;
    private static final Dataset DATASET = Dataset.of("bench", 10, 1024);

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(names = {"ETCD", "ETCD_TLS", "ZOOKEEPER"})
    void everyWork_onRealProcesses(SystemKind which) throws Exception {
        try (SystemUnderTest system = make(which)) {
            system.start();
            assertThat(system.runningMembers()).hasSize(3);
            try (Driver all = system.openDriver(DATASET, "", system.nodeNames())) {
                untilDone(() -> all.put(1, 1));
                assertThat(system.nodeNames()).contains(all.leader());
                BlockingQueue<Integer> reported = new LinkedBlockingQueue<>();
                try (AutoCloseable watch = all.watch(reported::add).get(WITHIN_S, TimeUnit.SECONDS)) {
                    all.put(1, 2).get(WITHIN_S, TimeUnit.SECONDS);
                    all.put(2, 3).get(WITHIN_S, TimeUnit.SECONDS);
                    assertThat(reported.poll(WITHIN_S, TimeUnit.SECONDS)).isEqualTo(1);
                    assertThat(reported.poll(WITHIN_S, TimeUnit.SECONDS)).isEqualTo(2);
                }
                all.readLinearizable(2).get(WITHIN_S, TimeUnit.SECONDS);
                if (all.supportsList()) {
                    all.list().get(WITHIN_S, TimeUnit.SECONDS);
                }
                if (all instanceof LeaseDriver leases) {
                    LeaseDriver.Lease lease =
                            leases.grantLease(Duration.ofMinutes(1)).get(WITHIN_S, TimeUnit.SECONDS);
                    lease.keepAlive().get().get(WITHIN_S, TimeUnit.SECONDS);
                    lease.revoke().get().get(WITHIN_S, TimeUnit.SECONDS);
                }
                String leader = all.leader();
                system.kill(leader);
                assertThat(system.runningMembers())
                        .extracting(SystemUnderTest.Member::name)
                        .hasSize(2)
                        .doesNotContain(leader);
                untilDone(() -> all.put(2, 4));
                system.start();
                try (Driver one = system.openDriver(DATASET, "", List.of(leader))) {
                    untilDone(() -> one.readLocal(2));
                }
            }
            system.stop();
            assertThat(system.runningMembers()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ETCD", "ETCD_TLS", "ZOOKEEPER", "CONSUL"})
    void instance_isSeenByAWatcher_andKeepsItsLeaseWithoutTheLeader(SystemKind which) throws Exception {
        try (SystemUnderTest system = make(which)) {
            system.start();
            try (Driver driver = system.openDriver(DATASET, "", system.nodeNames());
                    FleetInstance provider = system.instanceFactory().apply(0);
                    FleetInstance consumer = system.instanceFactory().apply(1)) {
                untilDone(() -> driver.put(1, 1));
                Set<String> changed = ConcurrentHashMap.newKeySet();
                Thread watch = Thread.ofVirtual().start(new FutureTask<>(() -> {
                    consumer.watch("orders", changed::add);
                    return null;
                }));
                // The watch does not say when it is open.
                AtomicInteger number = new AtomicInteger();
                Await.every(100).ignoreExceptionsInstanceOf(IOException.class).until(() -> {
                    var unused = provider.register("orders", "o-" + number.incrementAndGet());
                    return !changed.isEmpty();
                });
                watch.interrupt();
                assertThat(changed).allMatch(id -> id.matches("o-[0-9]+"));

                FleetInstance.Lease lease = provider.register("orders", "kept");
                system.kill(driver.leader());

                assertThat(Await.every(100)
                                .ignoreExceptionsInstanceOf(IOException.class)
                                .until(lease::keepAlive, any -> true))
                        .isTrue();
            }
        }
    }

    /** Skips with the reason where it is not installed. */
    private SystemUnderTest make(SystemKind which) throws Exception {
        try {
            return which.setUp(directory, FreePorts.reserveBlock(PORTS, FIRST_PORT));
        } catch (SystemKind.NotInstalledException e) {
            return Assumptions.abort(e.getMessage() + ": " + e.installCommand());
        }
    }

    private interface Attempt {
        CompletableFuture<Integer> start();
    }

    private static void untilDone(Attempt attempt) throws InterruptedException {
        Await.every(20)
                .ignoreExceptionsMatching(e -> e instanceof ExecutionException || e instanceof TimeoutException)
                .untilAsserted(() -> attempt.start().get(1, TimeUnit.SECONDS));
    }
}
