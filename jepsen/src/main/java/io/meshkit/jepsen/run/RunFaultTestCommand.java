package io.meshkit.jepsen.run;

import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.checker.suite.Checkers;
import io.meshkit.jepsen.client.Transports;
import io.meshkit.jepsen.cluster.Distribution;
import io.meshkit.jepsen.nemesis.Nemeses;
import io.meshkit.jepsen.region.RegionFaults;
import io.meshkit.jepsen.workload.Workloads;
import io.meshkit.process.Sandbox;
import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code omnirelay jepsen run}, which runs one Jepsen-style fault test against real registry processes. It
 * validates the options, and then starts itself again with {@code --inside} in a sandbox of private Linux namespaces,
 * where the test runs.
 *
 * <p>A nemesis is a fault injector, and the history is the recorded log of operations. The workload "own" tests shard
 * ownership, "mirror" tests replication between two regions, and "client" tests the client SDK.
 */
@Command(
        name = "run",
        description =
                "Runs a workload against a quorum of real processes while injecting faults, and checks the history.",
        footer = {
            "",
            "Workloads: register, append, audit, certificate, client, idem, lease, lock, own, rbac, shard, watch.",
            "Faults: kill, kill:all, pause, partition:one|leader|majority|ring|one-way|bridge, loss,",
            "loss:PERCENT, disk-full, disk-low, disk-hang, disk-slow, disk-corrupt, power, torn-write,",
            "silence, silence:all, bandwidth, bitflip, clock, member, install, wipe, snapshot-rollback,",
            "clock:days, transfer; upgrade: from --former to this version, half-way back, and forward again.",
            "By role, as the client workload needs: kill|stop|restart|pause|isolate:leader|follower.",
            "For the own workload: worker:kill|pause|cut|retire|drain; kill:plan: the leader, during a plan.",
            "Workload standby tests automatic failover; its fault cluster-outage silences the active cluster.",
            "Workload mirror runs alone, on two regions of --nodes each (also 1). Its faults: failover,",
            "failover:kill, region:kill|pause, link:one-way|cut; each comes once, however short the time.",
            "",
            "Everything happens in private network, mount and process namespaces (as root, or by unprivileged",
            "user namespaces) and ends with them. What this machine cannot do is skipped with its reason.",
            "",
            "Exit code: 0 valid, 1 invalid, 2 unknown."
        })
@SuppressWarnings("NullAway.Init") // The spec is set by picocli.
public final class RunFaultTestCommand implements Callable<Integer> {
    private static final int USAGE_WIDTH = 100;
    private static final int DEFAULT_PERIOD_MS = 5_000;

    /** A strong reference, so that the logger is not garbage-collected and its level lost. */
    private static final Logger GRPC_LOGGER = Logger.getLogger("io.grpc");

    @Spec
    CommandSpec spec;

