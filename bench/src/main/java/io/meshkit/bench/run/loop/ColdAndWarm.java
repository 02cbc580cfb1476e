package io.meshkit.bench.run.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The table of {@code bench run --until-warm}, which has the cold figures next to the warm ones. */
final class ColdAndWarm {
    static final List<String> HEADINGS = List.of(
            "system",
            "work",
            "outstanding",
            "cold ops/s",
            "warm ops/s",
            "cold ratio",
            "warm ratio",
            "cold p50 ms",
            "warm p50 ms",
            "cold µs/op",
            "warm µs/op");

    private static final String UNKNOWN = "-";

    private ColdAndWarm() {}

    static List<List<String>> rows(Results results) {
        List<List<String>> rows = new ArrayList<>();
        String baseline = baseline(results);
        for (Summary warm : results.summaries()) {
            Sample cold = results.firstWarmupRound(warm.system(), warm.cell());
            if (cold == null) {
                continue;
            }
            Sample coldBaseline = results.firstWarmupRound(baseline, warm.cell());
            ThroughputRatio warmRatio = ThroughputRatio.compare(results, warm.cell(), warm.system(), baseline);
            double coldPerSecond = cold.stats().perSecond();
            rows.add(List.of(
                    warm.system(),
                    warm.cell().workload().label(),
                    warm.cell().load(),
                    format("%.0f", coldPerSecond),
                    format("%.0f", warm.perSecond()),
                    format(
                            "%.2f",
                            coldBaseline == null
                                    ? null
                                    : coldPerSecond / coldBaseline.stats().perSecond()),
                    format("%.2f", warmRatio == null ? null : warmRatio.medianRatio()),
                    format("%.2f", cold.stats().percentileMs(50)),
                    format("%.2f", warm.p50Ms()),
                    format("%.0f", cold.serverMicrosPerOperation()),
                    format("%.0f", warm.serverMicros())));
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

    static String formatRow(List<String> cells) {
        return String.format(Locale.ROOT, "%-28s %-17s" + " %11s".repeat(HEADINGS.size() - 2), cells.toArray());
    }

    /** Returns the first system that is not the registry, or an empty string if there is none. */
    private static String baseline(Results results) {
        return results.systemNames(/* selectRegistry= */ false).stream()
                .findFirst()
                .orElse("");
    }

    private static String format(String format, @Nullable Double value) {
        return value == null || !Double.isFinite(value) ? UNKNOWN : String.format(Locale.ROOT, format, value);
    }
}
