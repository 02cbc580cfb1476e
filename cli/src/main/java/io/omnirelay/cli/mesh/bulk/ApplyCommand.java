package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.bulk.ImportFlags.Action;
import io.omnirelay.cli.ops.imports.Importer.OnExisting;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh apply}: creates or updates the registry records in a file, like {@code kubectl apply}. It is an
 * import that overwrites existing records and prints each change.
 */
@Command(
        name = "apply",
        description = "Updates the registry to match the records in a file, and shows the changes.",
        footer = {"", "Same as import --upsert. Records that are not in the file are unchanged."})
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class ApplyCommand implements Callable<Integer> {
    @ParentCommand
    MeshCommand mesh;

    @Mixin
    RecordsFile file;

    @Option(names = "--dry-run", description = "Show what would happen, without changing anything.")
    boolean dryRun;

    @Mixin
    ImportFlags flags;

    @Override
    public Integer call() {
        return flags.run(
                        mesh, file, OnExisting.UPDATE, dryRun ? Action.PREVIEW_CHANGES : Action.APPLY_AND_PRINT_CHANGES)
                .exitCode();
    }
}
