package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.bulk.ImportFlags.Action;
import io.omnirelay.cli.ops.plan.ApplyOptions;
import io.omnirelay.cli.ops.plan.ImportResult.Outcome;
import io.omnirelay.cli.ops.plan.ImportSummary;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh diff}: shows how the registry differs from files of records, like {@code kubectl diff}. It
 * prints the plan that {@code mesh apply} would carry out.
 */
@Command(
        name = "diff",
        description = "Shows what apply would change; changes nothing.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:There is nothing to apply.",
            "1:Apply would change something or, without --set, skip a peer that differs.",
            "2 and more:The comparison failed."
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class DiffCommand implements Callable<Integer> {
    @ParentCommand
    MeshCommand mesh;

    @Mixin
    RecordsFile file;

    @Mixin
    ApplyFlags applyFlags;

    @Mixin
    ImportFlags flags;

    @Override
    public Integer call() {
        ApplyOptions options = applyFlags.options();
        ImportSummary summary = flags.apply(mesh, file, applyFlags, Action.DIFF);
        int changes = summary.count(Outcome.CREATED) + summary.count(Outcome.CHANGED) + summary.count(Outcome.REMOVED);
        boolean differs = changes > 0 || (!options.hasSet() && summary.count(Outcome.SKIPPED) > 0);
        return summary.exitCode() != 0 ? summary.exitCode() : differs ? 1 : 0;
    }
}
