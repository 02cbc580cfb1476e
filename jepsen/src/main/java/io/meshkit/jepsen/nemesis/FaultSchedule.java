package io.meshkit.jepsen.nemesis;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * The timetable of a fault test: which fault ("nemesis", in Jepsen's terms) is injected when, and for how long.
 *
 * @param steps in time order and not overlapping
 * @param waitsForRecovery whether each step waits for the cluster to recover from the previous one, delaying all later
 *     steps
 */
public record FaultSchedule(List<Step> steps, boolean waitsForRecovery) {
    /**
     * @param nemesis the name of the fault
     * @param startMs the time of the injection, from the start of the load
     * @param durationMs the time until it is healed
     */
    public record Step(String nemesis, long startMs, long durationMs) {}

    public FaultSchedule {
        steps = List.copyOf(steps);
    }

    /**
     * Returns a random schedule that alternates quiet periods and faults, and ends with a quiet period. It injects
     * every fault once in random order, and repeats that for as long as time allows.
     *
     * @param quietMs the length of a quiet period
     * @param faultMs the mean duration of a fault; each lasts 0.5 to 1.5 times as long
     * @throws IllegalArgumentException if the time is too short to inject every fault once
     */
    public static FaultSchedule createRandom(
            List<String> nemeses, long totalMs, long quietMs, long faultMs, Random random) {
        List<Step> steps = new ArrayList<>();
        List<String> remainingInRound = new ArrayList<>();
        long nextStartMs = quietMs;
        while (!nemeses.isEmpty()) {
            if (remainingInRound.isEmpty()) {
                remainingInRound.addAll(nemeses);
                Collections.shuffle(remainingInRound, random);
            }
            long stepDurationMs = faultMs / 2 + random.nextLong(faultMs + 1);
            if (nextStartMs + stepDurationMs + quietMs > totalMs) {
                break;
            }
            steps.add(new Step(remainingInRound.removeLast(), nextStartMs, stepDurationMs));
            nextStartMs += stepDurationMs + quietMs;
        }
        for (String nemesis : nemeses) {
            if (steps.stream().noneMatch(step -> step.nemesis().equals(nemesis))) {
                throw new IllegalArgumentException("no time for " + nemesis + " in " + totalMs / 1000
                        + " s: raise --time-limit, or lower --quiet or --fault");
            }
        }
        return new FaultSchedule(steps, false);
    }

    /** Returns a schedule with each fault once, in the given order and each after a quiet period. */
    public static FaultSchedule inOrder(List<String> nemeses, List<Long> durationsMs, long quietMs) {
        List<Step> steps = new ArrayList<>();
        long nextStartMs = quietMs;
        for (int i = 0; i < nemeses.size(); i++) {
            steps.add(new Step(nemeses.get(i), nextStartMs, durationsMs.get(i)));
            nextStartMs += durationsMs.get(i) + quietMs;
        }
        return new FaultSchedule(steps, true);
    }

    /** Returns a schedule with only the steps of the named faults. */
    public FaultSchedule filter(Set<String> nemeses) {
        return new FaultSchedule(
                steps.stream().filter(step -> nemeses.contains(step.nemesis())).toList(), waitsForRecovery);
    }
}
