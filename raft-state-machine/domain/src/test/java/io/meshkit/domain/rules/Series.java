package io.meshkit.domain.rules;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The outcome of runs with consecutive seeds.
 *
 * @param faults how to repeat each fault, and the steps that led to it
 * @param appliedRpcs the RPCs that were accepted at least once
 */
record Series(SortedMap<String, String> faults, SortedSet<String> appliedRpcs) {
    private static final int EVENTS = 100;
    private static final int STEPS_SHOWN = Integer.getInteger("rules.steps", 10);

    static Series run(int featureLevel, long firstSeed, int runs) {
        Series series = new Series(new TreeMap<>(), new TreeSet<>());
        for (long seed = firstSeed; seed < firstSeed + runs; seed++) {
            try (World world = new World(featureLevel)) {
                try {
                    new Run(world, seed).play(EVENTS);
                } catch (RuntimeException | AssertionError e) {
                    throw new AssertionError(story(seed, world.steps), e);
                }
                for (Map.Entry<String, Integer> fault : world.faults.entrySet()) {
                    series.faults.putIfAbsent(fault.getKey(), story(seed, world.steps.subList(0, fault.getValue())));
                }
                world.steps.stream().filter(Step::isApplied).map(Step::rpc).forEach(series.appliedRpcs::add);
            }
        }
        return series;
    }

    private static String story(long seed, List<Step> steps) {
        return steps.subList(Math.max(0, steps.size() - STEPS_SHOWN), steps.size()).stream()
                .map(Step::toString)
                .collect(Collectors.joining("\n", "-Drules.runs=1 -Drules.seed=" + seed + "\n", "\n"));
    }
}
