package io.omnirelay.cli;

import io.meshkit.storage.DurableFiles;
import io.omnirelay.cli.LifeCycle.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tuple;

/** Random sequences of an operator's work. The nightly suite runs {@code -Dlifecycle.steps=N} with another seed. */
class LifeCycleProperties {
    private static final int STEPS = Integer.getInteger("lifecycle.steps", 40);
    private static final long SEED = Long.getLong("lifecycle.seed", 0);

    /** Writes, saves and restores are the most frequent, so that the other steps have something to get wrong. */
    @Provide
    Arbitrary<List<Step>> sequences() {
        return Arbitraries.frequencyOf(
                        Tuple.of(4, Arbitraries.just(Step.WRITE)),
                        Tuple.of(4, Arbitraries.of(Step.SAVE, Step.FENCE)),
                        Tuple.of(3, Arbitraries.of(Step.RESTORE_NEWEST, Step.RESTORE_REVISION)),
                        Tuple.of(7, Arbitraries.of(Step.class)))
                .list()
                .ofSize(STEPS);
    }

    /** Shrinking would start hundreds of nodes. A failure names its sequence, which {@link LifeCycleIT} can replay. */
    @Property(tries = 1, seed = "42", shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    void everyRestoreIsExact_andNoFencingNumberRepeats(@ForAll("sequences") List<Step> drawn) throws Exception {
        List<Step> sequence = new ArrayList<>(drawn);
        Collections.shuffle(sequence, new Random(SEED));
        Path directory = Files.createTempDirectory("life-cycle");
        try (LifeCycle operator = new LifeCycle(directory, SEED)) {
            operator.run(sequence);
        } finally {
            DurableFiles.deleteTree(directory);
        }
    }
}
