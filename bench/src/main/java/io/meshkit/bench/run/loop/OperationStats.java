package io.meshkit.bench.run.loop;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/**
 * The latencies, retries and errors that a load generator recorded in one measurement window of a benchmark.
 *
 * @param latencyNanos the latencies of the operations that succeeded within the window
 * @param elapsedNanos the length of the window
 * @param retries the client's retries within those operations
 * @param errors the number of failures by error code, including those during warm-up and while waiting for the last
 *     operations
 */
public record OperationStats(Histogram latencyNanos, long elapsedNanos, long retries, Map<String, Long> errors) {

    public long operations() {
        return latencyNanos.getTotalCount();
    }

    public double perSecond() {
        return operations() * 1e9 / elapsedNanos;
    }

    public double percentileMs(double percentile) {
        return operations() == 0 ? Double.NaN : latencyNanos.getValueAtPercentile(percentile) / 1e6;
    }

    OperationStats withError(String code) {
        Map<String, Long> allErrors = new TreeMap<>(errors);
        allErrors.merge(code, 1L, Long::sum);
        return new OperationStats(latencyNanos, elapsedNanos, retries, allErrors);
    }

    /** Formats the errors as {@code CODE=count} pairs. */
    public static String formatErrors(Map<String, Long> errors) {
        return errors.isEmpty()
                ? "0"
                : errors.entrySet().stream()
                        .map(error -> error.getKey() + "=" + error.getValue())
                        .collect(Collectors.joining(" "));
    }
}
