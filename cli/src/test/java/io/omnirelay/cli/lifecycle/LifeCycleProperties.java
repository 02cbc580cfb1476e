package io.omnirelay.cli.lifecycle;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One random sequence in this JVM, where the system clock cannot be moved. {@link RandomSequencesIT} runs many. */
class LifeCycleProperties {
    private static final long SEED = 1;

    @Test
    void everyStep_keepsCredentialsDataAndFencingRight(@TempDir Path directory) throws Exception {
        Sequence drawn = Sequence.of(SEED);
        List<Step> steps =
                drawn.steps().stream().filter(step -> !step.movesSystemClock()).toList();

        LifeCycle.run(
                new Sequence(SEED, 1, steps), directory, Hosts.Network.of(0), new Clocks(null), LifeCycle::checkAtEnd);
    }
}
