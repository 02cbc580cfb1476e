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

    @Parameters(paramLabel = "FILE", description = "YAML or JSON file of kind Mesh; - for standard input.")
    String file;

    @Option(names = "--dry-run", description = "Show each record that would change, without changing anything.")
    boolean dryRun;

    @Option(names = "--skip-existing", description = "Skip records that exist and differ.")
    boolean skipExisting;

    @Option(
            names = "--upsert",
            description = "Update existing records to match the file; fields that the file omits are cleared.")
    boolean upsert;

    @Mixin
    ImportFlags flags;

    @Override
    public Integer call() {
        if (skipExisting && upsert) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST, "--skip-existing and --upsert are mutually exclusive", "");
        }
        OnExisting onExisting = upsert ? OnExisting.UPDATE : skipExisting ? OnExisting.SKIP : OnExisting.FAIL;
        return flags.run(mesh, file, onExisting, dryRun, dryRun).exitCode();
    }
}
