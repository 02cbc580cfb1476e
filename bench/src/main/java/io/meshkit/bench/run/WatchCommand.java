package io.meshkit.bench.run;

import io.meshkit.api.ErrorCode;
import io.meshkit.bench.run.quorum.LocalNodes;
import io.meshkit.bench.run.quorum.Progress;
import io.meshkit.bench.run.quorum.RunningQuorum;
import io.meshkit.bench.run.quorum.TargetNode;
import io.meshkit.bench.run.watch.PagingBenchmark;
import io.meshkit.bench.run.watch.PagingSample;
import io.meshkit.bench.run.watch.WatchFanOut;
import io.meshkit.bench.run.watch.WatchSample;
import io.meshkit.bench.run.watch.WatchTable;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.TransportMode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code omnirelay bench watch}, which measures watch delivery and paginated listing while shard records
 * change. It also checks the events and pages against the journal, the registry's history of changes.
 */
@Command(
        name = "watch",
        mixinStandardHelpOptions = true,
        description = "Opens many watches on one node, and pages through many shards, while the shards change. Every"
                + " watcher's sequence and every page are compared with the journal.")
public final class WatchCommand implements Callable<Integer> {
    private static final String RESULTS_FILE = "watch.json";
    private static final String NAMESPACE = "bench-watch";
    private static final int WATCHED_KEYS = 200;
    /** Must not exceed the number of watched keys, because a transaction may change a record only once. */
    private static final int CHANGES_PER_TRANSACTION_MAX = 100;

