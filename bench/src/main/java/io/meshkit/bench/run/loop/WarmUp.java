package io.meshkit.bench.run.loop;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Follows the warm-up rounds of one system, and decides when it has settled. That is when, for three rounds in a row,
 * the JIT compilers were nearly idle and no workload was clearly faster than ever before. Not thread-safe.
 */
final class WarmUp {
    private static final int STEADY_ROUNDS = 3;
    private static final double GAIN_MAX = 1.1;

    /** Compilation never ends completely, and on a busy machine the compilers mostly wait for a CPU. */
    private static final double BUSY_COMPILERS_MAX = 0.25;

    private final Map<BenchmarkPlan.Cell, Double> bestPerSecond = new HashMap<>();
    private int rounds;
    private int steadyRounds;
    private Duration elapsed = Duration.ZERO;

    /** @param busyCompilers the average number of busy compiler threads during the round */
    void addRound(List<Sample> samples, double busyCompilers, Duration duration) {
        boolean isSteady = busyCompilers <= BUSY_COMPILERS_MAX;
        for (Sample sample : samples) {
            double best = bestPerSecond.getOrDefault(sample.cell(), 0.0);
            isSteady &= sample.stats().perSecond() <= best * GAIN_MAX;
            bestPerSecond.put(sample.cell(), Math.max(best, sample.stats().perSecond()));
        }
        rounds++;
        steadyRounds = isSteady ? steadyRounds + 1 : 0;
        elapsed = elapsed.plus(duration);
    }

    boolean isSettled() {
        return steadyRounds >= STEADY_ROUNDS;
    }

    int rounds() {
        return rounds;
    }

    Duration elapsed() {
        return elapsed;
    }

    String describe() {
        return String.format(
                Locale.ROOT,
                isSettled()
                        ? "settled after %d s (%d rounds)"
                        : "had NOT settled after %d s (%d rounds); allow more time with --until-warm",
                elapsed.toSeconds(),
                rounds);
    }
}
