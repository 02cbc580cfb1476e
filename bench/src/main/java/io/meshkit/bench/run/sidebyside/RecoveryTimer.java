package io.meshkit.bench.run.sidebyside;

import io.meshkit.bench.systems.BenchmarkWorkload;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.bench.systems.Driver;
import io.meshkit.bench.systems.Stamps;
import io.meshkit.bench.systems.SystemUnderTest;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long a benchmarked system takes to accept writes again after its leader is killed, or after all of its
 * nodes are restarted. It also has methods that wait until a system or a node is ready.
 */
final class RecoveryTimer {
    private static final String DEFAULT_TRANSPORT = "";

    static final int TIMEOUT_SECONDS = 120;

    private final Dataset dataset;
    /** Generates unique values for the probe writes. */
    private final Stamps stamps = new Stamps();

    RecoveryTimer(Dataset dataset) {
        this.dataset = dataset;
    }

    /** Returns the recovery time in milliseconds, or NaN if it exceeds {@link #TIMEOUT_SECONDS} seconds. */
    double measure(BenchmarkWorkload workload, SystemUnderTest system) throws IOException, InterruptedException {
        return switch (workload) {
            case FAILOVER -> timeFailover(system);
            case START -> timeRestart(system);
            default -> throw new IllegalArgumentException(workload + " is not timed");
        };
    }

    private double timeFailover(SystemUnderTest system) throws IOException, InterruptedException {
        String leader;
        long nanos;
        try (Driver driver = system.openDriver(dataset, DEFAULT_TRANSPORT, system.nodeNames())) {
            leader = findLeader(driver);
            long killNanos = System.nanoTime();
            system.kill(leader);
            nanos = AvailabilityProbe.nanosUntilPut(driver, stamps, killNanos, TIMEOUT_SECONDS);
        }
        system.start();
        awaitMember(system, leader);
        return toMillisOrNaN(nanos);
    }

    String findLeader(SystemUnderTest system) throws IOException, InterruptedException {
        try (Driver driver = system.openDriver(
                dataset,
                "",
                system.runningMembers().stream()
                        .map(SystemUnderTest.Member::name)
                        .toList())) {
            return findLeader(driver);
        }
    }

    /** Returns the leader's name. Writes first, to wait for the end of any election. */
    String findLeader(Driver driver) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        String leader = "";
        while (leader.isEmpty()) {
            requireServing(AvailabilityProbe.nanosUntilPut(driver, stamps, System.nanoTime(), TIMEOUT_SECONDS));
            leader = driver.queryLeader();
            if (leader.isEmpty() && System.nanoTime() > deadlineNanos) {
                throw new IOException(
                        "writes are acknowledged, but after " + TIMEOUT_SECONDS + " s the leader is still unknown");
            }
        }
        return leader;
    }

    private double timeRestart(SystemUnderTest system) throws IOException, InterruptedException {
        system.stop();
        long startNanos = System.nanoTime();
        system.start();
        long nanos;
        try (Driver driver = system.openDriver(dataset, DEFAULT_TRANSPORT, system.nodeNames())) {
            nanos = AvailabilityProbe.nanosUntilPut(driver, stamps, startNanos, TIMEOUT_SECONDS);
        }
        for (String node : system.nodeNames()) {
            awaitMember(system, node);
        }
        return toMillisOrNaN(nanos);
    }

    /** Waits until the node serves a local read. */
    void awaitMember(SystemUnderTest system, String node) throws IOException, InterruptedException {
        try (Driver driver = system.openDriver(dataset, DEFAULT_TRANSPORT, List.of(node))) {
            awaitLocalRead(driver, node);
        }
    }

    static void awaitLocalRead(Driver driver, String node) throws IOException, InterruptedException {
        if (AvailabilityProbe.nanosUntilLocalRead(driver, System.nanoTime(), TIMEOUT_SECONDS) < 0) {
            throw new IOException(node + " did not respond within " + TIMEOUT_SECONDS + " s");
        }
    }

    /** Waits until the system acknowledges a write. */
    void awaitServing(SystemUnderTest system) throws IOException, InterruptedException {
        try (Driver driver = system.openDriver(dataset, DEFAULT_TRANSPORT, system.nodeNames())) {
            requireServing(AvailabilityProbe.nanosUntilPut(driver, stamps, System.nanoTime(), TIMEOUT_SECONDS));
        }
    }

    /** Throws if the probe timed out, which {@link AvailabilityProbe} reports as a negative duration. */
    private static void requireServing(long nanos) throws IOException {
        if (nanos < 0) {
            throw new IOException("no write was acknowledged within " + TIMEOUT_SECONDS + " s");
        }
    }

    private static double toMillisOrNaN(long nanos) {
        return nanos < 0 ? Double.NaN : nanos / 1e6;
    }
}
