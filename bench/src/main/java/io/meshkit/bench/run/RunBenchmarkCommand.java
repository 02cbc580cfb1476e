package io.meshkit.bench.run;

import io.meshkit.api.ErrorCode;
import io.meshkit.bench.run.fleet.FleetRun;
import io.meshkit.bench.run.loop.BenchmarkPlan;
import io.meshkit.bench.run.loop.BenchmarkTarget;
import io.meshkit.bench.run.loop.HtmlReport;
import io.meshkit.bench.run.loop.Median;
import io.meshkit.bench.run.loop.Results;
import io.meshkit.bench.run.loop.Runner;
import io.meshkit.bench.run.loop.TextReport;
import io.meshkit.bench.run.quorum.BenchProgress;
import io.meshkit.bench.run.quorum.BenchmarkEnvironment;
import io.meshkit.bench.run.quorum.RunningQuorum;
import io.meshkit.bench.run.sidebyside.SideBySide;
import io.meshkit.bench.run.sidebyside.Trickle;
import io.meshkit.bench.run.sidebyside.Via;
import io.meshkit.bench.systems.BenchmarkWorkload;
import io.meshkit.bench.systems.ClientTransport;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.bench.systems.Driver;
import io.meshkit.bench.systems.Labeled;
import io.meshkit.bench.systems.MeshKitDriver;
import io.meshkit.bench.systems.SystemKind;
import io.meshkit.bench.systems.ValueKind;
import io.meshkit.client.CallSettings;
import io.meshkit.process.Conditions;
import io.meshkit.process.StandardInput;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code omnirelay bench run}, which measures throughput and latency with a fixed number of calls in flight
 * or at a fixed rate.
 *
 * <p>It measures either a running quorum (a cluster of registry nodes) or, with {@code --systems}, clusters of the
 * registry and other systems that it starts itself. It prints a table and writes a JSON and an HTML report.
 *
 * <p>Two workloads have options of their own: "trickle" sends single puts at a low rate to freshly started nodes, and
 * "fleet" simulates many application instances that register and watch each other.
 */
@Command(
        name = "run",
        mixinStandardHelpOptions = true,
        description = {
            "Measures asynchronous calls as a client sees it: TLS, authentication and durable"
                    + " writes as the quorum has them.",
            "Without --systems: a running quorum. With it: each system as three processes of its own on this machine,"
                    + " in turn within one run; etcd, zookeeper and consul without TLS and authentication. The"
                    + " options --via, --rtt, --sync and --loss need --systems."
        })
public final class RunBenchmarkCommand implements Callable<Integer> {
    private static final String NAMESPACE = "bench";
    private static final String RESULTS_FILE = "bench.json";
    private static final String REPORT_FILE = "report.html";
    private static final int OUTSTANDING_MAX = 100_000;
    private static final int ARRIVALS_MAX = 100_000;
    private static final int KEYS_MAX = 10_000_000;
    private static final int WATCHERS_MAX = 10_000;

    /**
     * The most instances in the fleet workload. Each instance holds one watch, and the two nodes that remain after the
     * leader is killed accept 10,000 watches each by default.
     */
    private static final int INSTANCES_MAX = 15_000;

