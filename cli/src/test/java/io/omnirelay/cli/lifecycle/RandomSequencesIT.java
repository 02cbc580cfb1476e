package io.omnirelay.cli.lifecycle;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code lifecycle.sequences} sequences with the seeds from {@code lifecycle.seed} on, in {@code
 * lifecycle.workers} JVMs. A failure prints the properties that replay it, and {@code lifecycle.steps} can be shortened
 * to find its cause.
 */
@Tag("nightly")
class RandomSequencesIT {
    @Test
    void everyStep_keepsCredentialsDataAndFencingRight(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        long seed = Long.getLong("lifecycle.seed", 0);
        String steps = System.getProperty("lifecycle.steps");
        List<Sequence> sequences = steps == null
                ? LongStream.range(seed, seed + Integer.getInteger("lifecycle.sequences", 1))
                        .mapToObj(Sequence::of)
                        .toList()
                : List.of(new Sequence(seed, Integer.getInteger("lifecycle.members", 1), List.of()).withSteps(steps));

        Workers.run(sequences, Integer.getInteger("lifecycle.workers", 5), directory);
    }
}
