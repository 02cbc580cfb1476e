package io.meshkit.server.observe;

import io.meshkit.server.observe.MetricFamily.Type;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.Quantile;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates a snapshot of Apache Ratis's metrics into the node's Prometheus families. It maps Ratis's names, moves the
 * member ids in them into labels, and converts milliseconds to seconds. Ratis's timers provide quantiles instead of
 * buckets, so they become summaries. Metrics that no family names are not exported.
 */
final class RatisMetricFamilies {
    private static final double SECONDS_PER_MS = 1e-3;

    private RatisMetricFamilies() {}

    static List<MetricSnapshot> snapshots(Map<String, Number> ratisValues) {
        return MetricFamilies.ALL.stream()
                .filter(family -> !family.ratisMetric().isEmpty())
                .map(family -> snapshot(family, ratisValues))
                .toList();
    }

    private static MetricSnapshot snapshot(MetricFamily family, Map<String, Number> ratisValues) {
        MetricMetadata metadata = new MetricMetadata(family.name(), family.help());
        double scale = family.unit().equals("seconds") ? SECONDS_PER_MS : 1;
        if (family.type() != Type.SUMMARY) {
            return PrometheusExporter.counterOrGauge(metadata, family.type(), select(ratisValues, family, "", scale));
        }
        Map<Labels, Double> counts = select(ratisValues, family, ".count", 1);
        List<SummaryDataPointSnapshot> points = new ArrayList<>();
        select(ratisValues, family, ".p99_ms", scale)
                .forEach((labels, p99) -> points.add(SummaryDataPointSnapshot.builder()
                        .labels(labels)
                        .quantiles(Quantiles.of(new Quantile(0.99, p99)))
                        .count(Objects.requireNonNull(counts.get(labels)).longValue())
                        .build()));
        return new SummarySnapshot(metadata, points);
    }

    /** Returns the scaled values whose names are the family's Ratis name followed by the suffix. */
    private static Map<Labels, Double> select(
            Map<String, Number> ratisValues, MetricFamily family, String suffix, double scale) {
        // Match the name literally, except that * becomes a group that captures the member id.
        Pattern names =
                Pattern.compile(Pattern.quote(family.ratisMetric() + suffix).replace("*", "\\E(.+)\\Q"));
        Map<Labels, Double> values = new HashMap<>();
        ratisValues.forEach((name, value) -> {
            Matcher matcher = names.matcher(name);
            if (matcher.matches()) {
                Labels labels = family.labels().isEmpty()
                        ? Labels.EMPTY
                        : Labels.of(family.labels().getFirst(), matcher.group(1));
                values.put(labels, value.doubleValue() * scale);
            }
        });
        return values;
    }
}
