package io.meshkit.bench.run.loop;

import io.meshkit.report.ResultTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A row of the table of {@code bench run --until-warm}, which has the cold figures next to the warm ones. */
record ColdAndWarm(
        Sample cold,
        CellSummary warm,
        @Nullable Double coldRatio,
        @Nullable Double warmRatio) {
    static final ResultTable<ColdAndWarm> TABLE = new ResultTable<ColdAndWarm>()
            .text("system", row -> row.warm.system())
            .text("work", row -> row.warm.cell().workload().label())
            .text("outstanding", row -> row.warm.cell().load())
            .count("cold ops/s", row -> row.cold.stats().perSecond())
            .count("warm ops/s", row -> row.warm.perSecond())
            .number("cold ratio", "%.2f", ColdAndWarm::coldRatio)
            .number("warm ratio", "%.2f", ColdAndWarm::warmRatio)
            .number("cold p50 ms", "%.2f", row -> row.cold.stats().percentileMs(50))
            .number("warm p50 ms", "%.2f", row -> row.warm.p50Ms())
            .count("cold µs/op", row -> row.cold.serverMicrosPerOperation())
            .count("warm µs/op", row -> row.warm.serverMicros());

    static List<ColdAndWarm> rows(Results results) {
        List<ColdAndWarm> rows = new ArrayList<>();
        String baseline = baseline(results);
        for (CellSummary warm : results.summaries()) {
            Sample cold = results.firstWarmupRound(warm.system(), warm.cell());
            if (cold == null) {
                continue;
            }
            Sample coldBaseline = results.firstWarmupRound(baseline, warm.cell());
            ThroughputRatio warmRatio = ThroughputRatio.compare(results, warm.cell(), warm.system(), baseline);
            rows.add(new ColdAndWarm(
                    cold,
                    warm,
                    coldBaseline == null
                            ? null
                            : cold.stats().perSecond() / coldBaseline.stats().perSecond(),
                    warmRatio == null ? null : warmRatio.medianRatio()));
        }
        return rows;
    }

    /** Returns the sentences that explain the table, and say how long each warm-up took. */
    static List<String> notes(Results results) {
        String baseline = baseline(results);
        List<String> notes = new ArrayList<>();
        notes.add("Cold figures are from the first round. µs/op is the CPU time of the nodes."
                + (baseline.isEmpty() ? "" : " A ratio is the throughput divided by that of " + baseline + "."));
        results.warmUps().forEach((system, warmUp) -> notes.add(system + " " + warmUp.describe() + "."));
        return notes;
    }

    /** Returns the first system that is not the registry, or an empty string if there is none. */
    private static String baseline(Results results) {
        return results.systemNames(/* selectRegistry= */ false).stream()
                .findFirst()
                .orElse("");
    }
}
