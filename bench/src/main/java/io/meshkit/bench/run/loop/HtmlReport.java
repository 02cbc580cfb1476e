package io.meshkit.bench.run.loop;

import static io.meshkit.report.ResultTable.format;

import io.meshkit.bench.run.fleet.FleetPhase;
import io.meshkit.bench.run.quorum.FsyncLatency;
import io.meshkit.bench.run.quorum.Machine;
import io.meshkit.bench.systems.BenchmarkWorkload;
import io.meshkit.report.HtmlPage;
import io.meshkit.report.HtmlPage.StatusCell;
import io.meshkit.report.ResultTable;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Renders the results of {@code bench run} as a self-contained HTML page. Each throughput workload gets a chart, a
 * table, and the ratios of the registry's throughput to that of the other systems. Further sections show recovery
 * times, the fleet workload (many simulated application instances), the trickle workload (single puts at a low rate
 * after a cold start) and memory use. A {@code BenchmarkPlan.Cell} is one workload at one number of "outstanding" calls
 * (calls in flight).
 */
public final class HtmlReport {

    private final Results results;
    private final HtmlPage page = new HtmlPage("Benchmark");

    private HtmlReport(Results results) {
        this.results = results;
    }

    public static String render(Results results) {
        HtmlReport report = new HtmlReport(results);
        report.write();
        return report.page.toString();
    }

    private void write() {
        BenchmarkPlan plan = results.plan();

        addParagraph(
                "%s. %d keys, values of %d bytes, %d rounds of %.1f s after %.1f s of warm-up each; the systems take"
                        + " turns within each round. Medians of the rounds.",
                results.startedAt(),
                plan.keys(),
                plan.valueBytes(),
                plan.rounds(),
                plan.duration().toMillis() / 1e3,
                plan.warmup().toMillis() / 1e3);
        if (plan.warmupRounds() > 0) {
            addParagraph(
                    "%d whole rounds before them were for warming up and do not count; their figures are in the JSON"
                            + " file only.",
                    plan.warmupRounds());
        }
        Machine machine = results.machine();
        addParagraph(
                "%d cores, %s; client on %s. Servers and client share the cores.",
                machine.processors(), machine.os(), machine.javaRuntime());
        MeasuredConditions conditions = results.conditions();
        if (conditions != null) {
            page.text(conditions.describe());
        }
        FsyncLatency fsyncLatency = results.disk();
        if (fsyncLatency != null) {
            addParagraph(
                    "Disk: fdatasync of 4 KiB takes p50 %.3f ms, p99 %.3f ms.",
                    fsyncLatency.p50Ms(), fsyncLatency.p99Ms());
        }
        results.systems().forEach((system, description) -> page.text(system + ": " + description));
        addColdAndWarmSection();
        addRecoveryTimes();
        addFleetSection();
        addTrickleSection();
        Set<BenchmarkWorkload> workloads = new LinkedHashSet<>();
        results.summaries().forEach(summary -> workloads.add(summary.cell().workload()));
        workloads.forEach(this::addWorkloadSection);
        addMemorySection();
    }

    private void addWorkloadSection(BenchmarkWorkload workload) {
        List<CellSummary> summaries = results.summaries().stream()
                .filter(summary -> summary.cell().workload() == workload)
                .toList();
        page.heading(workload.label());
        if (workload == BenchmarkWorkload.WATCH) {
            addParagraph(
                    "%d watches; outstanding puts; what is counted is deliveries, latency is from the start of a put to"
                            + " the callback.",
                    results.plan().watchers());
        }
        page.chart(BarChart.draw(summaries));
        new ResultTable<CellSummary>()
                .text("system", CellSummary::system)
                .text("outstanding", summary -> summary.cell().load())
                .number("per second", "%,.0f", CellSummary::perSecond)
                .text("p50 ms", summary -> formatLatency(summary.p50Ms()))
                .text("p99 ms", summary -> formatLatency(summary.p99Ms()))
                .text("p99.9 ms", summary -> formatLatency(summary.p999Ms()))
                .number("server CPU µs", "%.1f", CellSummary::serverMicros)
                .number("client CPU µs", "%.1f", CellSummary::clientMicros)
                .text("failures", summary -> OperationStats.formatErrors(summary.errors()))
                .addTo(page, summaries);
        addRatioTable(workload);
    }

