package io.meshkit.jepsen.nemesis;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * The faults of a run and their times, as data.
 *
 * @param steps   in order of time, not overlapping
 * @param patient whether each step waits until the quorum has recovered from the one before, and moves all later ones
 */
public record Schedule(List<Step> steps, boolean patient) {
    /**
     * @param nemesis name of the fault
     * @param atMs    after the start of the load
     * @param forMs   duration until it is healed
     */
    public record Step(String nemesis, long atMs, long forMs) {}

    public Schedule {
        steps = List.copyOf(steps);
    }

    /**
     * Alternates quiet periods and faults, and ends with a quiet one. Each round has all nemeses in a new order; there
     * are as many rounds as time allows.
     *
     * @param quietMs  length of a quiet period; > 0
     * @param faultMs  mean duration of a fault: each lasts 0.5 to 1.5 times as long
     * @throws IllegalArgumentException if the time is too short for each of them once
     */
    public static Schedule of(List<String> nemeses, long limitMs, long quietMs, long faultMs, Random random) {
        List<Step> steps = new ArrayList<>();
        List<String> round = new ArrayList<>();
        long at = quietMs;
        while (!nemeses.isEmpty()) {
            if (round.isEmpty()) {
                round.addAll(nemeses);
                Collections.shuffle(round, random);
            }
            long lasts = faultMs / 2 + random.nextLong(faultMs + 1);
            if (at + lasts + quietMs > limitMs) {
                break;
            }
            steps.add(new Step(round.removeLast(), at, lasts));
            at += lasts + quietMs;
        }
        for (String nemesis : nemeses) {
            if (steps.stream().noneMatch(step -> step.nemesis().equals(nemesis))) {
                throw new IllegalArgumentException("no time for " + nemesis + " in " + limitMs / 1000
                        + " s: allow more time, or less between faults");
            }
        }
        return new Schedule(steps, false);
    }

    /** Each nemesis once, in that order and for as long as is given, with a quiet period before each. */
    public static Schedule inOrder(List<String> nemeses, List<Long> lastMs, long quietMs) {
        List<Step> steps = new ArrayList<>();
        long at = quietMs;
        for (int i = 0; i < nemeses.size(); i++) {
            steps.add(new Step(nemeses.get(i), at, lastMs.get(i)));
            at += lastMs.get(i) + quietMs;
        }
        return new Schedule(steps, true);
    }

    public Schedule only(Set<String> nemeses) {
        return new Schedule(
                steps.stream().filter(step -> nemeses.contains(step.nemesis())).toList(), patient);
    }
}
