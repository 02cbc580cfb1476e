package io.meshkit.jepsen.run;

import com.google.gson.JsonPrimitive;
import io.meshkit.api.RegistryException;
import io.meshkit.client.TransportMode;
import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.checker.suite.Checkers;
import io.meshkit.jepsen.cluster.Distribution;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.net.Network;
import io.meshkit.jepsen.region.FailoverOperator;
import io.meshkit.jepsen.region.RegionFaults;
import io.meshkit.jepsen.region.RegionPair;
import io.meshkit.jepsen.region.RegionWriters;
import io.meshkit.jepsen.region.TestRegion;
import io.meshkit.jepsen.report.Fault;
import io.meshkit.jepsen.report.Report;
import io.meshkit.jepsen.report.RunResult;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Runs the multi-region fault test (the {@code mirror} workload) in private Linux namespaces. It starts two clusters,
 * one of which replicates from the other, and writes to them while repeating the selected failover scenarios until the
 * time limit. It then checks the history, which is the recorded log of all operations and faults.
 */
final class MirrorRun {
    static final String WORKLOAD = "mirror";

    /**
     * The warm-up sends this many seconds' worth of writes. It counts writes because a cold JVM cannot reach the rate.
     */
    private static final int WARM_UP_SECONDS = 12;

    private final RunOptions options;
    private final PrintStream out;
    private final List<Judgement> judgements = new ArrayList<>();
    private final List<Fault> faults = new ArrayList<>();

    MirrorRun(RunOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException if they are not supported with two regions
     */
    static void validateOptions(RunOptions options) {
        if (options.workloads().size() > 1
                || options.applicationRate() > 0
                || !options.initialVersion().equals(Distribution.current())) {
            throw new IllegalArgumentException(
                    "--workload mirror runs alone: omit other workloads, --applications and --former");
        }
        for (String name : options.nemeses()) {
            if (!RegionFaults.NAMES.contains(name)) {
                throw new IllegalArgumentException("--nemesis: mirror has no fault '" + name + "'; expected one of "
                        + String.join(", ", RegionFaults.NAMES));
            }
        }
    }

    /**
     * Runs the test and checks its history.
     *
     * @throws IOException if it could not be completed; all its processes have been stopped by then
     */
    RunResult run(FaultSelection faultSelection) throws IOException, InterruptedException {
        Path historyFile = Files.createDirectories(options.outputDirectory()).resolve(Report.HISTORY);
        try (Network network = Network.create(RegionPair.hosts(options.nodes()));
                RegionPair regions = new RegionPair(options.clusterDirectory(), network)) {
            try (HistoryWriter historyWriter = HistoryWriter.open(historyFile)) {
                out.println("starting two regions of " + options.nodes() + " nodes");
                regions.start();
                FailoverOperator operator = new FailoverOperator(regions, historyWriter);
                List<TransportMode> modes = options.transports().modes();
                TransportMode transport = modes.size() > 1 ? TransportMode.AUTO : modes.getFirst();
                try (RegionWriters writers = new RegionWriters(
                        regions,
                        historyWriter,
                        options.rate(),
                        options.threads(),
                        transport,
                        new Random(options.seed()))) {
                    injectFaults(operator, network, writers, historyWriter);
                }
                for (TestRegion region : regions.all()) {
                    Recovery.recoverAndCheck(region.cluster(), network)
                            .forEach(judgement -> judgements.add(judgement.forWorkload(region.name())));
                }
                // Save the final data and audit logs of both regions in the history.
                operator.finish();
            } catch (RegistryException e) {
                throw new IOException(e.getMessage(), e);
            } finally {
                for (TestRegion region : regions.all()) {
                    NodeLogCollector.copyLogs(region.cluster(), options.outputDirectory(), region.name());
                }
            }
        }
        out.println("judging");
        History history = History.read(historyFile);
        judgements.addAll(Checkers.check(WORKLOAD, history));
        return new RunResult(
                faultSelection.describe(options, new LinkedHashMap<>()), history, judgements, faults, List.of());
    }

    private void injectFaults(FailoverOperator operator, Network network, RegionWriters writers, HistoryWriter history)
            throws IOException, InterruptedException {
        writers.awaitWrites((long) (options.rate() * WARM_UP_SECONDS));
        long startNanos = System.nanoTime();
        long writesBefore = writers.acknowledgedWrites();
        Thread.sleep(options.quietMs());
        judgements.add(RunChecks.checkRate(
                writers.acknowledgedWrites() - writesBefore, secondsSince(startNanos), options.rate()));
        RegionFaults scenarios = new RegionFaults(operator, network, writers, options.faultMs());
        List<String> faultNames = new ArrayList<>(options.nemeses());
        Random random = new Random(options.seed());
        do {
            Collections.shuffle(faultNames, random);
            for (String name : faultNames) {
                for (RegionFaults.Case variant : scenarios.cases(name)) {
                    history.append("nemesis", EventType.INFO, "start-" + name, null, null);
                    Fault fault = variant.perform();
                    history.append("nemesis", EventType.INFO, "stop-" + name, null, new JsonPrimitive(fault.target()));
                    out.printf(
                            Locale.ROOT,
                            "%6.1f s  %s, %s: %s%n",
                            secondsSince(startNanos),
                            name,
                            fault.target(),
                            FaultRunner.describeEvidence(fault));
                    faults.add(fault);
                    pauseAndSample(operator);
                }
            }
            if (faultNames.isEmpty()) {
                pauseAndSample(operator);
            }
        } while (secondsSince(startNanos) < options.timeLimitSeconds());
    }

    private void pauseAndSample(FailoverOperator operator) throws IOException, InterruptedException {
        Thread.sleep(options.quietMs());
        // Save the follower region's data in the history, for comparison with the primary's.
        operator.sampleFollower();
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
