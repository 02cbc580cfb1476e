package io.meshkit.bench.run.loop;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.meshkit.bench.run.MapDriver;
import io.meshkit.bench.run.quorum.BenchProgress;
import io.meshkit.bench.run.quorum.LocalNodes;
import io.meshkit.bench.run.quorum.Machine;
import io.meshkit.bench.run.quorum.ProcFiles;
import io.meshkit.bench.systems.BenchmarkWorkload;
import io.meshkit.bench.systems.Driver;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

@Timeout(60)
@ResourceLock(MapDriver.COMMON_POOL)
class RunnerTest {
    @TempDir
    Path root;

    private final BenchmarkPlan plan = new BenchmarkPlan(
            List.of(BenchmarkWorkload.PUT),
            List.of(1),
            /* arrivals= */ List.of(),
            Duration.ZERO,
            Duration.ofMillis(20),
            2,
            Duration.ZERO,
            1,
            2,
            100,
            1);

    @Test
    void measure_atAFollower_reportsAnElectionAndChoosesAgain() throws Exception {
        MapDriver nodeA = new MapDriver();
        MapDriver nodeB = new MapDriver();
        Iterator<String> leaders = List.of("a", "b", "b", "b").iterator();
        BenchmarkTarget.Pinning pinning = new BenchmarkTarget.Pinning() {
            @Override
            public String findLeader() {
                return leaders.next();
            }

            @Override
            public String chooseNode(String leader) {
                return leader.equals("a") ? "b" : "a";
            }

            @Override
            public Driver clientOf(String node) {
                return node.equals("a") ? nodeA : nodeB;
            }

            @Override
            public void close() {}
        };
        BenchmarkTarget target = new BenchmarkTarget(
                "map",
                nodeA,
                new LocalNodes(root, List.of(), ProcFiles.ofThisMachine()),
                /* writesKeys= */ false,
                pinning);
        Runner runner = new Runner(plan, List.of(target), new BenchProgress(new PrintWriter(new StringWriter())));
        BenchmarkPlan.Cell puts = plan.cells().getFirst();

        Sample duringElection = Objects.requireNonNull(runner.measure(target, puts, 1));
        assertThat(duringElection.stats().errors()).containsOnlyKeys(Runner.LEADER_CHANGED);
        assertThat(nodeA.records).isEmpty();
        assertThat(nodeB.records).isNotEmpty();

        Sample afterElection = Objects.requireNonNull(runner.measure(target, puts, 2));
        assertThat(afterElection.stats().errors()).isEmpty();
        assertThat(nodeA.records).isNotEmpty();
    }

    @Test
    void run_untilWarm_stopsAtTheTimeLimit_andKeepsTheColdRound() throws Exception {
        BenchmarkPlan untilWarm = new BenchmarkPlan(
                List.of(BenchmarkWorkload.PUT),
                List.of(1),
                List.of(),
                Duration.ZERO,
                Duration.ofMillis(20),
                0,
                Duration.ofMillis(1),
                1,
                2,
                100,
                1);
        Results results = new Results(untilWarm, Machine.current("", List.of()), null, Instant.EPOCH);
        BenchmarkTarget target = new BenchmarkTarget(
                "map", new MapDriver(), new LocalNodes(root, List.of(), ProcFiles.ofThisMachine()), true);

        new Runner(untilWarm, List.of(target), new BenchProgress(new PrintWriter(new StringWriter())))
                .run(results, root.resolve("bench.json"));

        assertThat(ColdAndWarm.rows(results)).hasSize(1);
        assertThat(TextReport.format(results)).containsPattern("map had NOT settled after \\d+ s \\(2 rounds\\)");
    }

    @Test
    void run_warmupRounds_areInTheFileAndInNoFigure() throws Exception {
        Results results = new Results(plan, Machine.current("", List.of()), null, Instant.EPOCH);
        StringWriter said = new StringWriter();
        Runner runner = new Runner(
                plan,
                List.of(new BenchmarkTarget(
                        "map", new MapDriver(), new LocalNodes(root, List.of(), ProcFiles.ofThisMachine()), true)),
                new BenchProgress(new PrintWriter(said)));
        runner.loadKeys();
        Path file = root.resolve("bench.json");
        runner.run(results, file);
        assertThat(results.summaries())
                .singleElement()
                .satisfies(summary -> assertThat(summary.rounds()).isEqualTo(1));
        JsonObject json = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
        assertThat(json.getAsJsonArray("warmups")).hasSize(2);
        assertThat(said.toString())
                .contains("  1/3 warm-up round 1 map put", "  2/3 warm-up round 2 map put", "  3/3 round 1 map put");
    }
}
