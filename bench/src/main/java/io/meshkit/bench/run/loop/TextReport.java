package io.meshkit.bench.run.loop;

import io.meshkit.bench.run.fleet.FleetPhase;
import io.meshkit.bench.run.quorum.FsyncLatency;
import io.meshkit.bench.run.quorum.KernelCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Formats the results of {@code bench run} as plain-text tables for the terminal: throughput and latency, recovery
 * times, kernel counters, and the trickle (low-rate puts) and fleet (many simulated instances) workloads if they ran.
 */
public final class TextReport {
    private static final String HEADER = "system                       work              outstanding"
            + "       ops/s    p50 ms    p95 ms    p99 ms  p99.9 ms%s  server"
            + " µs/op  client µs/op  others  retries  errors";

    private static final String COUNTS_HEADER = "system                       work              outstanding"
            + "  read+write calls/op  context switches/op  written bytes/op"
            + "  machine's packets/op";

    private TextReport() {}

    public static String format(Results results) {
        List<String> lines = new ArrayList<>();
        if (!results.summaries().isEmpty()) {
            // A summary covers one system and one "cell": a workload at a fixed number of outstanding calls.
            lines.add(String.format(Locale.ROOT, HEADER, results.hasRoundTripTime() ? "   p50 RTT   p99 RTT" : ""));
        }
        for (Summary summary : results.summaries()) {
            lines.add(String.format(
                            Locale.ROOT,
                            "%-28s %-17s %11s %11.0f %9.2f %9.2f %9.2f %9.2f%s  %12s  %12s %7.2f %8d  %s",
                            summary.system(),
                            summary.cell().workload().label(),
                            summary.cell().load(),
                            summary.perSecond(),
                            summary.p50Ms(),
                            summary.p95Ms(),
                            summary.p99Ms(),
                            summary.p999Ms(),
                            formatRoundTrips(results, summary),
                            formatMicros(summary.serverMicros()),
                            formatMicros(summary.clientMicros()),
                            summary.othersCores(),
                            summary.retries(),
                            OperationStats.formatErrors(summary.errors()))
                    .stripTrailing());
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
        lines.addAll(kernelCountsTable(results));
        if (!results.warmUps().isEmpty()) {
            lines.add("");
            lines.add(ColdAndWarm.formatRow(ColdAndWarm.HEADINGS));
            ColdAndWarm.rows(results).forEach(row -> lines.add(ColdAndWarm.formatRow(row)));
            lines.addAll(ColdAndWarm.notes(results));
        }
        if (!results.trickles().isEmpty()) {
            lines.add("");
            lines.add(TrickleWindow.formatRow(TrickleWindow.HEADINGS));
            results.trickles().forEach(window -> lines.add(TrickleWindow.formatRow(window.cells())));
        }
        if (!results.fleet().isEmpty()) {
            lines.add("");
            lines.add(FleetPhase.formatRow(FleetPhase.HEADINGS));
            results.fleet().forEach(phase -> lines.add(FleetPhase.formatRow(phase.cells())));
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

    /** Returns a table of the nodes' kernel counters per operation over all rounds, or no lines if unknown. */
    private static List<String> kernelCountsTable(Results results) {
        List<String> lines = new ArrayList<>();
        for (Summary summary : results.summaries()) {
            List<Sample> rounds = results.rounds(summary.system(), summary.cell());
            KernelCounts counts =
                    rounds.stream().map(Sample::kernelCounts).reduce(KernelCounts.NONE, KernelCounts::plus);
            double operations = (double) rounds.stream()
                    .mapToLong(round -> round.stats().operations())
                    .sum();
            if (operations > 0 && !counts.equals(KernelCounts.NONE)) {
                lines.add(String.format(
                        Locale.ROOT,
                        "%-28s %-17s %11s %20.2f %20.2f %17.0f %21.2f",
                        summary.system(),
                        summary.cell().workload().label(),
                        summary.cell().load(),
                        counts.ioCalls() / operations,
                        counts.contextSwitches() / operations,
                        counts.writtenBytes() / operations,
                        counts.packets() / operations));
            }
        }
        if (!lines.isEmpty()) {
            lines.addAll(0, List.of("", COUNTS_HEADER));
        }
        return lines;
    }

    private static String formatRoundTrips(Results results, Summary summary) {
        return results.hasRoundTripTime()
                ? String.format(
                        Locale.ROOT,
                        " %9.2f %9.2f",
                        results.roundTrips(summary.p50Ms()),
                        results.roundTrips(summary.p99Ms()))
                : "";
    }

    private static String formatMicros(@Nullable Double micros) {
        return micros == null ? "-" : String.format(Locale.ROOT, "%.1f", micros);
    }
}
