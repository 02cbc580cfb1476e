package io.meshkit.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.server.observe.MetricFamily.Type;
import io.meshkit.server.runtime.telemetry.Buckets;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PrometheusExporterTest {
    private final MetricRegistry registry = new MetricRegistry();

    private String text(Map<String, Number> ratis) {
        return PrometheusExporter.render(registry, ratis);
    }

    @Test
    void render_seriesOfOneName_standTogetherUnderOneType() {
        registry.counter("meshkit_dns_queries_total{code=\"REFUSED\"}").inc(2);
        registry.counter("meshkit_dns_queries_total{code=\"NOERROR\"}").inc();
        registry.register("undeclared", (Gauge<Number>) () -> 1.5);

        assertThat(text(Map.of())).endsWith("""
                # TYPE meshkit_dns_queries_total counter
                meshkit_dns_queries_total{code="NOERROR"} 1.0
                meshkit_dns_queries_total{code="REFUSED"} 2.0
                # TYPE undeclared gauge
                undeclared 1.5
                """);
    }

    @Test
    void render_metricOfTheTable_hasItsTypeAndHelp() {
        registry.register("meshkit_follower_read_rounds_total", (Gauge<Number>) () -> 3);

        assertThat(text(Map.of()))
                .startsWith("# HELP meshkit_follower_read_rounds_total Read index requests ")
                .endsWith(
                        "# TYPE meshkit_follower_read_rounds_total counter\nmeshkit_follower_read_rounds_total 3.0\n");
    }

    /** The library treats suffixes such as _total and _info specially, and refuses names that conflict. */
    @Test
    void render_allFamiliesTogether_keepTheirNamesAndTypes() {
        Map<String, Number> ratis = new HashMap<>();
        for (MetricFamily family : MetricFamilies.ALL) {
            String ratisName = family.ratisMetric().replace("*", "node-2");
            if (family.type() == Type.SUMMARY) {
                ratis.putAll(Map.of(ratisName + ".count", 1, ratisName + ".p99_ms", 1));
            } else if (!ratisName.isEmpty()) {
                ratis.put(ratisName, 1);
            } else {
                registry.register(family.name(), family.type() == Type.HISTOGRAM ? Buckets.counts() : new Counter());
            }
        }

        assertThat(text(ratis).lines().filter(line -> line.startsWith("# TYPE ")))
                .containsExactlyInAnyOrderElementsOf(MetricFamilies.ALL.stream()
                        .map(family ->
                                "# TYPE " + family.name() + " " + family.type().label())
                        .toList());
    }

    @Test
    void render_labelValues_keepTheirEscapesAndPunctuation() {
        String series = """
                g{empty="",path="C:\\\\new\\n\\"東京\\",x=\\"{y}\\"",step="client ports"}""";
        registry.register(series, (Gauge<Number>) () -> 1);

        assertThat(text(Map.of())).endsWith("\n" + series + " 1.0\n");
    }

    @Test
    void render_ratisGaugeInMilliseconds_isInSeconds() {
        assertThat(text(Map.of("log_appender.follower_node-2_rpc_response_time", 1_500)))
                .endsWith("\nmeshkit_raft_follower_silence_seconds{follower=\"node-2\"} 1.5\n");
    }

    @Test
    void render_histogram_isCumulativeAndInSeconds() {
        Buckets buckets = registry.register("d_seconds{verb=\"V\"}", Buckets.durations());
        buckets.record(250_000);
        buckets.record(300_000);
        buckets.record(60_000_000_000L);

        assertThat(text(Map.of()))
                .contains("# TYPE d_seconds histogram\n")
                .contains("d_seconds_bucket{verb=\"V\",le=\"2.5E-4\"} 1\n")
                .contains("d_seconds_bucket{verb=\"V\",le=\"10.0\"} 2\n")
                .contains("d_seconds_bucket{verb=\"V\",le=\"+Inf\"} 3\n")
                .contains("d_seconds_count{verb=\"V\"} 3\n");
    }

    @Test
    void render_ratisTimer_isASummaryInSecondsWithItsMemberAsALabel() {
        Map<String, Number> ratis = Map.of(
                "log_appender.node-2_latency.count", 7,
                "log_appender.node-2_latency.p99_ms", 250,
                "log_appender.node-2_latency_heartbeat.count", 9);

        assertThat(text(ratis)).endsWith("""
                # TYPE meshkit_raft_follower_append_duration_seconds summary
                meshkit_raft_follower_append_duration_seconds{follower="node-2",quantile="0.99"} 0.25
                meshkit_raft_follower_append_duration_seconds_count{follower="node-2"} 7
                """).doesNotContain("heartbeat", "node_2");
    }

    @Test
    void render_ratisMetric_isExportedOnlyIfAFamilyNamesIt() {
        assertThat(text(Map.of("replica.early_elections", 4, "server.retryCacheHitCount", 5)))
                .contains("\nmeshkit_raft_early_elections_total 4.0\n")
                .doesNotContain("replica", "retryCache");
    }

    @Test
    void render_notANumber_isSpelledAsPrometheusDoes() {
        registry.register("n", (Gauge<Number>) () -> Double.NaN);
        registry.register("p", (Gauge<Number>) () -> Double.POSITIVE_INFINITY);

        assertThat(text(Map.of())).contains("n NaN\n").contains("p +Inf\n");
    }
}
