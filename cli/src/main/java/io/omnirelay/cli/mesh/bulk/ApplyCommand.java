package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.ops.imports.Importer.OnExisting;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code omnirelay mesh apply}. */
@Command(
        name = "apply",
        description = "Makes the records of a file in the registry what the file says, and shows what that changes.",
        footer = {"", "As import --upsert. Records that the file does not name stay as they are."})
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class ApplyCommand implements Callable<Integer> {
    @ParentCommand
    MeshCommand mesh;

    @Mixin
    RecordsFile file;

    @Option(names = "--dry-run", description = "Ask the registry what would happen, and change nothing.")
    boolean dryRun;

    @Mixin
    ImportFlags flags;

    @Override
    public Integer call() {
        return flags.run(mesh, file.name(), OnExisting.UPDATE, dryRun, true).exitCode();
    }
}