    private static final CallSettings SETTINGS = CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(10));

    @Mixin
    final MeasurementOptions measurement = new MeasurementOptions("10s", "3s", 1024);

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description =
                    "Number of rounds. Each measures everything once; medians are reported. Default: ${DEFAULT-VALUE}.")
    int rounds = 3;

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Shards of namespace " + NAMESPACE + " to write and read. Default: ${DEFAULT-VALUE}.")
    int keys = 10_000;

    @Mixin
    final QuorumOption quorum = new QuorumOption();

    @Mixin
    final EmulationOptions conditionOptions = new EmulationOptions();

    @Option(
            names = "--work",
            split = ",",
            paramLabel = "WORK",
            defaultValue = "put,read-linearizable,read-local,list,mixed",
            description = "Any of put, read-linearizable, read-local, list (1,000 records in 2 pages), mixed (4 reads"
                    + " to 1 put), keep-alive (of one lease per call), watch (from the start of a put to its"
                    + " delivery to each of --watchers watches); with --systems also failover"
                    + " (kill -9 of the leader to the next acknowledged put), start (all processes, to the first"
                    + " acknowledged put), trickle (single puts at --rates, from a start on) and fleet (--instances that"
                    + " start at once, each with a connection, a lease and a watch). Default: ${DEFAULT-VALUE}.")
    List<String> workloads = List.of();

    @Option(
            names = "--outstanding",
            split = ",",
            paramLabel = "N",
            defaultValue = "1,16,64,256",
            description = "Number of calls in flight. Default: ${DEFAULT-VALUE}.")
    List<Integer> outstanding = List.of();

    @Option(
            names = "--arrivals",
            split = ",",
            paramLabel = "N",
            description = "Calls per second that start on schedule, whether or not earlier ones have completed. Latency"
                    + " counts from the scheduled start. Replaces the default of --outstanding.")
    List<Integer> arrivals = List.of();

    @Option(
            names = "--via",
            split = ",",
            paramLabel = "NODE",
            defaultValue = "default",
            description = "The node that clients call, one result line each: leader, follower, or default (the"
                    + " registry's client chooses, and other clients call the leader). In the watch workload, follower"
                    + " moves only the watches. Does not apply to workloads that start processes.")
    List<String> via = List.of();

    @Option(
            names = "--warmup-rounds",
            paramLabel = "N",
            defaultValue = "0",
            description = "Warm-up rounds before the counted ones, for JVMs that take minutes to compile. They are"
                    + " recorded as warm-up and not counted. Workloads that start processes have none. Default:"
                    + " ${DEFAULT-VALUE}.")
    int warmupRounds;

    @Option(
            names = "--until-warm",
            paramLabel = "TIME",
            description = "Repeat the rounds on each system until its throughput and the JIT compilers have settled,"
                    + " for at most this time, such as 15m. The report has the first round's figures next to the"
                    + " warm ones. Replaces --warmup-rounds.")
    @Nullable
    String untilWarm;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            defaultValue = "bench-results",
            description = "Where " + RESULTS_FILE + " and " + REPORT_FILE + " go. Default: ${DEFAULT-VALUE}.")
    Path out = Path.of("");

    @Option(
            names = "--values",
            paramLabel = "KIND",
            defaultValue = "random",
            description = "Contents of the values: random (letters) or text (service metadata in JSON, which compresses"
                    + " to about a quarter). Default: ${DEFAULT-VALUE}.")
    String values = "";

    @Option(
            names = "--watchers",
            paramLabel = "N",
            defaultValue = "100",
            description = "Number of watches on all keys in the watch workload. Default: ${DEFAULT-VALUE}.")
    int watchers;

    @Option(
            names = "--rates",
            split = ",",
            paramLabel = "N",
            defaultValue = "1,10,50",
            description = "Puts per second in the trickle workload; the nodes restart for each rate. Default:"
                    + " ${DEFAULT-VALUE}.")
    List<Integer> rates = List.of();

    @Option(
            names = "--windows",
            paramLabel = "N",
            defaultValue = "5",
            description = "Successive measurements at each rate of the trickle workload. Default: ${DEFAULT-VALUE}.")
    int windows;

    @Option(
            names = "--window",
            paramLabel = "TIME",
            defaultValue = "1m",
            description = "Duration of each trickle measurement, and of the fleet's last two phases. Default:"
                    + " ${DEFAULT-VALUE}.")
    String window = "";

    @Option(
            names = "--instances",
            paramLabel = "N",
            defaultValue = "3000",
            description = "Number of instances in the fleet workload. Default: ${DEFAULT-VALUE}.")
    int instances;

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "SYSTEM",
            description =
                    "Any of meshkit, meshkit-native, meshkit-no-links (with raft.links off), etcd, etcd-tls (etcd with TLS and"
                            + " authentication), zookeeper, consul (only for the fleet workload). A system that is"
                            + " not installed is skipped, with a hint on how to install it.")
    List<String> systems = List.of();

    @Option(
            names = "--transports",
            split = ",",
            paramLabel = "NAME",
            defaultValue = "grpc,http3",
            description = "With --systems: transports of the registry's client, one result line each: auto (the"
                    + " SDK's default), http3, http2 or grpc. With"
                    + " grpc-plain and http3-plain, each call has its own stream instead of sharing a session."
                    + " Default: ${DEFAULT-VALUE}.")
    List<String> transports = List.of();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "With --systems: where they keep their data, on one disk; removed at the end. Default:"
                    + " data in --out.")
    @Nullable
    Path data;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            defaultValue = "19440",
            description =
                    "With --systems: the first port; each system uses a range of 100 ports. Default: ${DEFAULT-VALUE}.")
    int basePort;

    @Option(names = "--cleanup", description = "Delete the shards at the end.")
    boolean cleanup;

    /** Returns 0, or 1 if a workload failed completely or a fleet instance could not register. */
    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchOptionValues options = measurement.values();
        BenchmarkPlan plan = buildPlan(options);
        ValueKind valueKind = options.parse("--values", values, text -> Labeled.parse(ValueKind.values(), text));
        Dataset dataset = Dataset.of(NAMESPACE, plan.keys(), plan.valueBytes(), valueKind);
        Conditions conditions = conditionOptions.parse(options);
        if (systems.isEmpty() && (!conditions.isNone() || options.wasSpecified("--via"))) {
            throw options.usageError("--via, --rtt, --sync and --loss cannot be applied to a running quorum. Add"
                    + " --systems meshkit, so that the benchmark starts its own.");
        }
        SideBySide comparison = systems.isEmpty() ? null : createComparison(plan, dataset, options);
        if (EmulationOptions.isInsideSandbox()) {
            StandardInput.exitWhenClosed();
        } else if (!conditions.isNone()) {
            return EmulationOptions.runInSandbox(conditions, options);
        }
        Files.createDirectories(out);
        Path file = out.resolve(RESULTS_FILE);
        Results results = comparison == null
                ? measureRunningQuorum(plan, dataset, file, options.progress())
                : comparison.run(file, conditions);
        Files.writeString(file, results.toJson());
        Files.writeString(out.resolve(REPORT_FILE), HtmlReport.render(results));
        PrintWriter stdout = options.stdout();
        stdout.print(TextReport.format(results));
        stdout.println("Everything: " + file + ", " + out.resolve(REPORT_FILE));
        stdout.flush();
        // The negated comparison also treats NaN as a failure.
        boolean failed = results.summaries().stream().anyMatch(summary -> !(summary.perSecond() > 0))
                || results.trickles().stream()
                        .anyMatch(trickleWindow -> trickleWindow.stats().operations() == 0)
                || results.fleet().stream().anyMatch(phase -> phase.unregistered() > 0)
                || results.recoveryTimesMs().values().stream().anyMatch(times -> !Double.isFinite(Median.of(times)));
        return failed ? ErrorCode.INTERNAL.exitCode() : 0;
    }

    private SideBySide createComparison(BenchmarkPlan plan, Dataset dataset, BenchOptionValues options) {
        List<SystemKind> selection = options.choices("--systems", systems, SystemKind.values());
        if (selection.contains(SystemKind.CONSUL) && plan.needsKeys()) {
            throw options.invalidOption("--systems", "consul is measured only with --work fleet");
        }
        List<Via> routes = options.choices("--via", via, Via.values());
        if (routes.isEmpty() || Set.copyOf(routes).size() < routes.size()) {
            throw options.invalidOption("--via", "specify one or more of default, leader and follower, each once");
        }
        // Only validates the names.
        options.parseAll("--transports", transports, ClientTransport::parse);
        options.requireRange("--base-port", basePort, 65_000);
        rates.forEach(rate -> options.requireRange("--rates", rate, 1_000));
        options.requireRange("--windows", windows, 1_000);
        options.requireRange("--instances", instances, INSTANCES_MAX);
        Duration windowLength = options.duration("--window", window);
        if (windowLength.toSeconds() < 1) {
            throw options.invalidOption("--window", window + " is too short; specify at least 1s");
        }
        return new SideBySide(
                plan,
                new Trickle(rates, windows, windowLength),
                new FleetRun.Size(instances, windowLength),
                dataset,
                selection,
                transports,
                routes,
                data == null ? out.resolve("data") : data,
                basePort,
                options.progress());
    }

    private Results measureRunningQuorum(BenchmarkPlan plan, Dataset dataset, Path file, BenchProgress progress)
            throws IOException, InterruptedException {
        RunningQuorum runningQuorum = RunningQuorum.find(quorum.context);
        BenchmarkEnvironment environment = runningQuorum.environment(progress);
        Results results = new Results(plan, environment.machine(), environment.disk(), Instant.now());
        String name = "meshkit/" + runningQuorum.transport().label();
        try (Driver driver = new MeshKitDriver(runningQuorum.client(SETTINGS), SETTINGS, dataset)) {
            results.setDescription(name, "the quorum " + runningQuorum.context().clusterId());
            Runner runner =
                    new Runner(plan, List.of(BenchmarkTarget.writingKeys(name, driver, environment.nodes())), progress);
            try {
                runner.loadKeys();
                runner.run(results, file);
            } finally {
                if (cleanup) {
                    runner.deleteKeys();
                }
            }
        }
        return results;
    }

    private BenchmarkPlan buildPlan(BenchOptionValues options) {
        List<BenchmarkWorkload> selection = options.choices("--work", workloads, BenchmarkWorkload.values());
        if (systems.isEmpty()) {
            selection.stream()
                    .filter(workload -> workload.kind().restartsNodes())
                    .findFirst()
                    .ifPresent(workload -> {
                        throw options.invalidOption(
                                "--work", workload.label() + " kills and starts nodes: it needs --systems meshkit");
                    });
        }
        outstanding.forEach(callsInFlight -> options.requireRange("--outstanding", callsInFlight, OUTSTANDING_MAX));
        arrivals.forEach(rate -> options.requireRange("--arrivals", rate, ARRIVALS_MAX));
        options.requireRange("--rounds", rounds, 1_000);
        options.requireRange("--warmup-rounds", 0, warmupRounds, 1_000);
        options.requireRange("--value-bytes", measurement.valueBytes, Dataset.VALUE_BYTES_MAX);
        options.requireRange("--keys", keys, KEYS_MAX);
        options.requireRange("--watchers", watchers, WATCHERS_MAX);
        return new BenchmarkPlan(
                selection,
                arrivals.isEmpty() || options.wasSpecified("--outstanding") ? List.copyOf(outstanding) : List.of(),
                List.copyOf(arrivals),
                options.duration("--warmup", measurement.warmup),
                options.duration("--duration", measurement.duration),
                warmupRounds,
                warmupTimeMax(options),
                rounds,
                keys,
                measurement.valueBytes,
                watchers);
    }

    private Duration warmupTimeMax(BenchOptionValues options) {
        if (untilWarm == null) {
            return Duration.ZERO;
        }
        if (warmupRounds > 0) {
            throw options.usageError("--until-warm chooses the number of warm-up rounds. Remove --warmup-rounds.");
        }
        Duration time = options.duration("--until-warm", untilWarm);
        if (!time.isPositive()) {
            throw options.invalidOption("--until-warm", untilWarm + " is too short; specify a time such as 15m");
        }
        return time;
    }
}
