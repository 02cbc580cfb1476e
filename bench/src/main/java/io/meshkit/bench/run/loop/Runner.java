package io.meshkit.bench.run.loop;

import io.meshkit.bench.run.quorum.BenchProgress;
import io.meshkit.bench.run.quorum.CompilerMeter;
import io.meshkit.bench.systems.AsyncOperation;
import io.meshkit.bench.systems.BenchmarkWorkload;
import io.meshkit.bench.systems.Driver;
import io.meshkit.bench.systems.LeaseDriver;
import io.meshkit.bench.systems.Stamps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs the throughput workloads of a benchmark plan against one or more targets (a system under test with its client).
 * Each round measures every cell (one workload at one load) on every target. This class also
 * writes the keys that the workloads use, and can delete them afterwards.
 */
public final class Runner {
    /** The error code of a measurement in which the pinned node may have changed its role. */
    static final String LEADER_CHANGED = "LEADER_CHANGED";

    private static final int DELETES_IN_FLIGHT = 64;

    private final BenchmarkPlan plan;
    private final List<BenchmarkTarget> targets;
    private final BenchProgress progress;
    /** Generates unique numbers for the values, so that every put changes its key's value. */
    private final Stamps stamps = new Stamps();

    public Runner(BenchmarkPlan plan, List<BenchmarkTarget> targets, BenchProgress progress) {
        this.plan = plan;
        this.targets = List.copyOf(targets);
        this.progress = progress;
    }

    /** Writes the keys to each system. */
    public void loadKeys() throws InterruptedException {
        for (BenchmarkTarget target : targets) {
            if (target.writesKeys()) {
                progress.print("%s: writing %,d keys", target.name(), plan.keys());
                KeyLoader.writeKeys(target.driver(), 0, plan.keys(), stamps, progress.counter(plan.keys()));
            }
        }
    }

    /**
     * Runs all rounds, and rewrites the file after each measurement. A cell is measured on all systems before the next
     * cell, so that noise on the machine affects them equally. Warm-up rounds are recorded separately.
     */
    public void run(Results results, Path file) throws IOException, InterruptedException {
        List<BenchmarkPlan.Cell> cells = plan.cells();
        if (plan.warmupTimeMax().isPositive() && !cells.isEmpty()) {
            warmUpUntilSettled(results, file);
        }
        int totalRounds = plan.warmupRounds() + plan.rounds();
        int totalMeasurements = totalRounds * cells.size() * targets.size();
        int measurementNumber = 0;
        for (int overallRound = 1; overallRound <= totalRounds; overallRound++) {
            boolean isMeasuredRound = overallRound > plan.warmupRounds();
            int round = isMeasuredRound ? overallRound - plan.warmupRounds() : overallRound;
            for (BenchmarkPlan.Cell cell : cells) {
                for (BenchmarkTarget target : targets) {
                    measurementNumber++;
                    Sample sample = measure(target, cell, round);
                    if (sample == null) {
                        progress.print(
                                "%3d/%d %s does not support %s",
                                measurementNumber,
                                totalMeasurements,
                                target.name(),
                                cell.workload().label());
                        continue;
                    }
                    if (isMeasuredRound) {
                        results.add(sample);
                    } else {
                        results.addWarmup(sample);
                    }
                    Files.writeString(file, results.toJson());
                    printProgress(
                            String.format(
                                    Locale.ROOT,
                                    "%3d/%d %s",
                                    measurementNumber,
                                    totalMeasurements,
                                    isMeasuredRound ? "round" : "warm-up round"),
                            sample);
                }
            }
        }
    }

    /** Every system has its cold round first. Then each is warmed up alone, so that no other system gives it idle time. */
    private void warmUpUntilSettled(Results results, Path file) throws IOException, InterruptedException {
        for (BenchmarkTarget target : targets) {
            runWarmupRound(target, results, file);
        }
        for (BenchmarkTarget target : targets) {
            WarmUp warmUp;
            do {
                warmUp = runWarmupRound(target, results, file);
            } while (!warmUp.isSettled() && warmUp.elapsed().compareTo(plan.warmupTimeMax()) < 0);
            progress.print("%s %s", target.name(), warmUp.describe());
        }
    }

