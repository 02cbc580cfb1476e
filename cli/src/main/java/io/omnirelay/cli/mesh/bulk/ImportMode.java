package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.adapters.Owner;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.ops.imports.Planner.OnExisting;
import org.jspecify.annotations.Nullable;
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
            paramLabel = "OWNER",
            description = "operator: also undo what someone has changed or revoked since the file was written.")
    @Nullable
    String override;

    boolean overridesOperator() {
        if (override != null && !override.equals(Owner.OPERATOR.displayName())) {
            throw OptionValues.invalid("--override", override, "operator");
        }
        return override != null;
    }

    OnExisting onExisting() {
        if (skipExisting && upsert) {
            throw OptionValues.conflict("--skip-existing", "--upsert");
        }
        return upsert ? OnExisting.UPDATE : skipExisting ? OnExisting.SKIP : OnExisting.FAIL;
    }
}
