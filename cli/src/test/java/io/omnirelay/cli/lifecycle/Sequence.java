package io.omnirelay.cli.lifecycle;

import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The steps of one life of a quorum.
 *
 * @param seed    also decides the choices within a step, such as the survivor or the file to damage
 * @param members at the start
 */
record Sequence(long seed, int members, List<Step> steps) {
    /** Most faults need a change on one side of a backup, a disaster after it, and then another change. */
    private static final List<String> SHAPES = List.of(
            "CHANGE CHANGE BACKUP CHANGE DISASTER CHANGE",
            "CHANGE BACKUP CHANGE CHANGE DISASTER DATA",
            "BACKUP CHANGE DISASTER CHANGE DISASTER",
            "CHANGE DATA BACKUP DATA CHANGE DISASTER",
            "DATA BACKUP DATA DATA BACKUP CHANGE DATA DISASTER DATA DATA");

    /** A second region is slow, so only one in this many sequences begins with steps that need it. */
    private static final int REGION_INTERVAL = 16;

    private static final int REGION_STEPS = 3;

    static Sequence of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Step> steps = Stream.of(SHAPES.get(random.nextInt(SHAPES.size())).split(" "))
                .map(kind -> draw(Step.Kind.valueOf(kind), random))
                .toList();
        // Three members take about three times as long as one.
        boolean hasThree = steps.stream().anyMatch(Step::needsThreeMembers) || random.nextInt(12) == 0;
        Stream<Step> regionSteps = Stream.generate(() -> draw(Step.Kind.REGION, random))
                .limit(seed % REGION_INTERVAL == 0 ? REGION_STEPS : 0);
        return new Sequence(
                seed,
                hasThree ? 3 : 1,
                Stream.concat(regionSteps, steps.stream()).toList());
    }

    private static Step draw(Step.Kind kind, SplittableRandom random) {
        List<Step> lots = Stream.of(Step.values())
                .filter(step -> step.kind() == kind)
                .flatMap(step -> Collections.nCopies(step.weight(), step).stream())
                .toList();
        return lots.get(random.nextInt(lots.size()));
    }

    /** @param names separated by commas */
    Sequence withSteps(String names) {
        return new Sequence(
                seed, members, Stream.of(names.split(",")).map(Step::valueOf).toList());
    }

    /** The inverse of {@link #toString}. */
    static Sequence parse(String text) {
        List<String> values = Stream.of(text.split(" "))
                .map(property -> property.substring(property.indexOf('=') + 1))
                .toList();
        return new Sequence(Long.parseLong(values.get(0)), Integer.parseInt(values.get(1)), List.of())
                .withSteps(values.get(2));
    }

    /** The properties with which {@link RandomSequencesIT} replays it. */
    @Override
    public String toString() {
        return "-Dlifecycle.seed=" + seed + " -Dlifecycle.members=" + members + " -Dlifecycle.steps="
                + steps.stream().map(Step::name).collect(Collectors.joining(","));
    }
}
