package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.bulk.ImportFlags.Action;
import io.omnirelay.cli.ops.imports.ImportResult.Outcome;
import io.omnirelay.cli.ops.imports.ImportSummary;
import io.omnirelay.cli.ops.imports.Importer.OnExisting;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh diff}: shows how the registry differs from a file of records, like {@code kubectl diff}. It
 * runs the file as a dry-run import, and exits with 1 if any record would be created or changed.
 */
@Command(
        name = "diff",
        description = "Shows what apply would change; changes nothing.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:The registry matches the file.",
            "1:There are differences.",
            "2 and more:The comparison failed."
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class DiffCommand implements Callable<Integer> {
    @ParentCommand
    MeshCommand mesh;

    @Mixin
    RecordsFile file;

    @Mixin
    ImportFlags flags;

    @Override
    public Integer call() {
        ImportSummary summary = flags.run(mesh, file, OnExisting.UPDATE, Action.PREVIEW_CHANGES);
        boolean differs = summary.count(Outcome.CREATED) + summary.count(Outcome.CHANGED) > 0;
        return summary.exitCode() != 0 ? summary.exitCode() : differs ? 1 : 0;
    }
}
