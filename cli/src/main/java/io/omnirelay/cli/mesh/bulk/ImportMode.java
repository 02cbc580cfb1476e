package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.ops.plan.Overrides;
import io.omnirelay.cli.ops.plan.Planner.OnExisting;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * The options of {@code mesh import} and {@code mesh config import} that select a dry run, and whether a record that
 * already exists with other content is skipped, updated or an error.
 */
final class ImportMode {
    @Option(names = "--dry-run", description = "Show each record that would change, without changing anything.")
    boolean dryRun;

    @Option(names = "--skip-existing", description = "Skip records that exist and differ.")
    boolean skipExisting;

    @Option(
            names = "--upsert",
            description = "Update existing records to match the file; fields that the file omits are cleared.")
    boolean upsert;

    @Option(
            names = "--override",
            split = ",",
            paramLabel = "CHECK:KIND/NAME",
            description = Overrides.HELP
                    + " lockout, empty, purged and unknown-subject. Without a record, operator applies to all.")
    List<String> overrideTexts = List.of();

    Overrides overrides() {
        return Overrides.parse(overrideTexts, false);
    }

    OnExisting onExisting() {
        if (skipExisting && upsert) {
            throw OptionValues.conflict("--skip-existing", "--upsert");
        }
        return upsert ? OnExisting.UPDATE : skipExisting ? OnExisting.SKIP : OnExisting.FAIL;
    }
}
