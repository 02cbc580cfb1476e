package io.meshkit.bench.run.detection;

import io.meshkit.bench.run.loop.Median;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The times from one kind of fault until the caller dropped the instance. The component names are the JSON keys in
 * {@code detection.json}.
 */
public record DetectionResult(
        String system, String fault, double medianSeconds, double maxSeconds, List<Double> seconds) {
    public static final String HEADING = "system   fault        median s   max s  samples";

    static DetectionResult of(String system, Fault fault, List<Double> seconds) {
        return new DetectionResult(system, fault.label(), Median.of(seconds), Collections.max(seconds), seconds);
    }

    public String formatRow() {
        String samples = seconds.stream()
                .map(sample -> String.format(Locale.ROOT, "%.1f", sample))
                .collect(Collectors.joining(" "));
        return String.format(
                Locale.ROOT, "%-8s %-12s %8.1f %7.1f  %s", system, fault, medianSeconds, maxSeconds, samples);
    }
}
