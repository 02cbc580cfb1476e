package io.meshkit.bench.run.fleet;

import io.meshkit.bench.run.quorum.CpuMeter;
import io.meshkit.bench.run.quorum.LocalNodes;
import io.meshkit.bench.systems.FleetInstance;
import io.meshkit.bench.systems.SystemUnderTest;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Runs the fleet workload against one running system: many simulated application instances register, keep leases alive
 * and watch each other. It measures four phases: start, settling, steady (with occasional new registrations) and the
 * loss of the leader. The killed leader is not restarted.
 */
public final class FleetRun {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration WARM_UP_TIMEOUT = Duration.ofMinutes(1);
    private static final int WARM_UP_INSTANCES_MAX = 3_000;
    private static final Duration REGISTRATION_INTERVAL = Duration.ofMillis(200);

    /** Lets the watchers receive the last registration before the phase ends. */
    private static final Duration NOTIFICATION_GRACE_PERIOD = Duration.ofSeconds(2);

    /**
     * The size of a run.
     *
     * @param instances the number of simulated instances, at least 1
     * @param window the duration of the steady phase, and of the phase after the leader's loss
     */
    public record Size(int instances, Duration window) {}

    /** Finds the current leader. */
    public interface LeaderFinder {
        String find() throws IOException, InterruptedException;
    }

    /** Receives each phase when it has ended. */
    public interface PhaseListener {
        void add(FleetPhase phase) throws IOException;
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final String name;
    private final SystemUnderTest system;
    private final LocalNodes nodes;
    private final LeaderFinder leaderFinder;
    private final Size size;
    private final PhaseListener phaseListener;
    private long unregisteredCount;

    public FleetRun(
            String name,
            SystemUnderTest system,
            LocalNodes nodes,
            LeaderFinder leaderFinder,
            Size size,
            PhaseListener phaseListener) {
        this.name = name;
        this.system = system;
        this.nodes = nodes;
        this.leaderFinder = leaderFinder;
        this.size = size;
        this.phaseListener = phaseListener;
    }

    /** Runs the phases. Stops after the first if some instances have not registered within the start timeout. */
    public void run() throws IOException, InterruptedException {
        try (Fleet fleet = createFleet(system, size.instances())) {
            measure("start", fleet, () -> unregisteredCount = fleet.start(START_TIMEOUT));
            if (unregisteredCount > 0) {
                return;
            }
            // Waits for the last watches to open, and for keep-alives that the burst of registrations delayed.
            measure("settling", fleet, () -> Thread.sleep(FleetInstance.TTL));
            String leader = measure("steady", fleet, () -> addEndpointsPeriodically(fleet));
            measure("leader-loss", fleet, () -> {
                system.kill(leader);
                Thread.sleep(size.window());
            });
        }
    }

    /** Starts a fleet without measuring it, so that the JIT compiles the system's client code in this JVM. */
    public static void warmUp(SystemUnderTest system, Size size) throws IOException, InterruptedException {
        try (Fleet fleet = createFleet(system, Math.min(size.instances(), WARM_UP_INSTANCES_MAX))) {
            fleet.start(WARM_UP_TIMEOUT);
        }
    }

    private static Fleet createFleet(SystemUnderTest system, int instances) throws IOException {
        return new Fleet(
                IntStream.range(0, instances).mapToObj(system.instanceFactory()).toList(), FleetInstance.TTL);
    }

    private void addEndpointsPeriodically(Fleet fleet) throws InterruptedException {
        long startNanos = System.nanoTime();
        long count = size.window().dividedBy(REGISTRATION_INTERVAL);
        for (long i = 0; i < count; i++) {
            TimeUnit.NANOSECONDS.sleep(startNanos + i * REGISTRATION_INTERVAL.toNanos() - System.nanoTime());
            fleet.addEndpoint();
        }
        Thread.sleep(NOTIFICATION_GRACE_PERIOD);
    }

    /** Runs and reports one phase, and returns the leader at its end. */
    private String measure(String phase, Fleet fleet, Step step) throws IOException, InterruptedException {
        CpuMeter meter = new CpuMeter(nodes);
        long startNanos = System.nanoTime();
        step.run();
        double nanos = (double) (System.nanoTime() - startNanos);
        CpuMeter.CpuTime cpuTime = meter.read();
        long rssBytes = Collections.max(nodes.rssBytes());
        Fleet.Counts counts = fleet.takeCounts();
        String leader = unregisteredCount > 0 ? "" : leaderFinder.find();
        phaseListener.add(new FleetPhase(
                name,
                size.instances(),
                phase,
                nanos / 1e9,
                unregisteredCount,
                cpuTime.allNodesNanos() / nanos,
                cpuTime.clientNanos() / nanos,
                rssBytes,
                counts.failedCalls(),
                counts.lateKeepAlives(),
                counts.lostLeases(),
                counts.delaysMicros().getTotalCount(),
                counts.expectedNotifications(),
                percentileMs(counts.delaysMicros(), 50),
                percentileMs(counts.delaysMicros(), 99),
                leader));
        return leader;
    }

    private static @Nullable Double percentileMs(Histogram micros, double percentile) {
        return micros.getTotalCount() == 0 ? null : micros.getValueAtPercentile(percentile) / 1e3;
    }
}
