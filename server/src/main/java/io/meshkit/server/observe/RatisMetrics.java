package io.meshkit.server.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates a snapshot of Apache Ratis's metrics into the node's Prometheus families. It maps Ratis's names, moves the
 * member ids in them into labels, and converts milliseconds to seconds. Ratis's timers provide quantiles instead of
 * buckets, so they become summaries. Metrics that no family names are not exported.
 */
final class RatisMetrics {
    private static final double SECONDS_PER_MS = 1e-3;

    private static final List<Source> SOURCES = MetricFamilies.ALL.stream()
            .filter(family -> !family.ratisMetric().isEmpty())
            .map(Source::of)
            .toList();

    private final Map<MetricFamily, List<Sample>> samples =
            new TreeMap<>((a, b) -> a.name().compareTo(b.name()));

    /**
     * One value of a family.
     *
     * @param suffix appended to the family's name, such as {@code _count}
     */
    record Sample(String suffix, String labels, double value) {}

    /** A family, and the pattern of the Ratis metrics that supply it. */
    private record Source(MetricFamily family, Pattern names) {
        static Source of(MetricFamily family) {
            // Match the name literally, except that * becomes a group that captures the member id.
            String nameRegex = Pattern.quote(family.ratisMetric()).replace("*", "\\E(.+)\\Q");
            return new Source(
                    family,
                    Pattern.compile(
                            family.type() == MetricFamily.Type.SUMMARY
                                    ? nameRegex + "\\.(?:count|p99_ms)"
                                    : nameRegex));
        }
    }

    RatisMetrics(Map<String, Number> ratisValues) {
        new TreeMap<>(ratisValues).forEach((name, value) -> {
            for (Source source : SOURCES) {
                Matcher matcher = source.names().matcher(name);
                if (matcher.matches()) {
                    add(source.family(), matcher, name, value.doubleValue());
                }
            }
        });
    }

    private void add(MetricFamily family, Matcher matcher, String name, double value) {
        String labels = family.labels().isEmpty() ? "" : family.labels().getFirst() + "=\"" + matcher.group(1) + "\"";
        List<Sample> familySamples = samples.computeIfAbsent(family, f -> new ArrayList<>());
        if (family.type() != MetricFamily.Type.SUMMARY) {
            // Ratis reports times in milliseconds.
            familySamples.add(new Sample("", labels, family.unit().equals("seconds") ? value * SECONDS_PER_MS : value));
        } else if (name.endsWith(".p99_ms")) {
            familySamples.add(
                    new Sample("", PrometheusText.appendLabel(labels, "quantile=\"0.99\""), value * SECONDS_PER_MS));
        } else if (name.endsWith(".count")) {
            familySamples.add(new Sample("_count", labels, value));
        }
    }

    void forEach(BiConsumer<MetricFamily, List<Sample>> consumer) {
        samples.forEach(consumer);
    }
}
