package io.meshkit.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.observe.MetricFamily.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The table keeps Prometheus's conventions, and {@code docs/reference/metrics.md} is what it says. */
class MetricFamiliesTest {
    private static final Path PAGE = Path.of("../docs/reference/metrics.md");

    static List<MetricFamily> families() {
        return MetricFamilies.ALL;
    }

    @ParameterizedTest
    @MethodSource("families")
    void family_keepsTheConventions(MetricFamily family) {
        assertThat(family.name())
                .matches("(mesh|meshkit|omnirelay)(_[a-z0-9]+)+")
                .doesNotMatch(".*_(ms|millis|minutes|hours|days|kb|mb|count|sum|bucket)(_.*)?");
        assertThat(family.name().endsWith("_total")).isEqualTo(family.type() == Type.COUNTER);
        assertThat(family.help()).endsWith(".").doesNotContain("\n", "\\", "\"");
        assertThat(family.labels())
                .allMatch(label -> label.matches("[a-z]+(_[a-z]+)*"))
                .doesNotContain("le", "quantile");
    }

    @Test
    void names_areThereOnce() {
        assertThat(families()).extracting(MetricFamily::name).doesNotHaveDuplicates();
    }

    @Test
    void page_isWhatTheTableSays() throws Exception {
        String wanted = page();
        if (Boolean.getBoolean("golden.update")) {
            Files.writeString(PAGE, wanted);
        }
        assertThat(Files.readString(PAGE))
                .as("rewrite it with -Dtest.jvm.args=-Dgolden.update=true")
                .isEqualTo(wanted);
    }

    @ParameterizedTest
    @MethodSource("families")
    void page_listsEveryMetric(MetricFamily family) {
        assertThat(page()).contains(row(family));
    }

    private static String page() {
        return """
                # Metrics of a server

                This page is generated from the table of metrics by `MetricFamiliesTest`. Every node serves `GET /metrics` in
                Prometheus's text format to callers with the scope `mesh.observe`. [Monitoring](../operations/monitoring.md#metrics-and-alerts) has the configuration of Prometheus,
                alerts and dashboards.

                - Times are in seconds and sizes in bytes; the name says so.
                - "The leader's" metrics are 0 or missing on other nodes: take the maximum over the nodes of a quorum.
                - Counters begin at 0 when a node starts; `rate` and `increase` allow for that.
                - A histogram has buckets, which can be added up over nodes. A summary has only the quantile 0.99 and a count: the Raft
                  library computes it.

                """
                + section("Raft", RaftFamilies.ALL)
                + section("Records, disk, leases, shards and watches", StateFamilies.ALL)
                + section("Regions", RegionFamilies.ALL)
                + section("Services, xDS and DNS", DiscoveryFamilies.ALL)
                + section("Probes and experiments", ProbeFamilies.ALL)
                + section("Calls, access, certificates and transport", CallFamilies.ALL);
    }

    private static String section(String title, List<MetricFamily> families) {
        return "## " + title + "\n| metric | type | labels | meaning |\n|---|---|---|---|\n"
                + families.stream().map(MetricFamiliesTest::row).collect(Collectors.joining())
                + (families == CallFamilies.ALL ? "" : "\n");
    }

    private static String row(MetricFamily family) {
        return "| `" + family.name() + "` | " + family.type().label() + " | " + String.join(", ", family.labels())
                + " | " + family.help() + " |\n";
    }
}
