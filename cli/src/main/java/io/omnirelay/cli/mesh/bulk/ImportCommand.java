package io.omnirelay.cli.mesh.bulk;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.ops.imports.Importer.OnExisting;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code omnirelay mesh import}. */
@Command(
        name = "import",
        description = "Creates the records of a file in the registry.",
        footer = {
            "",
            "The file is checked as a whole before anything is sent. A record that exists and differs is",
            "a failure, unless --skip-existing or --upsert say otherwise. Repeating an import with the",
            "same --import-id makes each change at most once, whatever interrupted it."
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class ImportCommand implements Callable<Integer> {
    @ParentCommand
    MeshCommand mesh;

    @Parameters(paramLabel = "FILE", description = "YAML or JSON of kind Mesh; - for standard input.")
    String file;

    @Option(
            names = "--dry-run",
            description = "Ask the registry what would happen, show each record that would change, and change nothing.")
    boolean dryRun;

    @Option(names = "--skip-existing", description = "Leave records alone that exist and differ.")
    boolean skipExisting;

    @Option(
            names = "--upsert",
            description = "Make records that exist what the file says; what it leaves out of a record goes.")
    boolean upsert;

    @Mixin
    ImportFlags flags;

    @Override
    public Integer call() {
        if (skipExisting && upsert) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST, "--skip-existing and --upsert exclude each other", "");
        }
        OnExisting onExisting = upsert ? OnExisting.UPDATE : skipExisting ? OnExisting.SKIP : OnExisting.FAIL;
        return flags.run(mesh, file, onExisting, dryRun, dryRun).exitCode();
    }
}
