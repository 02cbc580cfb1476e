package io.meshkit.bench.run;

import io.meshkit.api.ErrorCode;
import io.meshkit.bench.run.growth.GrowthContext;
import io.meshkit.bench.run.growth.GrowthFiles;
import io.meshkit.bench.run.growth.GrowthPlan;
import io.meshkit.bench.run.growth.GrowthResults;
import io.meshkit.bench.run.growth.GrowthTable;
import io.meshkit.bench.run.growth.ShardGrowthBenchmark;
import io.meshkit.bench.run.growth.WatcherGrowthBenchmark;
import io.meshkit.bench.run.quorum.BenchProgress;
import io.meshkit.bench.run.quorum.BenchmarkEnvironment;
import io.meshkit.bench.run.quorum.RunningQuorum;
import io.meshkit.bench.run.quorum.TargetNode;
import io.meshkit.bench.run.watch.WatchFanOut;
import io.meshkit.bench.systems.BenchmarkWorkload;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.bench.systems.Labeled;
import io.meshkit.bench.systems.MeshKitDriver;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code omnirelay bench growth}, which measures how a running quorum (a cluster of registry nodes) performs
 * as it grows. It first runs the workloads at increasing numbers of shard records, then measures watch delivery with
 * increasing numbers of watchers, and prints the results.
 */
@Command(
        name = "growth",
        mixinStandardHelpOptions = true,
        description = {
            "Measures a running quorum as it grows: runs the workloads at each number of shards, then adds watchers.",
            "For each size it writes the missing shards, waits until the nodes are idle, and measures each workload"
                    + " over all keys. The shards are not deleted afterwards, so use a disposable quorum."
        })
