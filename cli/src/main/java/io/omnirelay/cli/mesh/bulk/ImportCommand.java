package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.bulk.ImportFlags.Action;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh import}: loads the records of an exported file, or Consul's services, into the registry. The
 * mixins hold the options, and {@link ImportFlags} runs the import.
 */
@Command(
        name = "import",
        description = "Imports the records of a file into the registry.",
        footer = {
            "",
            "The whole file is validated before anything is sent. A record that exists and differs is",
            "an error, unless --skip-existing or --upsert is set. Repeating an interrupted import with the",
            "same --import-id applies each change at most once."
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class ImportCommand implements Callable<Integer> {
    @ParentCommand
    MeshCommand mesh;

    @Mixin
    RecordsFile file;

    @Mixin
    ImportMode mode;

    @Mixin
    ImportFlags flags;

    @Override
    public Integer call() {
        return flags.run(mesh, file.describe(), () -> file.open(mesh.streams()), mode, Action.APPLY)
                .exitCode();
    }
}
