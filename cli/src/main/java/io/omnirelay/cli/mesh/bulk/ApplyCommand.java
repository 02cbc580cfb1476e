package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.bulk.ImportFlags.Action;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh apply}: creates or updates the registry records in files, like {@code kubectl apply}. It is an
 * import that updates existing records as far as the files own them, and prints each change.
 */
@Command(
        name = "apply",
        description = "Updates the registry to match the records in files, and shows the changes.",
        footer = {
            "",
            "Peers that have a lease and the owners of held shards belong to processes, and are kept, as are the",
            "states that operators have set, such as cordons. Kept differences are marked with !.",
            "A record is refused if the file would undo a later change to it, such as the revocation of a binding.",
            "If any record would be refused, nothing is written.",
            "Records that are not in the files are unchanged, unless --prune removes them."
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class ApplyCommand implements Callable<Integer> {
    @ParentCommand
    MeshCommand mesh;

    @Mixin
    RecordsFile file;

    @Option(names = "--dry-run", description = "Show what would happen, without changing anything.")
    boolean dryRun;

    @Mixin
    ApplyFlags applyFlags;

    @Mixin
    ImportFlags flags;

    @Override
    public Integer call() {
        Action action = dryRun ? Action.PREVIEW_CHANGES : Action.APPLY_AND_PRINT_CHANGES;
        return flags.apply(mesh, file, applyFlags, action).exitCode();
    }
}
