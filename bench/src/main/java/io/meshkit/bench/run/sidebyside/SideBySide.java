package io.meshkit.bench.run.sidebyside;

import io.meshkit.bench.run.fleet.FleetPhase;
import io.meshkit.bench.run.fleet.FleetRun;
import io.meshkit.bench.run.loop.BenchmarkPlan;
import io.meshkit.bench.run.loop.BenchmarkTarget;
import io.meshkit.bench.run.loop.MeasuredConditions;
import io.meshkit.bench.run.loop.Results;
import io.meshkit.bench.run.loop.Runner;
import io.meshkit.bench.run.loop.TrickleWindow;
import io.meshkit.bench.run.quorum.BenchProgress;
import io.meshkit.bench.run.quorum.FsyncLatency;
import io.meshkit.bench.run.quorum.LocalNodes;
import io.meshkit.bench.run.quorum.Machine;
import io.meshkit.bench.run.quorum.ProcFiles;
import io.meshkit.bench.systems.BenchmarkWorkload;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.bench.systems.Driver;
import io.meshkit.bench.systems.SystemKind;
import io.meshkit.bench.systems.SystemUnderTest;
import io.meshkit.process.Conditions;
import io.meshkit.process.RoundTripProbe;
import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code bench run --systems}: starts each selected system (see {@link SystemKind}) as three local
 * processes, and runs the same workloads against all of them in turn. It skips systems that are not installed, and
 * stops the processes and deletes their data at the end.
 *
 * <p>Throughput and recovery times are measured first, then the trickle workload (single puts at a low rate after a
 * restart), and then the fleet workload (many simulated application instances).
 */
public final class SideBySide {
    private static final int PORTS_PER_SYSTEM = 100;

    /** The transport of a client that has no choice of transports. */
    private static final String ONLY_TRANSPORT = "";

    private final BenchmarkPlan plan;
    private final Trickle trickle;
    private final FleetRun.Size fleetSize;
    private final Dataset dataset;
    private final List<SystemKind> systemKinds;
    private final List<String> transports;
    private final List<Via> routes;
    private final Path dataDirectory;
    private final int basePort;
    private final BenchProgress progress;

    /**
     * @param transports the transports of the registry's client, each of which is measured separately
     * @param routes the nodes that the clients call, each of which is measured separately
     * @param dataDirectory the directory for the systems' data; it must be empty or missing, and is deleted at the end
     */
    public SideBySide(
            BenchmarkPlan plan,
            Trickle trickle,
            FleetRun.Size fleetSize,
            Dataset dataset,
            List<SystemKind> systemKinds,
            List<String> transports,
            List<Via> routes,
            Path dataDirectory,
            int basePort,
            BenchProgress progress) {
        this.plan = plan;
        this.trickle = trickle;
        this.fleetSize = fleetSize;
        this.dataset = dataset;
        this.systemKinds = List.copyOf(systemKinds);
        this.transports = List.copyOf(transports);
        this.routes = List.copyOf(routes);
        this.dataDirectory = dataDirectory.toAbsolutePath().normalize();
        this.basePort = basePort;
        this.progress = progress;
    }

    /**
     * Runs all workloads, and rewrites the file with the results after every measurement.
     *
     * @param conditions those of the sandbox in which this process runs, for the report
     */
    public Results run(Path file, Conditions conditions) throws IOException, InterruptedException {
        requireEmpty(dataDirectory);
        Files.createDirectories(dataDirectory);
        Map<SystemKind, SystemUnderTest> systems = new LinkedHashMap<>();
        try {
            for (int i = 0; i < systemKinds.size(); i++) {
                SystemUnderTest system = setUp(systemKinds.get(i), dataDirectory, basePort + i * PORTS_PER_SYSTEM);
                if (system != null) {
                    systems.put(systemKinds.get(i), system);
                }
            }
            Results results =
                    new Results(plan, Machine.current("", List.of()), FsyncLatency.probe(dataDirectory), Instant.now());
            if (!conditions.isNone()) {
                results.setConditions(new MeasuredConditions(conditions, RoundTripProbe.medianMs(conditions)));
            }
            if (plan.needsKeys()) {
                measureThroughputAndRecovery(systems, results, file);
            }
            if (plan.workloads().contains(BenchmarkWorkload.TRICKLE) && !systems.isEmpty()) {
                for (int rate : trickle.rates()) {
                    measureTrickle(systems, rate, results, file);
                }
            }
            if (plan.workloads().contains(BenchmarkWorkload.FLEET)) {
                measureFleet(systems, results, file);
            }
            return results;
        } finally {
            for (SystemUnderTest system : systems.values()) {
                system.close();
            }
            DurableFiles.deleteTree(dataDirectory);
        }
    }

