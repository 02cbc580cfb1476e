package io.meshkit.bench.run.loop;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.meshkit.bench.run.quorum.KernelCounts;
import io.meshkit.bench.run.quorum.Machine;
import io.meshkit.bench.systems.BenchmarkWorkload;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WarmUpTest {
    private static final BenchmarkPlan.Cell PUT = new BenchmarkPlan.Cell(BenchmarkWorkload.PUT, 1);
    private static final BenchmarkPlan.Cell LIST = new BenchmarkPlan.Cell(BenchmarkWorkload.LIST, 1);
    private static final Duration ROUND = Duration.ofSeconds(10);

    private final WarmUp warmUp = new WarmUp();

    /** Each round is puts per second and busy compiler threads. The lists never change. */
    @ParameterizedTest
    @CsvSource({
        "100/0 100/0 100/0, false",
        "100/0 100/0 100/0 100/0, true",
        "100/0 60/0 105/0 90/0, true",
        "100/0 100/0 100/0 120/0, false",
        "100/2 100/0 100/0 100/0.5 100/0 100/0, false",
        "100/2 200/1 300/0.5 300/0 310/0.05 290/0, true"
    })
    void settles_afterThreeRoundsWithoutGainOrCompilation(String rounds, boolean isSettled) {
        for (String round : rounds.split(" ", -1)) {
            String[] figures = round.split("/", -1);
            warmUp.addRound(
                    List.of(sample("meshkit", PUT, Integer.parseInt(figures[0])), sample("meshkit", LIST, 10)),
                    Double.parseDouble(figures[1]),
                    ROUND);
        }
        assertThat(warmUp.isSettled()).isEqualTo(isSettled);
    }

    @Test
    void reports_haveColdAndWarmFigures_andSayWhatHasNotSettled() {
        BenchmarkPlan plan = new BenchmarkPlan(
                List.of(BenchmarkWorkload.PUT), List.of(1), List.of(), Duration.ZERO, ROUND, 0, ROUND, 1, 1, 1, 1);
        Results results = new Results(plan, Machine.current("", List.of()), null, Instant.EPOCH);
        results.setDescription("meshkit", "");
        results.setDescription("etcd", "");
        results.addWarmup(sample("meshkit", PUT, 100));
        results.addWarmup(sample("etcd", PUT, 400));
        results.addWarmup(sample("meshkit", PUT, 200));
        results.add(sample("meshkit", PUT, 450));
        results.add(sample("etcd", PUT, 500));
        warmUp.addRound(List.of(), 1, ROUND);
        results.warmUps().put("meshkit", warmUp);

        assertThat(TextReport.format(results))
                .containsPattern("meshkit +put +1 +100 +450 +0.25 +0.90 ")
                .contains("divided by that of etcd", "meshkit had NOT settled after 10 s");
        assertThat(HtmlReport.render(results)).contains("<td>100</td><td>450</td><td>0.25</td><td>0.90</td>");
        assertThat(JsonParser.parseString(results.toJson()).getAsJsonObject().get("untilWarm"))
                .hasToString("[{\"system\":\"meshkit\",\"settled\":false,\"rounds\":1,\"elapsedMs\":10000}]");
    }

    private static Sample sample(String system, BenchmarkPlan.Cell cell, int perSecond) {
        Histogram latency = new Histogram(3);
        latency.recordValueWithCount(1_000_000, perSecond);
        OperationStats stats = new OperationStats(latency, 1_000_000_000, 0, Map.of());
        return new Sample(system, cell, 1, "", stats, List.of(), List.of(), 0, 0, List.of(), KernelCounts.NONE);
    }
}
