package io.meshkit.bench.run.loop;

import io.meshkit.bench.run.fleet.FleetPhase;
import io.meshkit.bench.run.quorum.FsyncLatency;
import io.meshkit.bench.run.quorum.KernelCounts;
import io.meshkit.report.ResultTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Formats the results of {@code bench run} as plain-text tables for the terminal: throughput and latency, recovery
 * times, kernel counters, and the trickle (low-rate puts) and fleet (many simulated instances) workloads if they ran.
 */
public final class TextReport {

    private TextReport() {}

    public static String format(Results results) {
        List<String> lines = new ArrayList<>();
        if (!results.summaries().isEmpty()) {
            lines.add(summaryTable(results).toText(results.summaries()));
        }
        results.recoveryTimesMs()
                .forEach((key, timesMs) -> lines.add(String.format(
                        Locale.ROOT,
                        "%-28s %-17s median %,.0f ms of %s",
                        key.system(),
                        key.workload().label(),
                        Median.of(timesMs),
                        timesMs.stream()
                                .map(ms -> String.format(Locale.ROOT, "%,.0f", ms))
                                .toList())));
        List<CellSummary> counted = results.summaries().stream()
                .filter(summary -> operations(results, summary) > 0
                        && !kernelCounts(results, summary).equals(KernelCounts.NONE))
                .toList();
        if (!counted.isEmpty()) {
            lines.add("\n" + kernelCountsTable(results).toText(counted));
        }
        if (!results.warmUps().isEmpty()) {
            lines.add("\n" + ColdAndWarm.TABLE.toText(ColdAndWarm.rows(results)));
            lines.addAll(ColdAndWarm.notes(results));
        }
        if (!results.trickles().isEmpty()) {
            lines.add("\n" + TrickleWindow.TABLE.toText(results.trickles()));
        }
        if (!results.fleet().isEmpty()) {
            lines.add("\n" + FleetPhase.TABLE.toText(results.fleet()));
            lines.add(FleetPhase.LEGEND);
        }
        lines.add("");
        int warmupRounds = results.plan().warmupRounds();
        if (!results.summaries().isEmpty()) {
            lines.add("Medians over the rounds"
                    + (warmupRounds == 0
                            ? ""
                            : "; the " + warmupRounds + " before them were for warming up and do not count")
                    + ". others: cores that neither nodes nor client kept busy, of "
                    + results.machine().processors() + ".");
        }
        Map<String, Long> rssBytesByNode = results.rssBytes();
        if (!rssBytesByNode.isEmpty()) {
            lines.add("Memory (RSS, the most at the end of a measurement): "
                    + rssBytesByNode.entrySet().stream()
                            .map(node -> node.getKey() + " " + node.getValue() / (1 << 20) + " MiB")
                            .collect(Collectors.joining(", ")));
        }
        MeasuredConditions conditions = results.conditions();
        if (conditions != null) {
            lines.add(conditions.describe());
        }
        FsyncLatency fsyncLatency = results.disk();
        if (fsyncLatency != null) {
            lines.add(String.format(
                    Locale.ROOT,
                    "Disk: fdatasync of 4 KiB p50 %.3f ms, p99 %.3f ms",
                    fsyncLatency.p50Ms(),
                    fsyncLatency.p99Ms()));
        }
        return String.join("\n", lines) + "\n";
    }

    /** Returns the first columns of a table with a row for each system, workload and number of outstanding calls. */
    private static ResultTable<CellSummary> cellColumns() {
        return new ResultTable<CellSummary>()
                .text("system", CellSummary::system)
                .text("work", summary -> summary.cell().workload().label())
                .text("outstanding", summary -> summary.cell().load());
    }

    private static ResultTable<CellSummary> summaryTable(Results results) {
        ResultTable<CellSummary> table = cellColumns()
                .count("ops/s", CellSummary::perSecond)
                .number("p50 ms", "%.2f", CellSummary::p50Ms)
                .number("p95 ms", "%.2f", CellSummary::p95Ms)
                .number("p99 ms", "%.2f", CellSummary::p99Ms)
                .number("p99.9 ms", "%.2f", CellSummary::p999Ms);
        if (results.hasRoundTripTime()) {
            table.number("p50 RTT", "%.2f", summary -> results.roundTrips(summary.p50Ms()))
                    .number("p99 RTT", "%.2f", summary -> results.roundTrips(summary.p99Ms()));
        }
        return table.number("server µs/op", "%.1f", CellSummary::serverMicros)
                .number("client µs/op", "%.1f", CellSummary::clientMicros)
                .number("others", "%.2f", CellSummary::othersCores)
                .count("retries", CellSummary::retries)
                .text("errors", summary -> OperationStats.formatErrors(summary.errors()));
    }

    /** Returns a table of the nodes' kernel counters per operation over all rounds. */
    private static ResultTable<CellSummary> kernelCountsTable(Results results) {
        return cellColumns()
                .number(
                        "read+write calls/op",
                        "%.2f",
                        row -> kernelCounts(results, row).ioCalls() / operations(results, row))
                .number(
                        "context switches/op",
                        "%.2f",
                        row -> kernelCounts(results, row).contextSwitches() / operations(results, row))
                .count("written bytes/op", row -> kernelCounts(results, row).writtenBytes() / operations(results, row))
                .number(
                        "machine's packets/op",
                        "%.2f",
                        row -> kernelCounts(results, row).packets() / operations(results, row));
    }

    private static KernelCounts kernelCounts(Results results, CellSummary summary) {
        return results.rounds(summary.system(), summary.cell()).stream()
                .map(Sample::kernelCounts)
                .reduce(KernelCounts.NONE, KernelCounts::plus);
    }

    private static double operations(Results results, CellSummary summary) {
        return results.rounds(summary.system(), summary.cell()).stream()
                .mapToDouble(round -> round.stats().operations())
                .sum();
    }
}