    private @Nullable SystemUnderTest setUp(SystemKind kind, Path parent, int port)
            throws IOException, InterruptedException {
        try {
            progress.print("%s: setting up", kind.label());
            return kind.setUp(Files.createDirectories(parent.resolve(kind.label())), port);
        } catch (SystemKind.NotInstalledException e) {
            progress.print(
                    "SKIPPED %s: %s. Install it: %s", kind.label(), String.valueOf(e.getMessage()), e.installCommand());
            return null;
        }
    }

    private void measureThroughputAndRecovery(Map<SystemKind, SystemUnderTest> systems, Results results, Path file)
            throws IOException, InterruptedException {
        RecoveryTimer recoveryTimer = new RecoveryTimer(dataset);
        List<BenchmarkTarget> targets = new ArrayList<>();
        try {
            for (Map.Entry<SystemKind, SystemUnderTest> system : systems.entrySet()) {
                progress.print("%s: starting", system.getKey().label());
                system.getValue().start();
                recoveryTimer.awaitServing(system.getValue());
                for (BenchmarkTarget target : openTargets(system.getKey(), system.getValue(), transports, routes)) {
                    targets.add(target);
                    results.setDescription(target.name(), system.getValue().description());
                }
            }
            Runner runner = new Runner(plan, targets, progress);
            runner.loadKeys();
            runner.run(results, file);
        } finally {
            targets.forEach(BenchmarkTarget::close);
        }
        for (int round = 1; round <= plan.rounds(); round++) {
            for (BenchmarkWorkload workload : plan.recoveryWorkloads()) {
                for (Map.Entry<SystemKind, SystemUnderTest> system : systems.entrySet()) {
                    double ms = recoveryTimer.measure(workload, system.getValue());
                    results.addRecoveryTime(system.getKey().label(), workload, ms);
                    progress.print(
                            "round %d %s %s: %d ms", round, system.getKey().label(), workload.label(), Math.round(ms));
                    Files.writeString(file, results.toJson());
                }
            }
        }
    }

    private void measureTrickle(Map<SystemKind, SystemUnderTest> systems, int rate, Results results, Path file)
            throws IOException, InterruptedException {
        List<BenchmarkTarget> targets = new ArrayList<>();
        try {
            // Start the registry last, so that it cannot warm up while the others start. It is the first SystemKind, so
            // the sorted map is reversed.
            for (Map.Entry<SystemKind, SystemUnderTest> system :
                    new TreeMap<>(systems).reversed().entrySet()) {
                progress.print(
                        "%s: restarting for %d puts per second", system.getKey().label(), rate);
                system.getValue().stop();
                system.getValue().start();
                new RecoveryTimer(dataset).awaitServing(system.getValue());
                targets.addAll(
                        0,
                        openTargets(
                                system.getKey(), system.getValue(), transports.subList(0, 1), List.of(Via.DEFAULT)));
            }
            for (int number = 1; number <= trickle.windows(); number++) {
                for (TrickleWindow window : trickle.measure(targets, rate, number)) {
                    results.add(window);
                    progress.print("%s", TrickleWindow.TABLE.toLine(window));
                }
                Files.writeString(file, results.toJson());
            }
        } finally {
            targets.forEach(BenchmarkTarget::close);
        }
    }

