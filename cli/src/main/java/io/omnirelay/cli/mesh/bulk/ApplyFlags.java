package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.ops.plan.ApplyOptions;
import io.omnirelay.cli.ops.plan.Overrides;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code mesh apply} and {@code mesh diff} that say what the files may change. */
final class ApplyFlags {
    @Option(
            names = "--set",
            paramLabel = "NAME",
            description = "Treat the files as this named set: change only what files own, and track the records.")
    @Nullable
    String set;

    @Option(names = "--prune", description = "Remove the records that the set applied earlier and its files lack.")
    boolean prune;

    @Option(
            names = "--override",
            split = ",",
            paramLabel = "CHECK:KIND/NAME",
            description =
                    Overrides.HELP + " process (peers with a lease, held shards), set (records of another set),"
                            + " lockout, empty, purged and unknown-subject. Without a record, operator, process and set apply to all.")
    List<String> overrideTexts = List.of();

    ApplyOptions options() {
        if (set != null && !set.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
            throw OptionValues.invalid(
                    "--set",
                    set,
                    "1 to 63 letters, digits, dots, hyphens or underscores, starting with a letter or digit");
        }
        if (set == null && (prune || overrides().takesOverRecordsOfSets())) {
            throw OptionValues.requires(prune ? "--prune" : "--override set", "--set");
        }
        return new ApplyOptions(set == null ? "" : set, prune);
    }

    Overrides overrides() {
        return Overrides.parse(overrideTexts, true);
    }
}
