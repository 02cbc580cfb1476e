package io.meshkit.bench.run.growth;

import io.meshkit.bench.run.loop.OperationStats;
import io.meshkit.bench.run.loop.Sample;
import io.meshkit.bench.run.watch.WatchSample;
import io.meshkit.report.ResultTable;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Formats the results of {@code bench growth}, which measures the registry at growing numbers of shards and watchers,
 * as three Markdown tables: the workloads at each number of shards, the memory and disk use at each, and watch delivery
 * at each number of watchers.
 */
public final class GrowthTable {
    private static final double MIB = 1 << 20;

    private record WorkloadRow(int shards, Sample sample) {}

    /** The column "others" has the cores that unrelated processes used. */
    private static final ResultTable<WorkloadRow> WORKLOADS = new ResultTable<WorkloadRow>()
            .number("shards", "%,.0f", WorkloadRow::shards)
            .text("work", row -> row.sample.cell().workload().label())
            .number("calls/s", "%,.0f", row -> row.sample.stats().perSecond())
            .number("p50 ms", "%.2f", row -> row.sample.stats().percentileMs(50))
            .number("p99 ms", "%.2f", row -> row.sample.stats().percentileMs(99))
            .number("nodes µs/call", "%,.0f", row -> row.sample.serverMicrosPerOperation())
            .number("client µs/call", "%,.0f", row -> row.sample.clientMicrosPerOperation())
            .number("others", "%.2f", row -> row.sample.othersCores())
            .text(
                    "failures",
                    row -> OperationStats.formatErrors(row.sample.stats().errors()));

    private static final ResultTable<SizeStep> SIZES = new ResultTable<SizeStep>()
            .number("shards", "%,.0f", SizeStep::shards)
            .number("written", "%,.0f", SizeStep::shardsWritten)
            .number("fill s", "%.1f", SizeStep::fillSeconds)
            .text("idle after s", step -> formatIdleWait(step.idle()))
            .number("memory MiB, most", "%,.0f", step -> mib(step.rssBytes().values(), Long::max))
            .number("all nodes", "%,.0f", step -> mib(step.rssBytes().values(), Long::sum))
            .number("disk MiB, most", "%,.0f", step -> mib(step.dataBytes(), Long::max))
            .number("all nodes", "%,.0f", step -> mib(step.dataBytes(), Long::sum));

    /**
     * The columns "before" and "with" have the node's memory before the watches were opened and while they are open. The
     * last has the number of watchers that saw lost, duplicated or reordered events, or why the measurement failed.
     */
    private static final ResultTable<WatchStep> WATCHES = new ResultTable<WatchStep>()
            .number("watchers", "%,.0f", WatchStep::watchers)
            .number("namespaces", "%,.0f", WatchStep::namespaces)
            .number("changes/s", "%,.0f", measured(WatchSample::changesPerSecond))
            .number("events/s", "%,.0f", measured(WatchSample::deliveredPerSecond))
            .number("p50 ms", "%.1f", measured(WatchSample::p50Ms))
            .number("p99 ms", "%.1f", measured(WatchSample::p99Ms))
            .number("memory MiB, before", "%,.0f", ofLocalNode(sample -> sample.rssBeforeBytes() / MIB))
            .number("with", "%,.0f", ofLocalNode(sample -> sample.rssBytes() / MIB))
            .number("node cores", "%.2f", ofLocalNode(WatchSample::nodeCores))
            .number("client cores", "%.2f", measured(WatchSample::clientCores))
            .number("other cores", "%.2f", measured(WatchSample::othersCores))
            .text(
                    "wrong",
                    step -> step.sample() == null
                            ? step.failure()
                            : step.sample().wrong());

    private GrowthTable() {}

    public static String format(GrowthResults results) {
        GrowthPlan plan = results.plan();
        String conditions = String.format(
                Locale.ROOT,
                "%s, %d cores, which nodes and client share. %d calls outstanding, values of %d bytes, %.1f s after"
                        + " %.1f s of warm-up each.",
                results.startedAt(),
                results.machine().processors(),
                plan.outstanding(),
                plan.valueBytes(),
                plan.duration().toMillis() / 1e3,
                plan.warmup().toMillis() / 1e3);
        List<WorkloadRow> workloads = results.sizes().stream()
                .flatMap(step -> step.samples().stream().map(sample -> new WorkloadRow(step.shards(), sample)))
                .toList();
        return "`" + results.command() + "`\n\n" + conditions + "\n\n" + WORKLOADS.toMarkdown(workloads) + "\n"
                + SIZES.toMarkdown(results.sizes())
                + (results.watches().isEmpty() ? "" : "\n" + WATCHES.toMarkdown(results.watches()));
    }

    private static Function<WatchStep, @Nullable Number> measured(ToDoubleFunction<WatchSample> value) {
        return step -> step.sample() == null ? Double.NaN : value.applyAsDouble(step.sample());
    }

    private static Function<WatchStep, @Nullable Number> ofLocalNode(ToDoubleFunction<WatchSample> value) {
        return measured(sample -> sample.rssBytes() > 0 ? value.applyAsDouble(sample) : Double.NaN);
    }

    /** Formats how long the nodes took to become idle after the shards were written; unknown if no node is local. */
    private static String formatIdleWait(IdleWait.Outcome idle) {
        return ResultTable.format(
                idle.becameIdle() ? "%.0f" : "not within %.0f", Double.isNaN(idle.cores()) ? null : idle.seconds());
    }

    private static double mib(Collection<Long> bytes, BinaryOperator<Long> combine) {
        return bytes.stream().reduce(combine).map(total -> total / MIB).orElse(Double.NaN);
    }
}
