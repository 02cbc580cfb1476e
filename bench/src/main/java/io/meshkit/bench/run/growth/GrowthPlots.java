package io.meshkit.bench.run.growth;

import io.meshkit.bench.run.loop.Sample;
import io.meshkit.bench.run.watch.WatchSample;
import io.meshkit.bench.systems.BenchmarkWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;

/**
 * Builds the two SVG plots of {@code bench growth}, which measures the registry at growing numbers of shards and of
 * watchers. This class selects the values, and {@link Plot} draws them. A panel's boolean argument selects a
 * logarithmic y axis.
 */
final class GrowthPlots {
    private static final double MIB = 1 << 20;

    private GrowthPlots() {}

    /** Plots CPU time per call and memory against the number of shards. */
    static String plotByShards(GrowthResults results) {
        List<Plot.Series> cpuSeries = new ArrayList<>();
        for (BenchmarkWorkload workload : results.plan().workloads()) {
            List<Plot.Point> points = new ArrayList<>();
            for (SizeStep step : results.sizes()) {
                for (Sample sample : step.samples()) {
                    Double micros = sample.serverMicrosPerOperation();
                    if (sample.cell().workload() == workload && micros != null) {
                        points.add(new Plot.Point(step.shards(), micros));
                    }
                }
            }
            cpuSeries.add(new Plot.Series(workload.label(), points));
        }
        return Plot.render(
                "shards",
                List.of(
                        new Plot.Panel("CPU time of all nodes per call, µs", true, cpuSeries),
                        new Plot.Panel(
                                "Resident memory of a node, MiB",
                                false,
                                List.of(
                                        memorySeries(
                                                results,
                                                "the largest",
                                                rss -> rss.max().orElseThrow()),
                                        memorySeries(
                                                results,
                                                "their mean",
                                                rss -> rss.average().orElseThrow())))));
    }

    private static Plot.Series memorySeries(GrowthResults results, String name, ToDoubleFunction<LongStream> metric) {
        return new Plot.Series(
                name,
                results.sizes().stream()
                        .filter(step -> !step.rssBytes().isEmpty())
                        .map(step -> new Plot.Point(
                                step.shards(),
                                metric.applyAsDouble(step.rssBytes().values().stream()
                                                .mapToLong(Long::longValue))
                                        / MIB))
                        .toList());
    }

    /** Plots delivery latency and memory against the number of watchers. */
    static String plotByWatchers(GrowthResults results) {
        List<WatchSample> samples = results.watches().stream()
                .map(WatchStep::sample)
                .filter(Objects::nonNull)
                .toList();
        List<WatchSample> samplesWithMemory =
                samples.stream().filter(sample -> sample.rssBytes() > 0).toList();
        return Plot.render(
                "watchers",
                List.of(
                        new Plot.Panel(
                                "From a change's sending to its arrival, ms",
                                true,
                                List.of(
                                        watcherSeries("p50", samples, WatchSample::p50Ms),
                                        watcherSeries("p99", samples, WatchSample::p99Ms))),
                        new Plot.Panel(
                                "Resident memory of the watched node, MiB",
                                false,
                                List.of(
                                        watcherSeries(
                                                "with the watchers",
                                                samplesWithMemory,
                                                sample -> sample.rssBytes() / MIB),
                                        watcherSeries(
                                                "before them",
                                                samplesWithMemory,
                                                sample -> sample.rssBeforeBytes() / MIB)))));
    }

    private static Plot.Series watcherSeries(
            String name, List<WatchSample> samples, ToDoubleFunction<WatchSample> metric) {
        return new Plot.Series(
                name,
                samples.stream()
                        .map(sample -> new Plot.Point(sample.watchers(), metric.applyAsDouble(sample)))
                        .toList());
    }
}