public final class GrowthCommand implements Callable<Integer> {
    private static final int OUTSTANDING_MAX = 10_000;
    private static final int WATCHERS_MAX = 100_000;
    /** Uses the longest call deadline that a node allows. */
    private static final CallSettings SETTINGS = CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(10));

    @Mixin
    final MeasurementOptions measurement = new MeasurementOptions("8s", "4s", 1024);

    @Mixin
    final QuorumOption quorum = new QuorumOption();

    @Option(
            names = "--shards",
            split = ",",
            paramLabel = "N",
            defaultValue = "1000,10000,100000,1000000",
            description = "Numbers of shards, ascending; a mesh holds at most 1,000,000. Default: ${DEFAULT-VALUE}.")
    List<Integer> shards = List.of();

    @Option(
            names = "--work",
            split = ",",
            paramLabel = "WORK",
            defaultValue = "put,read-linearizable,list",
            description = "Any of put, read-linearizable, read-local, list (1,000 records in 2 pages), mixed (4 reads"
                    + " to 1 put), of any key. Default: ${DEFAULT-VALUE}.")
    List<String> workloads = List.of();

    @Option(
            names = "--outstanding",
            paramLabel = "N",
            defaultValue = "64",
            description = "Number of calls in flight. Default: ${DEFAULT-VALUE}.")
    int outstanding;

    @Option(
            names = "--watchers",
            split = ",",
            paramLabel = "N",
            description = "Watchers of one node, ascending, for example 10,100,1000,10000. Ten of them share a"
                    + " namespace of one shard, and changes go to the namespaces in turn: each change is delivered to"
                    + " ten watchers, whatever their total. A node accepts 10,000 unless watch.watchers-max says"
                    + " otherwise. Default: none.")
    List<Integer> watchers = List.of();

    @Option(
            names = "--node",
            paramLabel = "ID",
            description = "Node to watch. Default: the first node in the context file.")
    @Nullable
    String node;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "200",
            description = "Target changes per second while watching; fewer if the quorum cannot keep up. Default:"
                    + " ${DEFAULT-VALUE}.")
    int rate;

    @Option(
            names = "--idle-within",
            paramLabel = "TIME",
            defaultValue = "2m",
            description = "How long to wait, before each size and each number of watchers, until all nodes together use"
                    + " less than a fifth of a core for a second; after that the measurement starts anyway, and the"
                    + " result says so. Default: ${DEFAULT-VALUE}.")
    String idleTimeout = "";

    @Option(
            names = "--out",
            paramLabel = "DIR",
            defaultValue = "bench-results",
            description = "Where " + GrowthFiles.RESULTS + ", " + GrowthFiles.TABLE + ", " + GrowthFiles.SHARDS_PLOT
                    + " and " + GrowthFiles.WATCHERS_PLOT
                    + " go, after every measurement. Default: ${DEFAULT-VALUE}.")
    Path out = Path.of("");

    /** Returns 0, or 1 if every call of a workload failed or a watcher received wrong events. */
    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchOptionValues options = measurement.values();
        GrowthPlan plan = buildPlan(options);
        RunningQuorum runningQuorum = RunningQuorum.find(quorum.context);
        BenchProgress progress = options.progress();
        BenchmarkEnvironment environment = runningQuorum.environment(progress);
        GrowthResults results = new GrowthResults(
                plan,
                "omnirelay bench " + options.originalArguments(),
                environment.machine(),
                environment.disk(),
                Instant.now());
        try (MeshKitClient client = runningQuorum.client(SETTINGS)) {
            // Created first, so that missing credentials are reported before minutes are spent writing shards.
            WatcherGrowthBenchmark.WatchMeasurement watchMeasurement =
                    createWatchMeasurement(options, plan, runningQuorum, client);
            GrowthContext context = new GrowthContext(
                    plan,
                    dataset -> new MeshKitDriver(client, SETTINGS, dataset),
                    environment.nodes(),
                    results,
                    new GrowthFiles(out),
                    progress);
            new ShardGrowthBenchmark(context).run();
            new WatcherGrowthBenchmark(context, watchMeasurement).run();
        }
        PrintWriter stdout = options.stdout();
        stdout.println(GrowthTable.format(results));
        stdout.println("Full results and plots: " + out);
        stdout.flush();
        return results.passed() ? 0 : ErrorCode.INTERNAL.exitCode();
    }

    private WatcherGrowthBenchmark.WatchMeasurement createWatchMeasurement(
            BenchOptionValues options, GrowthPlan plan, RunningQuorum runningQuorum, MeshKitClient client)
            throws IOException {
        if (plan.watchers().isEmpty()) {
            return (count, datasets) -> {
                throw new IllegalStateException("no watchers are to be measured");
            };
        }
        TargetNode watchedNode = options.resolveNode(runningQuorum, node);
        // Measures one round, with no stalled watchers and one change per transaction.
        return (count, datasets) -> new WatchFanOut(client, SETTINGS, datasets, watchedNode)
                .run(count, plan.rate(), plan.warmup(), plan.duration());
    }

    private GrowthPlan buildPlan(BenchOptionValues options) {
        List<BenchmarkWorkload> selectedWorkloads = new ArrayList<>();
        for (String label : workloads) {
            BenchmarkWorkload workload =
                    options.parse("--work", label, text -> Labeled.parse(BenchmarkWorkload.values(), text));
            // LOOP workloads repeat one operation with a fixed number of calls in flight.
            if (workload.kind() != BenchmarkWorkload.Kind.LOOP) {
                throw options.invalidOption(
                        "--work", label + " is not supported by bench growth; use bench run, or --watchers");
            }
            if (selectedWorkloads.contains(workload)) {
                throw options.invalidOption("--work", label + " appears twice");
            }
            selectedWorkloads.add(workload);
        }
        options.requireAscending("--shards", shards, WatcherGrowthBenchmark.SHARDS_MAX);
        options.requireAscending("--watchers", watchers, WATCHERS_MAX);
        options.requireRange("--outstanding", outstanding, OUTSTANDING_MAX);
        options.requireRange("--value-bytes", measurement.valueBytes, Dataset.VALUE_BYTES_MAX);
        options.requireRange("--rate", rate, 100_000);
        return new GrowthPlan(
                List.copyOf(shards),
                List.copyOf(selectedWorkloads),
                outstanding,
                options.duration("--warmup", measurement.warmup),
                options.duration("--duration", measurement.duration),
                measurement.valueBytes,
                List.copyOf(watchers),
                rate,
                options.duration("--idle-within", idleTimeout));
    }
}
