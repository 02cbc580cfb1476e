package io.meshkit.server.observe;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.server.observe.MetricFamily.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Renders a metric registry in Prometheus's text format 0.0.4, with the types and help texts of {@link MetricFamilies}.
 *
 * <p>A metric's name in the registry is its series: {@code name} or {@code name{label="value"}}. Series of the same
 * name are grouped under one type, as the format requires.
 */
public final class PrometheusText {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final StringBuilder out = new StringBuilder(64 * 1024);

    private PrometheusText() {}

    private record Series(String labels, Metric metric) {}

    /**
     * Renders all metrics.
     *
     * @param ratisValues the current values of the metrics of Ratis, the Raft library
     */
    public static String render(MetricRegistry registry, Map<String, Number> ratisValues) {
        Map<String, List<Series>> byName = new TreeMap<>();
        new TreeMap<>(registry.getMetrics()).forEach((series, metric) -> {
            int brace = series.indexOf('{');
            String name = brace < 0 ? series : series.substring(0, brace);
            String labels = brace < 0 ? "" : series.substring(brace + 1, series.length() - 1);
            byName.computeIfAbsent(name, n -> new ArrayList<>()).add(new Series(labels, metric));
        });
        PrometheusText text = new PrometheusText();
        byName.forEach(text::writeFamily);
        new RatisMetrics(ratisValues).forEach(text::writeRatisFamily);
        return text.out.toString();
    }

    private void writeFamily(String name, List<Series> series) {
        MetricFamily family = MetricFamilies.find(name);
        Type type = family == null ? inferType(series.getFirst().metric()) : family.type();
        writeHeader(name, type, family == null ? "" : family.help());
        series.forEach(s -> writeSeries(name, s));
    }

    private void writeRatisFamily(MetricFamily family, List<RatisMetrics.Sample> samples) {
        writeHeader(family.name(), family.type(), family.help());
        samples.forEach(sample -> writeSample(family.name() + sample.suffix(), sample.labels(), sample.value()));
    }

    private void writeHeader(String name, Type type, String help) {
        if (!help.isEmpty()) {
            out.append("# HELP ").append(name).append(' ').append(help).append('\n');
        }
        out.append("# TYPE ").append(name).append(' ').append(type.label()).append('\n');
    }

    private static Type inferType(Metric metric) {
        return switch (metric) {
            case Buckets buckets -> Type.HISTOGRAM;
            case Counting counting -> Type.COUNTER;
            default -> Type.GAUGE;
        };
    }

    private void writeSeries(String name, Series series) {
        switch (series.metric()) {
            case Buckets buckets -> writeHistogram(name, series.labels(), buckets);
            case Gauge<?> gauge -> {
                if (gauge.getValue() instanceof Number number) {
                    writeSample(name, series.labels(), number.doubleValue());
                }
            }
            case Counting counting -> writeSample(name, series.labels(), counting.getCount());
            default -> throw new IllegalArgumentException(name + " has an unsupported metric type");
        }
    }

    private void writeHistogram(String name, String labels, Buckets buckets) {
        long cumulative = 0;
        for (int i = 0; i < buckets.boundCount(); i++) {
            cumulative += buckets.count(i);
            String bound = formatNumber(buckets.bound(i));
            writeSample(name + "_bucket", appendLabel(labels, "le=\"" + bound + "\""), cumulative);
        }
        // The extra last bucket counts the values above the highest bound.
        cumulative += buckets.count(buckets.boundCount());
        writeSample(name + "_bucket", appendLabel(labels, "le=\"+Inf\""), cumulative);
        writeSample(name + "_sum", labels, buckets.sum());
        writeSample(name + "_count", labels, cumulative);
    }

    static String appendLabel(String labels, String label) {
        return labels.isEmpty() ? label : labels + "," + label;
    }

    private void writeSample(String name, String labels, double value) {
        out.append(name);
        if (!labels.isEmpty()) {
            out.append('{').append(labels).append('}');
        }
        out.append(' ').append(formatNumber(value)).append('\n');
    }

    private static String formatNumber(double value) {
        if (Double.isNaN(value)) {
            return "NaN";
        }
        if (Double.isInfinite(value)) {
            return value > 0 ? "+Inf" : "-Inf";
        }
        return value == Math.rint(value) && Math.abs(value) < 1e15
                ? Long.toString((long) value)
                : Double.toString(value);
    }
}
