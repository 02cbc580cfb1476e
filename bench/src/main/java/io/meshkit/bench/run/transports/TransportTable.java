package io.meshkit.bench.run.transports;

import io.meshkit.bench.run.loop.Median;
import io.meshkit.bench.run.loop.OperationStats;
import io.meshkit.report.ResultTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * Formats the results of {@code bench transports} as a Markdown table that compares each transport with a baseline.
 * Values are medians over the rounds. Ratios are computed within each round first, because noise affects consecutive
 * measurements similarly.
 */
public final class TransportTable {
    private TransportTable() {}

    /** The rounds of one transport at one load, and those of the baseline. */
    private record Row(int outstanding, TransportVariant way, List<TransportSample> own, List<TransportSample> base) {}

    public static String format(List<TransportSample> samples, TransportVariant baseline) {
        List<Row> rows = new ArrayList<>();
        for (int load :
                samples.stream().map(TransportSample::outstanding).distinct().toList()) {
            for (TransportVariant way :
                    samples.stream().map(TransportSample::way).distinct().toList()) {
                rows.add(new Row(load, way, rounds(samples, load, way), rounds(samples, load, baseline)));
            }
        }
        String ratioHeading = "× " + baseline.label();
        return new ResultTable<Row>()
                .count("outstanding", Row::outstanding)
                .text("way", row -> row.way.label())
                .count("calls/s", row -> Median.of(row.own, TransportSample::perSecond))
                .number(ratioHeading, "%.2f", row -> medianRatio(row.own, row.base, TransportSample::perSecond))
                .number("p50 ms", "%.2f", row -> Median.of(row.own, TransportSample::p50Ms))
                .number("p99 ms", "%.2f", row -> Median.of(row.own, TransportSample::p99Ms))
                .number(ratioHeading, "%.2f", row -> medianRatio(row.own, row.base, TransportSample::p99Ms))
                .count("server µs/call", row -> Median.of(row.own, TransportSample::serverMicros))
                .text("errors", row -> formatErrors(row.own))
                .toMarkdown(rows);
    }

    private static List<TransportSample> rounds(List<TransportSample> samples, int load, TransportVariant way) {
        return samples.stream()
                .filter(sample -> sample.way() == way && sample.outstanding() == load)
                .toList();
    }

    private static String formatErrors(List<TransportSample> rounds) {
        Map<String, Long> errors = new TreeMap<>();
        rounds.forEach(sample -> sample.errors().forEach((code, n) -> errors.merge(code, n, Long::sum)));
        return OperationStats.formatErrors(errors);
    }

    /** Returns the median over the rounds of the metric's ratio to the baseline. */
    static double medianRatio(
            List<TransportSample> transportSamples,
            List<TransportSample> baselineSamples,
            ToDoubleFunction<TransportSample> metric) {
        return Median.of(transportSamples.stream()
                .flatMapToDouble(sample -> baselineSamples.stream()
                        .filter(baselineSample -> baselineSample.round() == sample.round())
                        .mapToDouble(baselineSample ->
                                metric.applyAsDouble(sample) / metric.applyAsDouble(baselineSample))));
    }
}