    @Mixin
    final ConditionOptions conditions = new ConditionOptions();

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            split = ",",
            description = "Workloads; several share the rate in one run. Default: register.")
    List<String> workloads = new ArrayList<>();

    @Option(
            names = "--nemesis",
            paramLabel = "NAME",
            split = ",",
            description = "Faults, one after the other; several at once are joined by +. Default: none.")
    List<String> nemeses = new ArrayList<>();

    @Option(names = "--require", paramLabel = "NAME", split = ",", description = "Faults that must not be skipped.")
    List<String> requiredFaults = new ArrayList<>();

    @Option(names = "--nodes", paramLabel = "N", description = "3, 5 or 7. Default: ${DEFAULT-VALUE}.")
    int nodes = 3;

    @Option(
            names = "--time-limit",
            paramLabel = "SECONDS",
            description = "Duration of the load. Default: ${DEFAULT-VALUE}.")
    int timeLimit = 60;

    @Option(names = "--rate", paramLabel = "N", description = "Operations per second. Default: ${DEFAULT-VALUE}.")
    double rate = 300;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "Clients at a time; 2n: two per node. Default: ${DEFAULT-VALUE}.")
    String concurrency = "20n";

    @Option(
            names = "--transport",
            paramLabel = "NAME",
            description =
                    "Client transport: auto, http3, http2, grpc, or mixed: http3 and grpc. Default: ${DEFAULT-VALUE}.")
    String transport = "mixed";

    @Option(names = "--seed", paramLabel = "N", description = "Seed for operations and faults. Default: a random one.")
    @Nullable
    Long seed;

    @Option(
            names = "--quiet",
            paramLabel = "MS",
            description = "Pause between two faults, before the first and after the last. Default: ${DEFAULT-VALUE}.")
    long quietMs = DEFAULT_PERIOD_MS;

    @Option(
            names = "--fault",
            paramLabel = "MS",
            description = "How long a fault lasts, on average. Default: ${DEFAULT-VALUE}.")
    long faultMs = DEFAULT_PERIOD_MS;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Longest duration of the warm-up before the load. Default: ${DEFAULT-VALUE}.")
    int warmUp = NodeWarmUp.DEFAULT_SECONDS;

    @Option(
            names = "--steps",
            paramLabel = "MS",
            split = ",",
            description = "How long each --nemesis lasts; they then come once, in their order.")
    List<Long> stepsMs = new ArrayList<>();

    @Option(
            names = "--former",
            paramLabel = "DIR",
            description =
                    "Distribution of another version, with which every node begins: cli/target/dist of its build.")
    @Nullable
    Path earlierVersionDirectory;

    @Option(
            names = "--native",
            paramLabel = "NODE",
            split = ",",
            description = "Nodes that run in the native binary, such as node-1,node-2.")
    Set<String> nativeNodes = new TreeSet<>();

    @Option(
            names = "--applications",
            paramLabel = "N",
            description = "Writes per second by programs that use the client SDK as users do, one with the SDK of each"
                    + " version: none of their calls may fail. Default: none.")
    double applicationRate;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "New or empty directory for the results of the run. Default: jepsen-runs/TIME-WORKLOAD.")
    @Nullable
    Path outputDirectory;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help.")
    boolean help;

    @Option(names = "--inside", hidden = true, description = "This process is already in the sandbox.")
    boolean insideSandbox;

    /** Returns the exit code. */
    public static int run(String... args) {
        GRPC_LOGGER.setLevel(Level.OFF);
        if (System.getProperty("slf4j.provider") == null) {
            // Silence the libraries' logs, which would mix with the test's output.
            System.setProperty("slf4j.internal.verbosity", "ERROR");
            System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        }
        return commandLine().execute(args);
    }

    static CommandLine commandLine() {
        return new CommandLine(new RunFaultTestCommand())
                .setCommandName("omnirelay jepsen run")
                .setUsageHelpWidth(USAGE_WIDTH)
                .setExitCodeExceptionMapper(failure -> Verdict.UNKNOWN.exitCode());
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        RunOptions options = validatedOptions();
        return insideSandbox ? InsideSandbox.run(options) : runInSandbox(options);
    }

    private RunOptions validatedOptions() {
        List<String> selectedWorkloads = workloads.isEmpty() ? List.of("register") : workloads;
        for (String workload : selectedWorkloads) {
            if (!runnableWorkloads().contains(workload)
                    && !Set.of(MirrorRun.WORKLOAD, Workloads.CLIENT).contains(workload)) {
                throw usageError("unknown workload '" + workload + "'; expected one of "
                        + String.join(", ", Checkers.workloads()));
            }
        }
        if (Set.copyOf(selectedWorkloads).size() != selectedWorkloads.size()) {
            throw usageError("--workload: " + String.join(",", selectedWorkloads) + " contains a duplicate");
        }
        if (nodes != 3 && nodes != 5 && nodes != 7 && !(nodes == 1 && selectedWorkloads.contains(MirrorRun.WORKLOAD))) {
            throw usageError("--nodes: " + nodes + " is not 3, 5 or 7");
        }
        if (timeLimit < 1 || warmUp < 1 || !(rate > 0) || quietMs < 1 || faultMs < 1) {
            throw usageError("--time-limit, --warm-up, --rate, --quiet and --fault must be positive");
        }
        if (!stepsMs.isEmpty()
                && (stepsMs.size() != nemeses.size()
                        || selectedWorkloads.contains(MirrorRun.WORKLOAD)
                        || Collections.min(stepsMs) < 1
                        || stepsMs.stream().mapToLong(ms -> ms + quietMs).sum() > timeLimit * 1_000L)) {
            throw usageError("--steps needs a positive time for each --nemesis, within --time-limit, and cannot be"
                    + " used with --workload mirror");
        }
        if (!(applicationRate >= 0)) {
            throw usageError("--applications must not be negative");
        }
        Path directory = outputDirectory == null
                ? Path.of(
                        "jepsen-runs",
                        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "") + "-"
                                + directoryName(selectedWorkloads))
                : outputDirectory;
        long effectiveSeed = seed == null ? System.nanoTime() & 0xFFFFFF : seed;
        try {
            RunOptions options = new RunOptions(
                    selectedWorkloads,
                    nemeses,
                    requiredFaults,
                    nodes,
                    timeLimit,
                    warmUp,
                    rate,
                    RunOptions.threads(concurrency, nodes),
                    Transports.parse(transport),
                    effectiveSeed,
                    quietMs,
                    faultMs,
                    stepsMs,
                    directory.toAbsolutePath().normalize(),
                    (earlierVersionDirectory == null
                                    ? Distribution.current()
                                    : Distribution.fromDirectory(earlierVersionDirectory))
                            .withNativeNodes(nativeNodes),
                    applicationRate,
                    conditions.parse(),
                    "omnirelay jepsen run " + quoteForShell(reproductionArguments(selectedWorkloads, effectiveSeed)));
            if (options.isMultiRegion()) {
                MirrorRun.validateOptions(options);
                return options;
            }
            for (String nemesis : nemeses) {
                if (RegionFaults.NAMES.contains(nemesis)) {
                    throw usageError("--nemesis: " + nemesis + " needs --workload " + MirrorRun.WORKLOAD);
                }
            }
            for (String nemesis : nemeses) {
                // create() throws if the fault is unknown.
                for (String workload : Nemeses.create(nemesis).requiredWorkloads()) {
                    if (!selectedWorkloads.contains(workload)) {
                        throw usageError("--nemesis: " + nemesis + " needs --workload " + workload);
                    }
                }
            }
            if (earlierVersionDirectory == null && options.hasFault(Nemeses.UPGRADE)) {
                throw usageError("--nemesis: " + Nemeses.UPGRADE + " needs --former, the version to begin with");
            }
            return options;
        } catch (IllegalArgumentException | IOException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    static String quoteForShell(List<String> words) {
        return words.stream()
                .map(word -> word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    private static String directoryName(List<String> selectedWorkloads) {
        return selectedWorkloads.size() > 3
                ? selectedWorkloads.size() + "-workloads"
                : String.join("-", selectedWorkloads);
    }

    private ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /** Returns the arguments that repeat the run, without the output directory, which must be new each time. */
    private List<String> reproductionArguments(List<String> selectedWorkloads, long effectiveSeed) {
        List<String> commandArguments = new ArrayList<>(List.of("--workload", String.join(",", selectedWorkloads)));
        if (!nemeses.isEmpty()) {
            commandArguments.addAll(List.of("--nemesis", String.join(",", nemeses)));
        }
        stepsMs.forEach(ms -> commandArguments.add("--steps=" + ms));
        if (!requiredFaults.isEmpty()) {
            commandArguments.addAll(List.of("--require", String.join(",", requiredFaults)));
        }
        if (earlierVersionDirectory != null) {
            commandArguments.addAll(List.of(
                    "--former",
                    earlierVersionDirectory.toAbsolutePath().normalize().toString()));
        }
        if (!nativeNodes.isEmpty()) {
            commandArguments.addAll(List.of("--native", String.join(",", nativeNodes)));
        }
        if (warmUp != NodeWarmUp.DEFAULT_SECONDS) {
            commandArguments.addAll(List.of("--warm-up", Integer.toString(warmUp)));
        }
        if (applicationRate > 0) {
            commandArguments.addAll(List.of("--applications", formatNumber(applicationRate)));
        }
        commandArguments.addAll(List.of(
                "--nodes", Integer.toString(nodes),
                "--time-limit", Integer.toString(timeLimit),
                "--rate", formatNumber(rate),
                "--concurrency", concurrency,
                "--transport", transport,
                "--seed", Long.toString(effectiveSeed),
                "--quiet", Long.toString(quietMs),
                "--fault", Long.toString(faultMs)));
        commandArguments.addAll(conditions.parse().arguments());
        return commandArguments;
    }

    private static String formatNumber(double value) {
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }

    private int runInSandbox(RunOptions options) throws IOException, InterruptedException {
        PrintStream stdout = System.out;
        if (Files.exists(options.outputDirectory())) {
            try (Stream<Path> files = Files.list(options.outputDirectory())) {
                if (files.findAny().isPresent()) {
                    throw usageError("--out: " + options.outputDirectory() + " is not empty");
                }
            }
        }
        Sandbox sandbox;
        try {
            sandbox = Sandbox.open(options.conditions());
        } catch (IOException e) {
            stdout.println("UNKNOWN: cannot run here: " + e.getMessage());
            return Verdict.UNKNOWN.exitCode();
        }
        List<String> arguments = new ArrayList<>(
                List.of("run", "--inside", "--out", options.outputDirectory().toString()));
        arguments.addAll(reproductionArguments(options.workloads(), options.seed()));
        int exitCode;
        try (sandbox) {
            exitCode = sandbox.run(Distribution.jepsenCommand(arguments));
        } catch (IOException e) {
            stdout.println("UNKNOWN: the run could not be completed: " + e.getMessage());
            return Verdict.UNKNOWN.exitCode();
        }
        if (exitCode == Verdict.VALID.exitCode()) {
            // Delete the nodes' keys and data. Mounts in the directory disappeared with the sandbox.
            DurableFiles.deleteTree(options.clusterDirectory());
        }
        return exitCode;
    }

    /** Returns the workloads that run on a single cluster and have checkers. */
    public static List<String> runnableWorkloads() {
        return Workloads.names().stream().filter(Checkers.workloads()::contains).toList();
    }
}
