package shardworkers;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Prints the result of the shard workers sample, in which worker processes share a set of shards while they are killed,
 * paused and restarted. A hold is a period in which one worker (node) worked on one shard, from {@code first()} to
 * {@code last()}.
 *
 * <p>For each phase of the run, the report shows how many shards moved, how many had to move, the longest time that a
 * shard had no worker, and how often two workers overlapped on a shard. A "!" marks a value over its limit.
 */
final class Report {
    private static final double MOVES_PER_NECESSARY_MOVE_MAX = 1.2;
    private static final long HOLD_END_TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Map<Integer, List<Holds.Hold>> byShard = new TreeMap<>();
    private final int workers;
    private boolean withinLimits = true;

    /** One phase of the run, which lasts until the next one begins. */
    static final class Phase {
        final String name;
        final long gapMaxMs;
        final long beginNanos = System.nanoTime();
        /** The workers that left during this phase, by the time of their departure. */
        final Map<Long, String> departures = new TreeMap<>();
        /** The workers that joined during this phase, or shortly before it. */
        final Set<String> joinedWorkers = new HashSet<>();
        long endNanos;

        /** @param gapMaxMs how long a shard may be without a worker */
        Phase(String name, long gapMaxMs) {
            this.name = name;
            this.gapMaxMs = gapMaxMs;
        }
    }

    Report(List<Holds.Hold> holds, int workers) {
        this.workers = workers;
        holds.stream()
                .sorted(Comparator.comparingLong(Holds.Hold::epoch))
                .forEach(hold -> byShard.computeIfAbsent(hold.shard(), shard -> new ArrayList<>()).add(hold));
    }

    void print(List<Phase> phases) {
        System.out.printf("%n%-34s %12s %12s %14s %14s%n", "", "moved", "had to", "longest gap", "double work");
        phases.forEach(this::print);
    }

    private void print(Phase phase) {
        int moveCount = 0;
        int overlapCount = 0;
        long gapNanos = 0;
        Map<String, Integer> fromDepartedWorkers = new TreeMap<>();
        Map<String, Integer> fromRemainingWorkers = new TreeMap<>();
        for (List<Holds.Hold> holds : byShard.values()) {
            for (int i = 1; i < holds.size(); i++) {
                Holds.Hold previousHold = holds.get(i - 1);
                Holds.Hold nextHold = holds.get(i);
                if (nextHold.first() < phase.beginNanos || nextHold.first() >= phase.endNanos) {
                    continue;
                }
                gapNanos = Math.max(gapNanos, nextHold.first() - previousHold.last());
                overlapCount += nextHold.first() < previousHold.last() ? 1 : 0;
                if (!nextHold.node().equals(previousHold.node())) {
                    moveCount++;
                    boolean hasDeparted = phase.departures.entrySet().stream()
                            .anyMatch(departure -> isHeldBy(previousHold, departure.getValue(), departure.getKey()));
                    (hasDeparted ? fromDepartedWorkers : fromRemainingWorkers).merge(nextHold.node(), 1, Integer::sum);
                }
            }
        }
        long necessaryMoves = countNecessaryMoves(phase, fromDepartedWorkers, fromRemainingWorkers);
        boolean isGapWithinLimit = TimeUnit.NANOSECONDS.toMillis(gapNanos) <= phase.gapMaxMs;
        boolean areMovesWithinLimit = moveCount <= necessaryMoves * MOVES_PER_NECESSARY_MOVE_MAX;
        withinLimits &= isGapWithinLimit && areMovesWithinLimit && overlapCount == 0;
        System.out.printf(
                "%-34s %11d%s %12d %11.2f s%s %13d%s%n",
                phase.name, moveCount, limitMarker(areMovesWithinLimit), necessaryMoves, gapNanos / 1e9,
                limitMarker(isGapWithinLimit), overlapCount, limitMarker(overlapCount == 0));
    }

    /**
     * Returns the number of necessary moves: the shards of workers that left, plus those that new workers needed from
     * the others to reach their fair share.
     *
     * @param fromDepartedWorkers by worker, the number of shards that it received from workers that left
     * @param fromRemainingWorkers by worker, the number of shards that it received from workers that stayed
     */
    private long countNecessaryMoves(
            Phase phase, Map<String, Integer> fromDepartedWorkers, Map<String, Integer> fromRemainingWorkers) {
        // Count the shards that each departing worker held when it left.
        long necessaryMoves = 0;
        for (Map.Entry<Long, String> departure : phase.departures.entrySet()) {
            necessaryMoves += countHeld(departure.getValue(), departure.getKey());
        }
        int fairShare = byShard.size() / workers;
        for (String node : phase.joinedWorkers) {
            long keptShards = phase.departures.containsValue(node) ? 0 : countHeld(node, phase.beginNanos);
            long missingShards = Math.max(0, fairShare - keptShards - fromDepartedWorkers.getOrDefault(node, 0));
            necessaryMoves += Math.min(missingShards, fromRemainingWorkers.getOrDefault(node, 0));
        }
        return necessaryMoves;
    }

    private long countHeld(String node, long nanos) {
        return byShard.values().stream().flatMap(List::stream).filter(hold -> isHeldBy(hold, node, nanos)).count();
    }

    /** Returns true if the hold is this worker's, and was active at the given time or shortly before it. */
    private static boolean isHeldBy(Holds.Hold hold, String node, long nanos) {
        return hold.node().equals(node) && hold.first() <= nanos && hold.last() >= nanos - HOLD_END_TOLERANCE_NANOS;
    }

    private static String limitMarker(boolean isWithinLimit) {
        return isWithinLimit ? " " : "!";
    }

    /** Returns true if all measurements were within their limits. */
    boolean isWithinLimits() {
        return withinLimits;
    }
}