    private WarmUp runWarmupRound(BenchmarkTarget target, Results results, Path file)
            throws IOException, InterruptedException {
        WarmUp warmUp = results.warmUps().computeIfAbsent(target.name(), name -> new WarmUp());
        long startNanos = System.nanoTime();
        CompilerMeter compilers = new CompilerMeter(target.nodes());
        List<Sample> samples = new ArrayList<>();
        for (BenchmarkPlan.Cell cell : plan.cells()) {
            Sample sample = measure(target, cell, warmUp.rounds() + 1);
            if (sample != null) {
                samples.add(sample);
                results.addWarmup(sample);
                printProgress("warm-up round", sample);
            }
        }
        double busyCompilers = compilers.busyThreads();
        warmUp.addRound(samples, busyCompilers, Duration.ofNanos(System.nanoTime() - startNanos));
        progress.print("%s: %.2f compiler threads were busy", target.name(), busyCompilers);
        Files.writeString(file, results.toJson());
        return warmUp;
    }

    /** Deletes the keys, ignoring any that are already missing. */
    public void deleteKeys() throws InterruptedException {
        for (BenchmarkTarget target : targets) {
            if (target.writesKeys()) {
                progress.print("%s: deleting %,d keys", target.name(), plan.keys());
                BulkOperations.forEach(
                        plan.keys(),
                        DELETES_IN_FLIGHT,
                        target.driver()::delete,
                        target.driver()::isMissing,
                        progress.counter(plan.keys()));
            }
        }
    }

    /** Warms up and measures one cell. Returns null if the system does not support the workload. */
    public @Nullable Sample measure(BenchmarkTarget target, BenchmarkPlan.Cell cell, int round)
            throws IOException, InterruptedException {
        Route route = route(target);
        if (cell.workload() == BenchmarkWorkload.WATCH) {
            try (WatchLoop loop = new WatchLoop(route.client(), stamps)) {
                loop.start(plan.watchers(), route.watchedWriter(), cell);
                return measure(target, route, cell, round, loop);
            }
        }
        if (cell.workload() == BenchmarkWorkload.KEEP_ALIVE) {
            if (!(route.client() instanceof LeaseDriver leaseDriver)) {
                return null;
            }
            try (KeepAlives keepAlives = new KeepAlives()) {
                keepAlives.grantLeases(leaseDriver);
                return measure(target, route, cell, round, startLoop(cell, keepAlives));
            }
        }
        AsyncOperation operation = route.client().operationFor(cell.workload(), stamps);
        return operation == null ? null : measure(target, route, cell, round, startLoop(cell, operation));
    }

    /**
     * The clients of one measurement.
     *
     * @param watchedWriter sends the puts of the watch workload
     * @param leader the leader for which the clients were chosen, or null if they are not pinned
     */
    private record Route(
            Driver client, Driver watchedWriter, @Nullable String leader) {}

    private static Route route(BenchmarkTarget target) throws IOException, InterruptedException {
        BenchmarkTarget.Pinning pinning = target.pinning();
        if (pinning == null) {
            return new Route(target.driver(), target.driver(), null);
        }
        String leader = pinning.findLeader();
        return new Route(pinning.clientOf(pinning.chooseNode(leader)), pinning.clientOf(leader), leader);
    }

    private static MeasurementWindow.Loop startLoop(BenchmarkPlan.Cell cell, AsyncOperation operation) {
        if (cell.isOpenLoop()) {
            SteadyLoop loop = new SteadyLoop(cell.arrivalsPerSecond());
            loop.start(operation);
            return loop;
        }
        ClosedLoop loop = new ClosedLoop(operation);
        loop.start(cell.outstanding());
        return loop;
    }

    private Sample measure(
            BenchmarkTarget target, Route route, BenchmarkPlan.Cell cell, int round, MeasurementWindow.Loop loop)
            throws IOException, InterruptedException {
        Thread.sleep(plan.warmup().toMillis());
        String leader = Objects.requireNonNullElseGet(route.leader(), target.driver()::leader);
        MeasurementWindow window = MeasurementWindow.measure(loop, target.nodes(), plan.duration());
        BenchmarkTarget.Pinning pinning = target.pinning();
        boolean leaderChanged = pinning != null && !pinning.findLeader().equals(leader);
        return new Sample(
                target.name(),
                cell,
                round,
                leader,
                leaderChanged ? window.stats().withError(LEADER_CHANGED) : window.stats(),
                target.nodes().names(),
                window.cpuTime().nodeNanos(),
                window.cpuTime().clientNanos(),
                window.cpuTime().othersNanos(),
                target.nodes().rssBytes(),
                window.kernelCounts());
    }

    private void printProgress(String round, Sample sample) {
        OperationStats stats = sample.stats();
        progress.print(
                "%s %d %s %s %s: %,.0f/s, p50 %.2f ms, p99 %.2f ms, errors: %s",
                round,
                sample.round(),
                sample.system(),
                sample.cell().workload().label(),
                sample.cell().load(),
                stats.perSecond(),
                stats.percentileMs(50),
                stats.percentileMs(99),
                OperationStats.formatErrors(stats.errors()));
    }
}
