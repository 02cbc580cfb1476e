package io.meshkit.bench.run.loop;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The result of one benchmark cell (one workload at one number of calls in flight) on one system, over all rounds. Each
 * figure is the median of the rounds, except that errors and retries are totals.
 *
 * @param serverMicros the CPU time of all nodes per operation, or null if unknown
 * @param clientMicros the CPU time of the client per operation, or null if unknown
 * @param othersCores the number of cores that unrelated processes used
 */
public record CellSummary(
        String system,
        BenchmarkPlan.Cell cell,
        int rounds,
        double perSecond,
        double p50Ms,
        double p95Ms,
        double p99Ms,
        double p999Ms,
        @Nullable Double serverMicros,
        @Nullable Double clientMicros,
        double othersCores,
        long retries,
        Map<String, Long> errors) {

    /** Summarizes the samples. There must be at least one, and all must belong to the same cell and system. */
    static CellSummary of(List<Sample> samples) {
        Map<String, Long> errors = new TreeMap<>();
        samples.forEach(sample -> sample.stats().errors().forEach((code, n) -> errors.merge(code, n, Long::sum)));
        return new CellSummary(
                samples.getFirst().system(),
                samples.getFirst().cell(),
                samples.size(),
                Median.of(samples, sample -> sample.stats().perSecond()),
                medianPercentileMs(samples, 50),
                medianPercentileMs(samples, 95),
                medianPercentileMs(samples, 99),
                medianPercentileMs(samples, 99.9),
                medianOrNull(samples, Sample::serverMicrosPerOperation),
                medianOrNull(samples, Sample::clientMicrosPerOperation),
                Median.of(samples, Sample::othersCores),
                samples.stream().mapToLong(sample -> sample.stats().retries()).sum(),
                errors);
    }

    private static double medianPercentileMs(List<Sample> samples, double percentile) {
        return Median.of(samples, sample -> sample.stats().percentileMs(percentile));
    }

    private static @Nullable Double medianOrNull(List<Sample> samples, Function<Sample, @Nullable Double> metric) {
        double median =
                Median.of(samples.stream().map(metric).filter(Objects::nonNull).mapToDouble(Double::doubleValue));
        return Double.isNaN(median) ? null : median;
    }
}
