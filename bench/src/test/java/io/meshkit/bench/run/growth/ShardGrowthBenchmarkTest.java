package io.meshkit.bench.run.growth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.meshkit.api.RegistryException;
import io.meshkit.bench.run.MapDriver;
import io.meshkit.bench.run.quorum.BenchProgress;
import io.meshkit.bench.run.quorum.LocalNodes;
import io.meshkit.bench.run.quorum.Machine;
import io.meshkit.bench.run.quorum.ProcFiles;
import io.meshkit.bench.run.watch.WatchSample;
import io.meshkit.bench.systems.BenchmarkWorkload;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.bench.systems.Driver;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Both parts of a run, against systems of one map. */
@Timeout(60)
@ResourceLock(MapDriver.COMMON_POOL)
class ShardGrowthBenchmarkTest {
    private static final Duration SHORT = Duration.ofMillis(200);

    @TempDir
    Path root;

    private final MapDriver shards = new MapDriver();
    private final Map<String, MapDriver> namespaces = new HashMap<>();
    private final List<MapDriver> opened = new ArrayList<>();
    private final StringWriter said = new StringWriter();

    @BeforeEach
    void prepare() {
        shards.putAllMax = 10;
    }

    private static GrowthPlan plan(List<Integer> sizes, List<Integer> watchers) {
        return new GrowthPlan(
                sizes,
                List.of(BenchmarkWorkload.PUT, BenchmarkWorkload.READ_LINEARIZABLE, BenchmarkWorkload.LIST),
                2,
                Duration.ZERO,
                SHORT,
                100,
                watchers,
                200,
                Duration.ZERO);
    }

    private GrowthResults run(GrowthPlan plan) throws IOException, InterruptedException {
        GrowthResults results = results(plan);
        new ShardGrowthBenchmark(run(results, dataset -> {
                    MapDriver driver = shards.withKeys(dataset.keys());
                    opened.add(driver);
                    return driver;
                }))
                .run();
        return results;
    }

    private GrowthContext run(GrowthResults results, Function<Dataset, Driver> drivers) {
        return new GrowthContext(
                results.plan(),
                drivers,
                new LocalNodes(root, List.of(), ProcFiles.ofThisMachine()),
                results,
                new GrowthFiles(root),
                new BenchProgress(new PrintWriter(said)));
    }

    private static GrowthResults results(GrowthPlan plan) {
        return new GrowthResults(plan, "", Machine.current("", List.of()), null, Instant.EPOCH);
    }

    private List<String> steps() {
        return opened.stream().flatMap(driver -> driver.steps.stream()).toList();
    }

    @Test
    void run_fillsUpToEachSize_andMeasuresEveryWorkThere() throws Exception {
        GrowthResults results = run(plan(List.of(25, 40), List.of()));
        assertThat(steps()).containsExactly("0-9", "10-19", "20-24", "25-34", "35-39");
        assertThat(shards.records).hasSize(40);
        assertThat(results.sizes()).extracting(SizeStep::shards).containsExactly(25, 40);
        assertThat(results.sizes()).extracting(SizeStep::shardsWritten).containsExactly(25, 15);
        // The map has no lists.
        assertThat(results.sizes())
                .allSatisfy(step -> assertThat(step.samples())
                        .extracting(sample -> sample.cell().workload())
                        .containsExactly(BenchmarkWorkload.PUT, BenchmarkWorkload.READ_LINEARIZABLE));
        assertThat(results.passed()).isTrue();
        assertThat(root.resolve("growth.json")).hasContent(results.toJson());
        assertThat(root.resolve("growth.md")).hasContent(GrowthTable.format(results));
        assertThat(root.resolve("growth-shards.svg")).hasContent(GrowthPlots.plotByShards(results));
        assertThat(root.resolve("growth-watchers.svg")).doesNotExist();
        assertThat(said.toString()).contains("skipped the unsupported workload list");
    }

    @Test
    void run_afterAnEarlierOne_writesWhatIsMissingAndWhatMayBe() throws Exception {
        run(plan(List.of(200), List.of()));
        opened.clear();
        GrowthResults results = run(plan(List.of(200, 210), List.of()));
        // Eight steps of ten keys may have been in flight when the earlier one ended.
        assertThat(steps().getFirst()).isEqualTo("120-129");
        assertThat(results.sizes()).extracting(SizeStep::shardsWritten).containsExactly(80, 10);
    }

