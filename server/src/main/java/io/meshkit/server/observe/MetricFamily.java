package io.meshkit.server.observe;

import java.util.List;
import java.util.Locale;

/**
 * The declaration of a Prometheus metric family, that is, of all series with one name.
 *
 * @param name ends with its unit, and for a counter with {@code _total}
 * @param help the HELP text
 * @param labels the label names, whose values come from bounded sets
 * @param ratisMetric the name of the metric or timer in Ratis (the Raft library) that supplies the values. A {@code *}
 *     in it matches a member id, which becomes the label's value. Empty if the values come from the node's own metric
 *     registry
 */
public record MetricFamily(String name, Type type, String help, List<String> labels, String ratisMetric) {
    private static final List<String> UNITS = List.of("seconds", "bytes", "ratio");

    /** The Prometheus metric type. */
    public enum Type {
        COUNTER,
        GAUGE,
        HISTOGRAM,
        /** Quantiles that another library has computed. Unlike the buckets of a histogram they cannot be added up. */
        SUMMARY;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public MetricFamily {
        labels = List.copyOf(labels);
    }

    static MetricFamily counter(String name, String help) {
        return new MetricFamily(name, Type.COUNTER, help, List.of(), "");
    }

    static MetricFamily gauge(String name, String help) {
        return new MetricFamily(name, Type.GAUGE, help, List.of(), "");
    }

    static MetricFamily histogram(String name, String help) {
        return new MetricFamily(name, Type.HISTOGRAM, help, List.of(), "");
    }

    static MetricFamily summary(String name, String help) {
        return new MetricFamily(name, Type.SUMMARY, help, List.of(), "");
    }

    MetricFamily withLabels(String... names) {
        return new MetricFamily(name, type, help, List.of(names), ratisMetric);
    }

    MetricFamily fromRatis(String ratisName) {
        return new MetricFamily(name, type, help, labels, ratisName);
    }

    /** Returns the unit in the name, or an empty string for a plain count. */
    public String unit() {
        String baseName = name.endsWith("_max") ? name.substring(0, name.length() - "_max".length()) : name;
        baseName =
                baseName.endsWith("_total") ? baseName.substring(0, baseName.length() - "_total".length()) : baseName;
        String lastWord = baseName.substring(baseName.lastIndexOf('_') + 1);
        return UNITS.contains(lastWord) ? lastWord : "";
    }
}
