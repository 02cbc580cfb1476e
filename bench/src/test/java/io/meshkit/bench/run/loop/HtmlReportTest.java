package io.meshkit.bench.run.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.bench.run.fleet.FleetPhase;
import io.meshkit.bench.run.quorum.FsyncLatency;
import io.meshkit.bench.run.quorum.KernelCounts;
import io.meshkit.bench.run.quorum.Machine;
import io.meshkit.bench.systems.BenchmarkWorkload;
import io.meshkit.process.Conditions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class HtmlReportTest {
    private static final BenchmarkPlan.Cell PUT_64 = new BenchmarkPlan.Cell(BenchmarkWorkload.PUT, 64);
    private final Results results = new Results(
            new BenchmarkPlan(
                    List.of(BenchmarkWorkload.PUT, BenchmarkWorkload.FAILOVER),
                    List.of(64),
                    /* arrivals= */ List.of(),
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(10),
                    3,
                    Duration.ZERO,
                    2,
                    10_000,
                    1024,
                    100),
            new Machine(2, "os", "vm <x>", "", List.of()),
            new FsyncLatency(Path.of("data"), 1000, 0.1, 0.5),
            Instant.parse("2026-01-01T00:00:00Z"));

    @Test
    void reports_withRoundTripTime_showTheConditionsAndRoundTrips() {
        results.add(sample("etcd", 1, 100));
        assertThat(TextReport.format(results) + HtmlReport.render(results)).doesNotContain("RTT", "round trip");
        assertThat(results.toJson()).contains("\"p50RoundTrips\": null", "\"conditions\": null");

        Duration halfTheLatency =
                Duration.ofNanos(Math.round(results.summaries().getFirst().p50Ms() * 1e6 / 2));
        results.setConditions(
                new MeasuredConditions(new Conditions(halfTheLatency, Duration.ofMillis(20), 1, 0), 40.25));

        String conditions = "20 ms added to each sync, 1 % packet loss. Measured round trip: 40.25 ms.";
        assertThat(TextReport.format(results)).contains("p50 RTT", " 2.00 ", conditions);
        assertThat(HtmlReport.render(results)).contains("(2.00 round trips)", conditions);
        assertThat(results.toJson()).contains("\"measuredRttMs\": 40.25").doesNotContain("\"p50RoundTrips\": null");
    }

    @Test
    void of_twoSystems_showsTheRatioOfMediansAndItsSpread() {
        results.setDescription("meshkit/grpc", "ours");
        results.setDescription("etcd", "theirs");
        results.add(sample("meshkit/grpc", 1, 300));
        results.add(sample("etcd", 1, 100));
        results.add(sample("meshkit/grpc", 2, 500));
        results.add(sample("etcd", 2, 300));
        String page = HtmlReport.render(results);
        assertThat(page)
                .contains("meshkit/grpc : etcd")
                .contains("<td class=good>2.00 (1.67 to 3.00)</td>")
                .contains("vm &lt;x&gt;")
                .contains("3 whole rounds before them were for warming up")
                .contains("<svg")
                .doesNotContain("http://")
                .doesNotContain("https://")
                .doesNotContain("<script");
    }

    @Test
    void of_fleet_showsItsPhases_asDoesTheTable() {
        results.add(new FleetPhase(
                "etcd", 3_000, "steady", 31.8, 0, 0.7, 0.4, 200L << 20, 1, 2, 3, 2_999, 3_000, 8.2, null, "etcd-2"));

        assertThat(HtmlReport.render(results))
                .contains("A fleet of 3000 instances")
                .contains("<td>200</td><td>1</td><td>2</td><td>3</td><td>2999/3000</td><td>8</td><td>–</td>");
        assertThat(TextReport.format(results))
                .containsPattern("etcd +steady +31.8 +0.70 +0.40 +200 +1 +2 +3 +2999/3000 +8 +- +etcd-2");
    }

    @Test
    void of_timeThatDidNotHappen_isADash() {
        results.addRecoveryTime("etcd", BenchmarkWorkload.FAILOVER, Double.NaN);
        assertThat(HtmlReport.render(results)).contains("<td>etcd</td><td>failover</td><td>–</td><td>[–]</td>");
    }

    @Test
    void ratios_otherSystemMissing_isNull() {
        results.add(sample("meshkit/grpc", 1, 300));
        assertThat(ThroughputRatio.compare(results, PUT_64, "meshkit/grpc", "etcd"))
                .isNull();
    }

    private static Sample sample(String system, int round, int operations) {
        Histogram latency = new Histogram(3);
        latency.recordValueWithCount(1_000_000, operations);
        return new Sample(
                system,
                PUT_64,
                round,
                "",
                new OperationStats(latency, 1_000_000_000, 0, Map.of()),
                List.of(),
                List.of(),
                1,
                0,
                List.of(),
                KernelCounts.NONE);
    }
}