    /**
     * Runs the fleet workload. It can saturate the machine, so each system is measured while the others are stopped.
     */
    private void measureFleet(Map<SystemKind, SystemUnderTest> systems, Results results, Path file)
            throws IOException, InterruptedException {
        for (SystemUnderTest system : systems.values()) {
            system.stop();
        }
        RecoveryTimer recoveryTimer = new RecoveryTimer(dataset);
        for (SystemKind kind : systems.keySet()) {
            warmUpClient(kind, recoveryTimer);
        }
        for (Map.Entry<SystemKind, SystemUnderTest> entry : systems.entrySet()) {
            String name = entry.getKey().label();
            SystemUnderTest system = entry.getValue();
            progress.print("%s: starting for a fleet of %,d", name, fleetSize.instances());
            startAllNodes(system, recoveryTimer);
            results.setDescription(name, system.description());
            LocalNodes nodes = nodesOf(entry.getKey(), system);
            new FleetRun(name, system, nodes, () -> recoveryTimer.findLeader(system), fleetSize, phase -> {
                        results.add(phase);
                        progress.print("%s", FleetPhase.TABLE.toLine(phase));
                        Files.writeString(file, results.toJson());
                    })
                    .run();
            system.stop();
        }
    }

    /**
     * Lets the JIT compile the client first, which would otherwise slow down the first system measured. The warm-up
     * uses separate nodes, so that the measured ones still start cold.
     */
    private void warmUpClient(SystemKind kind, RecoveryTimer recoveryTimer) throws IOException, InterruptedException {
        progress.print("%s: warming up the client", kind.label());
        try (SystemUnderTest warmUpSystem = setUp(kind, dataDirectory.resolve("warm-up"), basePort)) {
            if (warmUpSystem != null) {
                startAllNodes(warmUpSystem, recoveryTimer);
                FleetRun.warmUp(warmUpSystem, fleetSize);
            }
        }
    }

    private static void startAllNodes(SystemUnderTest system, RecoveryTimer recoveryTimer)
            throws IOException, InterruptedException {
        system.start();
        recoveryTimer.awaitServing(system);
        for (String node : system.nodeNames()) {
            // Waits until the node serves a local read.
            recoveryTimer.awaitMember(system, node);
        }
    }

    private LocalNodes nodesOf(SystemKind kind, SystemUnderTest system) {
        // Reports list memory by node name, and both kinds of the registry name their nodes alike.
        String prefix = switch (kind) {
            case MESHKIT_NO_LINKS -> "no-links-";
            case MESHKIT_NATIVE -> "native-";
            default -> "";
        };
        return new LocalNodes(
                dataDirectory,
                system.runningMembers().stream()
                        .map(member -> new LocalNodes.Node(prefix + member.name(), member.pid()))
                        .toList(),
                ProcFiles.ofThisMachine());
    }

    /** Opens the targets to measure: one for each route, and for the registry also for each transport. */
    private List<BenchmarkTarget> openTargets(
            SystemKind kind, SystemUnderTest system, List<String> clientTransports, List<Via> clientRoutes)
            throws IOException {
        LocalNodes nodes = nodesOf(kind, system);
        List<BenchmarkTarget> targets = new ArrayList<>();
        for (String transport : kind.isRegistry() ? clientTransports : List.of(ONLY_TRANSPORT)) {
            String name = kind.isRegistry() ? kind.label() + "/" + transport : kind.label();
            for (Via via : clientRoutes) {
                boolean writesKeys = targets.isEmpty();
                Driver driver = system.openDriver(dataset, transport, defaultNodes(kind, system));
                if (via == Via.DEFAULT) {
                    targets.add(new BenchmarkTarget(name, driver, nodes, writesKeys));
                } else {
                    PinnedClients pinning = new PinnedClients(system, dataset, transport, via, driver);
                    targets.add(new BenchmarkTarget(name + "@" + via.label(), driver, nodes, writesKeys, pinning));
                }
            }
        }
        return targets;
    }

    /**
     * Returns the nodes that a client may call. The registry's client selects a node itself. An etcd or ZooKeeper
     * client connects only to the leader, which is fastest for those systems.
     */
    private List<String> defaultNodes(SystemKind kind, SystemUnderTest system) throws IOException {
        if (kind.isRegistry()) {
            return system.nodeNames();
        }
        try (Driver probeDriver = system.openDriver(dataset, ONLY_TRANSPORT, system.nodeNames())) {
            String leader = probeDriver.leader();
            return leader.isEmpty() ? system.nodeNames() : List.of(leader);
        }
    }

    private static void requireEmpty(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> entries = Files.list(directory)) {
                if (entries.findAny().isPresent()) {
                    throw new IOException(directory + " is not empty; specify another directory with --data");
                }
            }
        }
    }
}
