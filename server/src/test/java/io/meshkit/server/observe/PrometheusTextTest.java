package io.meshkit.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PrometheusTextTest {
    private final MetricRegistry registry = new MetricRegistry();

    private String text(Map<String, Number> ratis) {
        return PrometheusText.render(registry, ratis);
    }

    @Test
    void of_seriesOfOneName_standTogetherUnderOneType() {
        registry.counter("a_total{x=\"2\"}").inc(2);
        registry.counter("a_total{x=\"1\"}").inc();
        registry.register("b", (Gauge<Number>) () -> 1.5);

        assertThat(text(Map.of())).isEqualTo("""
                # TYPE a_total counter
                a_total{x="1"} 1
                a_total{x="2"} 2
                # TYPE b gauge
                b 1.5
                """);
    }

    @Test
    void of_metricOfTheTable_hasItsTypeAndHelp() {
        registry.register("meshkit_follower_read_rounds_total", (Gauge<Number>) () -> 3);

        assertThat(text(Map.of()))
                .startsWith("# HELP meshkit_follower_read_rounds_total Read index requests ")
                .endsWith("# TYPE meshkit_follower_read_rounds_total counter\nmeshkit_follower_read_rounds_total 3\n");
    }

    @Test
    void of_histogram_isCumulativeAndInSeconds() {
        Buckets buckets = registry.register("d_seconds{verb=\"V\"}", Buckets.durations());
        buckets.record(250_000);
        buckets.record(300_000);
        buckets.record(60_000_000_000L);

        assertThat(text(Map.of()))
                .contains("# TYPE d_seconds histogram\n")
                .contains("d_seconds_bucket{verb=\"V\",le=\"2.5E-4\"} 1\n")
                .contains("d_seconds_bucket{verb=\"V\",le=\"10\"} 2\n")
                .contains("d_seconds_bucket{verb=\"V\",le=\"+Inf\"} 3\n")
                .contains("d_seconds_count{verb=\"V\"} 3\n");
    }

    @Test
    void of_ratisTimer_isASummaryInSecondsWithItsMemberAsALabel() {
        Map<String, Number> ratis = Map.of(
                "log_appender.node-2_latency.count", 7,
                "log_appender.node-2_latency.p99_ms", 250,
                "log_appender.node-2_latency_heartbeat.count", 9);

        assertThat(text(ratis)).endsWith("""
                # TYPE meshkit_raft_follower_append_duration_seconds summary
                meshkit_raft_follower_append_duration_seconds_count{follower="node-2"} 7
                meshkit_raft_follower_append_duration_seconds{follower="node-2",quantile="0.99"} 0.25
                """).doesNotContain("heartbeat", "node_2");
    }

    @Test
    void of_ratisMetric_isExportedOnlyIfAFamilyNamesIt() {
        assertThat(text(Map.of("replica.early_elections", 4, "server.retryCacheHitCount", 5)))
                .contains("\nmeshkit_raft_early_elections_total 4\n")
                .doesNotContain("replica", "retryCache");
    }

    @Test
    void of_notANumber_isSpelledAsPrometheusDoes() {
        registry.register("n", (Gauge<Number>) () -> Double.NaN);
        registry.register("p", (Gauge<Number>) () -> Double.POSITIVE_INFINITY);

        assertThat(text(Map.of())).contains("n NaN\n").contains("p +Inf\n");
    }
}