    @Test
    void run_moreThereThanTheFirstSize_isRefusedByNumber_andWritesNothing() throws Exception {
        run(plan(List.of(30), List.of()));
        opened.clear();
        assertThatThrownBy(() -> run(plan(List.of(20, 50), List.of())))
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        refused -> assertThat(refused.detail().getHint()).contains("Begin --shards with 30 or more"));
        assertThat(steps()).isEmpty();
    }

    @Test
    void run_whatWasMeasuredBeforeAFailure_isInTheFile() throws Exception {
        GrowthPlan plan = plan(List.of(10, 20), List.of());
        GrowthResults results = results(plan);
        ShardGrowthBenchmark growth = new ShardGrowthBenchmark(run(results, dataset -> {
            MapDriver driver = shards.withKeys(dataset.keys());
            if (dataset.keys() == 20 && !shards.records.isEmpty()) {
                driver.failures.add(new IllegalArgumentException("there is no room"));
            }
            return driver;
        }));
        assertThatThrownBy(growth::run).hasMessage("there is no room");
        assertThat(Files.readString(root.resolve("growth.json"))).contains("\"read-linearizable\"", "\"written\": 10");
    }

    private GrowthResults watch(GrowthPlan plan, WatcherGrowthBenchmark.WatchMeasurement measure) throws Exception {
        GrowthResults results = results(plan);
        GrowthContext run = run(
                results,
                dataset -> dataset.namespace().equals(plan.namespace())
                        ? shards
                        : namespaces.computeIfAbsent(dataset.namespace(), any -> new MapDriver()));
        new WatcherGrowthBenchmark(run, measure).run();
        return results;
    }

    private static WatchSample sample(int watchers) {
        return new WatchSample(watchers, 200, 1, 2_000, 1, 2, 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    }

    @Test
    void watches_tenShareANamespace_andNothingWatchedStays() throws Exception {
        List<Integer> shared = new ArrayList<>();
        GrowthResults results = watch(plan(List.of(100), List.of(5, 10, 25)), (watchers, datasets) -> {
            shared.add(datasets.size());
            datasets.forEach(dataset -> namespaces.get(dataset.namespace()).put(0, 1));
            return sample(watchers);
        });
        assertThat(shared).containsExactly(1, 1, 3);
        assertThat(results.watches()).extracting(WatchStep::watchers).containsExactly(5, 10, 25);
        assertThat(results.passed()).isTrue();
        assertThat(namespaces).hasSize(3);
        assertThat(namespaces.values())
                .allSatisfy(each -> assertThat(each.records).isEmpty());
        assertThat(Files.readString(root.resolve("growth.json"))).isEqualTo(results.toJson());
    }

    @Test
    void watches_meshIsFull_makesRoomFromTheEnd() throws Exception {
        int most = WatcherGrowthBenchmark.SHARDS_MAX;
        for (int key = most - 5; key < most; key++) {
            shards.put(key, 1);
        }
        watch(plan(List.of(most), List.of(30)), (watchers, datasets) -> {
            assertThat(shards.records).containsOnlyKeys(most - 5, most - 4);
            return sample(watchers);
        });
        assertThat(said.toString()).contains("deleting 3 shards: a mesh holds at most 1,000,000");
    }

    @Test
    void watches_refused_saysWhichSettingToRaise_andMeasuresOn() throws Exception {
        GrowthResults results = watch(plan(List.of(100), List.of(10, 20)), (watchers, datasets) -> {
            if (watchers == 10) {
                throw new IllegalStateException("a watch has ended", Status.RESOURCE_EXHAUSTED.asException());
            }
            return sample(watchers);
        });
        assertThat(results.watches().getFirst().failure())
                .startsWith("a watch has ended")
                .contains("OMNIRELAY_WATCH_WATCHERS_MAX");
        assertThat(results.watches().getLast().passed()).isTrue();
        assertThat(results.passed()).isFalse();
    }

    @Test
    void watches_moreThanANodeTakesByDefault_saysSoBefore() throws Exception {
        watch(plan(List.of(100), List.of(10_001)), (watchers, datasets) -> {
            assertThat(said.toString()).contains("watch.watchers-max");
            return sample(watchers);
        });
    }

    @Test
    void watches_none_touchNothing() throws Exception {
        watch(plan(List.of(100), List.of()), (watchers, datasets) -> sample(watchers));
        assertThat(namespaces).isEmpty();
    }
}