    private static final CallSettings SETTINGS = CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(30));

    @Mixin
    final MeasurementOptions measurement = new MeasurementOptions("10s", "5s", 256);

    @Mixin
    final QuorumOption.WithToken quorum = new QuorumOption.WithToken();

    @Option(
            names = "--node",
            paramLabel = "ID",
            description = "Node to watch. Default: the first node in the context file.")
    @Nullable
    String node;

    @Option(
            names = "--watchers",
            split = ",",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Number of watchers on the node; 0 skips the watch measurement. Default: ${DEFAULT-VALUE}.")
    List<Integer> watchers = List.of();

    @Option(
            names = "--stalled",
            paramLabel = "N",
            defaultValue = "50",
            description = "Measure each load once more with this many additional stalled watchers, which do not read; 0"
                    + " skips this. Default: ${DEFAULT-VALUE}.")
    int stalledWatchers;

    @Option(
            names = "--namespaces",
            paramLabel = "N",
            defaultValue = "1",
            description = "Changes go to this many namespaces in turn. Each watcher watches one of them, so it receives"
                    + " one change in N. Default: ${DEFAULT-VALUE}.")
    int namespaces;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Changes per second to aim at; fewer if the quorum takes fewer. Default: ${DEFAULT-VALUE}.")
    int rate;

    @Option(
            names = "--together",
            paramLabel = "N",
            defaultValue = "1",
            description = "Changes of one transaction, 1 to " + CHANGES_PER_TRANSACTION_MAX
                    + "; 1: each is a call of its own. A"
                    + " transaction's changes go to one namespace after the other. Default: ${DEFAULT-VALUE}.")
    int changesPerTransaction;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Every round measures every load once, with and without the stalled watchers, in alternating"
                    + " order; medians are reported. Default: ${DEFAULT-VALUE}.")
    int rounds;

    @Option(
            names = "--shards",
            split = ",",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Page through this many shards, each number in its own namespace, which is filled first and kept; 0"
                            + " skips the paging measurement. Default: ${DEFAULT-VALUE}.")
    List<Integer> shards = List.of();

    @Option(
            names = "--paging-rate",
            paramLabel = "N",
            defaultValue = "100",
            description = "Changes per second to aim at while paging. Default: ${DEFAULT-VALUE}.")
    int pagingRate;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            defaultValue = "bench-results",
            description = "Where " + RESULTS_FILE + " goes. Default: ${DEFAULT-VALUE}.")
    Path out = Path.of("");

    /** Returns 0, or 1 if a watcher received wrong events or a page was wrong. */
    @Override
    public Integer call() throws IOException, InterruptedException {
        OptionValues options = measurement.values();
        watchers.forEach(optionValue -> options.requireRange("--watchers", 0, optionValue, 100_000));
        options.requireRange("--stalled", 0, stalledWatchers, 10_000);
        options.requireRange("--namespaces", namespaces, 10_000);
        options.requireRange("--rate", rate, 100_000);
        options.requireRange("--together", changesPerTransaction, CHANGES_PER_TRANSACTION_MAX);
        options.requireRange("--paging-rate", pagingRate, 100_000);
        options.requireRange("--rounds", rounds, 1_000);
        options.requireRange("--value-bytes", measurement.valueBytes, Dataset.VALUE_BYTES_MAX);
        shards.forEach(optionValue -> options.requireRange("--shards", 0, optionValue, 1_000_000));
        Duration duration = options.duration("--duration", measurement.duration);
        Duration warmup = options.duration("--warmup", measurement.warmup);
        RunningQuorum runningQuorum = RunningQuorum.find(quorum.context);
        TargetNode watchedNode = options.resolveNode(runningQuorum, node);
        SampleFile file = SampleFile.inDirectory(out, RESULTS_FILE);
        List<WatchSample> watchSamples = new ArrayList<>();
        List<PagingSample> pagingSamples = new ArrayList<>();
        // The sections of the results file. A "walk" is one pass through all pages of a listing.
        Map<String, List<?>> samples = Map.of("watches", watchSamples, "walks", pagingSamples);
        try (MeshKitClient client = runningQuorum.context().toBuilder()
                .settings(SETTINGS)
                .transport(TransportMode.GRPC)
                .build()) {
            List<Dataset> datasets = IntStream.range(0, namespaces)
                    .mapToObj(i -> dataset("-ns" + i, Math.ceilDiv(WATCHED_KEYS, namespaces)))
                    .toList();
            WatchFanOut fanOut = new WatchFanOut(client, SETTINGS, datasets, watchedNode);
            WatchFanOut.WriteLoad writeLoad = new WatchFanOut.WriteLoad(rate, changesPerTransaction);
            for (int round = 1; round <= rounds; round++) {
                for (int watcherCount : watchers) {
                    for (int stalledCount : stalledCounts(round)) {
                        if (watcherCount > 0) {
                            watchSamples.add(
                                    fanOut.run(watcherCount, stalledCount, writeLoad, round, warmup, duration));
                            printProgress(options.progress(), watchSamples.getLast());
                            file.save(samples);
                        }
                    }
                }
            }
            for (int count : shards) {
                if (count > 0) {
                    LocalNodes allNodes = runningQuorum.localNodes(runningQuorum.nodeNames());
                    pagingSamples.add(new PagingBenchmark(client, SETTINGS, dataset("-" + count, count), allNodes)
                            .run(pagingRate));
                    file.save(samples);
                }
            }
        }
        PrintWriter stdout = options.stdout();
        if (!watchSamples.isEmpty()) {
            stdout.println(WatchTable.formatWatches(watchSamples));
        }
        if (!pagingSamples.isEmpty()) {
            stdout.println(WatchTable.formatPaging(pagingSamples));
        }
        stdout.println("Everything: " + file.path());
        stdout.flush();
        boolean passed = watchSamples.stream().allMatch(WatchSample::passed)
                && pagingSamples.stream().allMatch(PagingSample::passed);
        return passed ? 0 : ErrorCode.INTERNAL.exitCode();
    }

    private Dataset dataset(String suffix, int keys) {
        return Dataset.of(NAMESPACE + suffix, keys, measurement.valueBytes);
    }

    /**
     * Returns the numbers of stalled (non-reading) watchers to measure with: none, and the configured number. The order
     * alternates between rounds, so that warm-up and data growth affect both equally.
     */
    private List<Integer> stalledCounts(int round) {
        if (stalledWatchers == 0) {
            return List.of(0);
        }
        return round % 2 == 1 ? List.of(0, stalledWatchers) : List.of(stalledWatchers, 0);
    }

    private static void printProgress(Progress progress, WatchSample sample) {
        progress.print(
                "round %d: %d watchers, %d stalled: %,.0f changes/s, %,.0f events/s, p50 %.1f ms, p99 %.1f ms, lag p99"
                        + " %.2f ms, wrong: %d, missing: %d, failed changes: %d",
                sample.round(),
                sample.watchers(),
                sample.stalled(),
                sample.changesPerSecond(),
                sample.deliveredPerSecond(),
                sample.p50Ms(),
                sample.p99Ms(),
                sample.lagP99Ms(),
                sample.wrong(),
                sample.missing(),
                sample.failedChanges());
    }
}
