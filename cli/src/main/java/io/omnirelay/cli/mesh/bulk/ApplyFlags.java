package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.adapters.Owner;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.ops.imports.ApplyOptions;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
            paramLabel = "OWNER",
            description =
                    "Also replace what these own: operator (states such as a cordon, and changes since the file was written), process (peers with a"
                            + " lease, held shards), set (records of another set).")
    List<String> overrides = List.of();

    ApplyOptions options() {
        if (set != null && !set.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
            throw OptionValues.invalid(
                    "--set",
                    set,
                    "1 to 63 letters, digits, dots, hyphens or underscores, starting with a letter or digit");
        }
        ApplyOptions options = new ApplyOptions(
                set == null ? "" : set,
                prune,
                overrides.stream().map(ApplyFlags::owner).collect(Collectors.toSet()));
        if (set == null && (prune || options.overrides().contains(Owner.SET))) {
            throw OptionValues.requires(prune ? "--prune" : "--override set", "--set");
        }
        return options;
    }

    private static Owner owner(String name) {
        return Stream.of(Owner.OPERATOR, Owner.PROCESS, Owner.SET)
                .filter(owner -> owner.displayName().equals(name))
                .findFirst()
                .orElseThrow(() -> OptionValues.invalid("--override", name, "operator, process or set"));
    }
}
