package io.meshkit.server.observe;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.server.observe.MetricFamily.Type;
import io.meshkit.server.runtime.telemetry.Buckets;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Passes a metric registry to Prometheus's library, which writes the text format. {@link MetricFamilies} supplies the
 * types and help texts.
 *
 * <p>A metric's name in the registry is its series: {@code name} or {@code name{label="value"}}. In a value, a
 * backslash escapes a quote, a backslash or a line break.
 */
public final class PrometheusExporter {
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]++|\\\\[\"\\\\n])*+)\"");

    private PrometheusExporter() {}

    /**
     * Renders all metrics.
     *
     * @param ratisValues the current values of the metrics of Ratis, the Raft library
     */
    public static String render(MetricRegistry registry, Map<String, Number> ratisValues) {
        Map<String, Map<Labels, Metric>> seriesByName = new HashMap<>();
        registry.getMetrics().forEach((series, metric) -> {
            int brace = series.indexOf('{');
            seriesByName
                    .computeIfAbsent(brace < 0 ? series : series.substring(0, brace), name -> new HashMap<>())
                    .put(brace < 0 ? Labels.EMPTY : parseLabels(series.substring(brace)), metric);
        });
        List<MetricSnapshot> snapshots = new ArrayList<>(RatisMetricFamilies.snapshots(ratisValues));
        seriesByName.forEach((name, series) -> snapshots.add(snapshot(name, series)));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(out, new MetricSnapshots(snapshots));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    private static Labels parseLabels(String text) {
        Labels.Builder labels = Labels.builder();
        LABEL.matcher(text)
                .results()
                .forEach(label -> labels.label(label.group(1), label.group(2).translateEscapes()));
        return labels.build();
    }

    private static MetricSnapshot snapshot(String name, Map<Labels, Metric> series) {
        MetricFamily family = MetricFamilies.find(name);
        MetricMetadata metadata = new MetricMetadata(name, family == null ? "" : family.help());
        List<HistogramSnapshot.HistogramDataPointSnapshot> histograms = new ArrayList<>();
        Map<Labels, Double> values = new HashMap<>();
        series.forEach((labels, metric) -> {
            switch (metric) {
                case Buckets buckets -> histograms.add(buckets.snapshot(labels));
                case Gauge<?> gauge -> {
                    if (gauge.getValue() instanceof Number number) {
                        values.put(labels, number.doubleValue());
                    }
                }
                case Counting counting -> values.put(labels, (double) counting.getCount());
                default -> throw new IllegalArgumentException(name + " has an unsupported metric type");
            }
        });
        return histograms.isEmpty()
                ? counterOrGauge(metadata, family == null ? Type.GAUGE : family.type(), values)
                : new HistogramSnapshot(metadata, histograms);
    }

    static MetricSnapshot counterOrGauge(MetricMetadata metadata, Type type, Map<Labels, Double> values) {
        if (type == Type.COUNTER) {
            List<CounterDataPointSnapshot> points = new ArrayList<>();
            values.forEach((labels, value) -> points.add(new CounterDataPointSnapshot(value, labels, null, 0)));
            return new CounterSnapshot(metadata, points);
        }
        List<GaugeDataPointSnapshot> points = new ArrayList<>();
        values.forEach((labels, value) -> points.add(new GaugeDataPointSnapshot(value, labels, null)));
        return new GaugeSnapshot(metadata, points);
    }
}