    /** Adds a table of the registry's throughput relative to each other system. */
    private void addRatioTable(BenchmarkWorkload workload) {
        record Pair(String registry, String other) {}
        List<Pair> pairs = results.systemNames(true).stream()
                .flatMap(registry -> results.systemNames(false).stream().map(other -> new Pair(registry, other)))
                .toList();
        ResultTable<Pair> table =
                new ResultTable<Pair>().text("ratio of rates", pair -> pair.registry() + " : " + pair.other());
        for (BenchmarkPlan.Cell load : results.plan().cells()) {
            if (load.workload() == workload) {
                table.text(
                        load.loadHeading(),
                        pair -> ratioCell(ThroughputRatio.compare(results, load, pair.registry(), pair.other())));
            }
        }
        if (!pairs.isEmpty()) {
            table.addTo(page, pairs);
        }
    }

    private void addColdAndWarmSection() {
        if (results.warmUps().isEmpty()) {
            return;
        }
        page.heading("Cold and warm");
        ColdAndWarm.notes(results).forEach(page::text);
        ColdAndWarm.TABLE.addTo(page, ColdAndWarm.rows(results));
    }

    private void addRecoveryTimes() {
        if (results.recoveryTimesMs().isEmpty()) {
            return;
        }
        page.heading("Serving again");
        addParagraph("Milliseconds to the first acknowledged put: after kill -9 of the leader (failover), and after all"
                + " processes were started with their data in place (start).");
        List<List<String>> rows = new ArrayList<>();
        results.recoveryTimesMs()
                .forEach((key, timesMs) -> rows.add(List.of(
                        key.system(),
                        key.workload().label(),
                        format("%,.0f", Median.of(timesMs)),
                        timesMs.stream().map(ms -> format("%,.0f", ms)).toList().toString())));
        page.table(List.of("system", "work", "median ms", "rounds"), rows);
    }

    private void addFleetSection() {
        if (results.fleet().isEmpty()) {
            return;
        }
        page.heading("A fleet of " + results.fleet().getFirst().instances() + " instances");
        page.text(FleetPhase.LEGEND);
        FleetPhase.TABLE.addTo(page, results.fleet());
    }

    private void addTrickleSection() {
        if (results.trickles().isEmpty()) {
            return;
        }
        page.heading("After a cold start");
        addParagraph(
                "Single puts at a steady rate. CPU is the nodes' total CPU time, including JIT compilation and idle"
                        + " periods.");
        TrickleWindow.TABLE.addTo(page, results.trickles());
    }

    private void addMemorySection() {
        Map<String, Long> rssBytesByNode = results.rssBytes();
        if (rssBytesByNode.isEmpty()) {
            return;
        }
        page.heading("Memory");
        page.table(
                List.of("node", "resident MiB, the most at the end of a measurement"),
                rssBytesByNode.entrySet().stream()
                        .map(node -> List.of(node.getKey(), Long.toString(node.getValue() >> 20)))
                        .toList());
    }

    private static @Nullable StatusCell ratioCell(@Nullable ThroughputRatio ratio) {
        if (ratio == null) {
            return null;
        }
        // The cell is marked as a good result if the registry is faster.
        return new StatusCell(
                String.format(
                        Locale.ROOT, "%.2f (%.2f to %.2f)", ratio.medianRatio(), ratio.minRatio(), ratio.maxRatio()),
                ratio.medianRatio() > 1);
    }

    private String formatLatency(double ms) {
        double roundTrips = results.roundTrips(ms);
        return format("%.2f", ms) + (Double.isFinite(roundTrips) ? format(" (%.2f round trips)", roundTrips) : "");
    }

    private void addParagraph(String format, Object... values) {
        page.text(String.format(Locale.ROOT, format, values));
    }
}
