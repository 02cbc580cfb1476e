package io.meshkit.bench.run;

import io.meshkit.bench.systems.Dataset;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that the {@code bench} subcommands share, as a picocli mixin. Each command supplies its own defaults. */
final class MeasurementOptions {
    @Spec(Spec.Target.MIXEE)
    @Nullable
    CommandSpec spec;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "Duration of one measurement. Default: ${DEFAULT-VALUE}.")
    String duration;

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            description = "Warm-up time before each measurement; not counted. Default: ${DEFAULT-VALUE}.")
    String warmup;

    @Option(
            names = "--value-bytes",
            paramLabel = "N",
            description = "Size of a value, 1 to " + Dataset.VALUE_BYTES_MAX + ". Default: ${DEFAULT-VALUE}.")
    int valueBytes;

    MeasurementOptions(String duration, String warmup, int valueBytes) {
        this.duration = duration;
        this.warmup = warmup;
        this.valueBytes = valueBytes;
    }

    /** Returns a parser and validator for the options of the enclosing command. */
    BenchOptionValues values() {
        return new BenchOptionValues(spec);
    }
}
