package io.meshkit.jepsen.run;

import com.google.gson.JsonObject;
import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.checker.suite.Checkers;
import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.fleet.WorkerFleet;
import io.meshkit.jepsen.generator.RatePacer;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.jepsen.nemesis.FaultContext;
import io.meshkit.jepsen.nemesis.FaultSchedule;
import io.meshkit.jepsen.nemesis.Nemesis;
import io.meshkit.jepsen.net.Network;
import io.meshkit.jepsen.report.Fault;
import io.meshkit.jepsen.report.LeaderChange;
import io.meshkit.jepsen.report.Report;
import io.meshkit.jepsen.report.RunResult;
import io.meshkit.jepsen.report.TestInfo;
import io.meshkit.jepsen.workload.Workload;
import io.meshkit.jepsen.workload.WorkloadParameters;
import io.meshkit.jepsen.workload.Workloads;
import io.meshkit.v1.GetQuorumStatusResponse;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Runs one Jepsen-style fault test against a single cluster, inside a sandbox of private Linux namespaces. It starts
 * the nodes, warms them up, and runs the workloads without faults until they reach their rate (the lead-in). It then
 * injects the scheduled faults under load, waits for recovery, reads the final state, and checks the recorded history
 * of operations.
 */
final class Run {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(240);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);
    /** Overdue operations may still start for a grace period after the time limit: the limit divided by this number. */
    private static final int GRACE_PERIOD_DIVISOR = 3;

    /** The config documents that each get a watch of their own, in addition to the watches on all documents. */
    private static final List<String> INDIVIDUALLY_WATCHED_KEYS = List.of("jepsen.w0", "jepsen.w1");

    private final RunOptions options;
    /** The fault injectors that this machine supports, by name. */
    private final Map<String, Nemesis> nemeses;

    private final FaultSelection faultSelection;
    private final PrintStream out;
    private final List<Judgement> judgements = new ArrayList<>();
    private final SequencedMap<String, String> recordedSettings = new LinkedHashMap<>();

    Run(RunOptions options, FaultSelection faultSelection, PrintStream out) {
        this.options = options;
        this.nemeses = faultSelection.supported();
        this.faultSelection = faultSelection;
        this.out = out;
    }

    /**
     * Runs the test and checks its history.
     *
     * @throws IOException if it could not be completed; all its processes have been stopped by then
     */
    RunResult run() throws IOException, InterruptedException {
        Random seeds = new Random(options.seed());
        Random faultRandom = new Random(seeds.nextLong());
        // With explicit durations, the faults run in the given order; otherwise the seed determines the schedule.
        FaultSchedule schedule = !options.faultDurationsMs().isEmpty()
                ? FaultSchedule.inOrder(options.nemeses(), options.faultDurationsMs(), options.quietMs())
                        .filter(nemeses.keySet())
                : FaultSchedule.createRandom(
                        List.copyOf(nemeses.keySet()),
                        TimeUnit.SECONDS.toMillis(options.timeLimitSeconds()),
                        options.quietMs(),
                        options.faultMs(),
                        faultRandom);
        Workload workload = Workloads.create(
                options.workloads(),
                new WorkloadParameters(
                        options.threads(),
                        options.nodes(),
                        (long) (options.rate() * options.timeLimitSeconds() * loadExtensionFactor(schedule)),
                        new Random(seeds.nextLong())));
        Files.createDirectories(options.outputDirectory());
        Path historyFile = options.outputDirectory().resolve(Report.HISTORY);
        List<Fault> faults;
        List<LeaderChange> leaders;
        History history;
        try (Network network = Network.create(Cluster.nodeIds(options.nodes()));
                Cluster cluster = Cluster.create(options.clusterDirectory(), network, options.initialVersion());
                WorkerFleet fleet = createFleet(workload, network);
                Applications applications = new Applications(options.logDirectory(), options.applicationRate())) {
            cluster.addNodeInitializer(node -> node.addSettings(workload.settings()));
            FaultContext faultContext = new FaultContext(cluster, network, faultRandom, fleet);
            start(cluster, faultContext);
            try (HistoryWriter historyWriter = HistoryWriter.open(historyFile);
                    LoadRunner load = new LoadRunner(
                            workload,
                            historyWriter,
                            cluster::context,
                            cluster::ids,
                            options.threads(),
                            options.transports());
                    RecordedWatches watchers = new RecordedWatches(historyWriter, workload.recordMapping());
                    BusyApplications busyApplications = new BusyApplications();
                    LeaderMonitor leaderMonitor = new LeaderMonitor(cluster)) {
                WorkerLifecycle workers = new WorkerLifecycle(fleet, workload.ownedShards(), historyWriter);
                workload.setUp(load.client(0));
                recordWarmUp(NodeWarmUp.run(load, options.threads(), options.warmUpSeconds(), out));
                if (workload.needsWatches()) {
                    watchers.start(load.nodeClients(), options.nodes(), INDIVIDUALLY_WATCHED_KEYS);
                }
                workers.start();
                // Start test applications that call the registry through the SDK. Their finish() checks that no call
                // failed.
                applications.start(options.clusterDirectory(), options.initialVersion());
                if (options.workloads().contains(Workloads.CLIENT)) {
                    busyApplications.start(cluster, historyWriter);
                }
                runLeadIn(load);
                busyApplications.startRecording();
                faults = new ArrayList<>(injectFaults(load, schedule, faultContext, historyWriter));
                faults.addAll(finishFaults(faultContext));
                busyApplications.finish();
                judgements.addAll(applications.finish());
                judgements.addAll(Recovery.recoverAndCheck(cluster, network));
                workers.awaitWorkAfterRecovery();
                load.perform(workload.finalReads());
                judgements.addAll(workers.finish());
                if (workload.needsWatches()) {
                    judgements.add(watchers.finish(newestRevision(cluster), cluster.ids()));
                }
                readFinalStates(cluster, load, historyWriter, workload);
                leaders = leaderMonitor.changes();
            } finally {
                NodeLogCollector.copyLogs(cluster, options.outputDirectory());
            }
            history = WorkerLifecycle.mergeHistories(historyFile, fleet);
        }
        out.println("judging");
        judgements.addAll(Checkers.check(options.workloads(), history));
        return new RunResult(faultSelection.describe(options, recordedSettings), history, judgements, faults, leaders);
    }

    /** Creates the worker processes that compete for the workload's shards, or none if it has no shards. */
    private WorkerFleet createFleet(Workload workload, Network network) throws IOException, InterruptedException {
        return workload.ownedShards().isEmpty()
                ? WorkerFleet.none()
                : WorkerFleet.create(network, options.clusterDirectory(), options.logDirectory());
    }

    /** Returns the factor by which the load may outlast the time limit, as it continues until all faults have run. */
    private int loadExtensionFactor(FaultSchedule schedule) {
        return schedule.waitsForRecovery() || nemeses.values().stream().anyMatch(Nemesis::isUnfinished)
                ? FaultRunner.LOAD_EXTENSION_FACTOR_MAX
                : 1;
    }

    private void start(Cluster cluster, FaultContext faultContext) throws IOException, InterruptedException {
        for (Nemesis nemesis : nemeses.values()) {
            nemesis.prepare(faultContext);
        }
        faultContext.disks().mount(cluster);
        out.println("starting " + options.nodes() + " nodes");
        for (Node node : cluster.nodes()) {
            node.start();
        }
        cluster.requireReady(START_TIMEOUT);
    }

    private void runLeadIn(LoadRunner load) throws InterruptedException {
        LeadIn leadIn = new LeadIn(options.rate(), load::completed, System::nanoTime);
        String seconds = String.format(Locale.ROOT, "%.1f", leadIn.run(load));
        judgements.add(leadIn.rateCheck());
        recordedSettings.put(TestInfo.LEAD_IN_SECONDS, seconds);
        out.println("lead-in: " + load.completed() + " operations in " + seconds + " s");
    }

    private List<Fault> injectFaults(
            LoadRunner load, FaultSchedule schedule, FaultContext faultContext, HistoryWriter history)
            throws IOException, InterruptedException {
        out.printf(
                Locale.ROOT,
                "%d s of load, %.0f operations/s offered by %d clients, %d faults%n",
                options.timeLimitSeconds(),
                options.rate(),
                options.threads(),
                schedule.steps().size());
        long limitNanos = TimeUnit.SECONDS.toNanos(options.timeLimitSeconds());
        RatePacer pacer =
                new RatePacer(options.rate(), limitNanos, limitNanos / GRACE_PERIOD_DIVISOR, System::nanoTime);
        long startNanos = System.nanoTime();
        long completedBefore = load.completed();
        FaultRunner.RecoveryWait recoveryWait = () -> faultContext.cluster().awaitReady(RECOVERY_TIMEOUT);
        try (FaultRunner faults = new FaultRunner(
                schedule, Duration.ofNanos(limitNanos), nemeses, faultContext, recoveryWait, history, out)) {
            faults.start();
            pacer.extendWhile(faults::hasUnfinishedFaults);
            load.run(pacer);
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            recordedSettings.put("loadSeconds", String.format(Locale.ROOT, "%.1f", seconds));
            out.printf(
                    Locale.ROOT,
                    "%d operations done in %.1f s; %.0f were planned%n",
                    load.completed() - completedBefore,
                    seconds,
                    options.rate() * options.timeLimitSeconds());
            return faults.finish();
        }
    }

    /** Lets each fault injector finish, and collects any evidence that covers its whole sequence. */
    private List<Fault> finishFaults(FaultContext faultContext) throws IOException, InterruptedException {
        List<Fault> faults = new ArrayList<>();
        for (Map.Entry<String, Nemesis> nemesisEntry : nemeses.entrySet()) {
            long fromNanos = System.nanoTime();
            SequencedMap<String, Long> evidence = nemesisEntry.getValue().finish(faultContext);
            if (!evidence.isEmpty()) {
                Fault fault = new Fault(nemesisEntry.getKey(), "the whole run", fromNanos, System.nanoTime(), evidence);
                out.println(fault.name() + ", " + fault.target() + ": " + evidence);
                faults.add(fault);
            }
        }
        return faults;
    }

    private static long newestRevision(Cluster cluster) {
        return cluster.queryStatuses().values().stream()
                .mapToLong(GetQuorumStatusResponse::getRevision)
                .max()
                .orElse(0);
    }

    private void recordWarmUp(NodeWarmUp warmUp) {
        recordedSettings.put("warmUpSeconds", String.format(Locale.ROOT, "%.1f", warmUp.seconds()));
        recordedSettings.put("warmUpRate", String.format(Locale.ROOT, "%.0f", warmUp.rate()));
    }

    private void readFinalStates(Cluster cluster, LoadRunner load, HistoryWriter history, Workload workload) {
        long revision = newestRevision(cluster);
        List<FinalStateReader> nodes = IntStream.range(0, options.nodes())
                .mapToObj(i -> new FinalStateReader(load.client(i), revision, history, workload.recordMapping()))
                .toList();
        tryFinalRead(history, () -> FinalStateReader.recordHashes(nodes));
        nodes.forEach(node -> tryFinalRead(history, node::recordStateAndAudit));
    }

    private static void tryFinalRead(HistoryWriter history, Runnable read) {
        try {
            read.run();
        } catch (RuntimeException e) {
            JsonObject errorDetails = JsonObjects.of("error", String.valueOf(e.getMessage()));
            history.append("final", EventType.INFO, "unreadable", null, errorDetails);
        }
    }
}
