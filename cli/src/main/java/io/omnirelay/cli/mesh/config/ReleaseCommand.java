package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.v1.ConfigDocument;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.FirstAttempt;
import io.omnirelay.cli.mesh.MutationFlags;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code omnirelay mesh config release}: starts the gradual release of a new version, or changes its plan. */
@Command(
        name = "release",
        description = "Releases a new version of a document step by step, and withdraws it if it fails.",
        footer = {
            "",
            "The default steps are 5, 25 and 100 %% of the instances. The registry carries them out, so the",
            "command returns at once, unless you add --follow. The release is aborted if an instance rejects",
            "the candidate, crashes or becomes unhealthy.",
            "Without --file, the options change the plan of the running release."
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class ReleaseCommand implements Callable<Integer> {
    @ParentCommand
    ConfigCommand config;

    @Parameters(index = "0", paramLabel = "NAME", description = ConfigCommand.NAME_HELP)
    String name;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "The candidate, in the document's format; - for standard input.")
    @Nullable
    String file;

    @Option(
            names = "--follow",
            description =
                    "Show the progress until the release ends, and exit with 0 only if it is promoted. Alone, it follows the latest release.")
    boolean follows;

    @Mixin
    PlanFlags plan;

    @Mixin
    PurgedFlag purged;

    @Mixin
    MutationFlags flags;

    @Override
    public Integer call() throws InterruptedException {
        if (follows && flags.changesNothing()) {
            throw OptionValues.conflict("--follow", "--dry-run or --request-approval");
        }
        LocalFile local = file == null ? null : LocalFile.read(file, null, config.mesh.streams());
        try (Session session = config.mesh.session()) {
            Documents documents = new Documents(config.mesh, session);
            ConfigDocument record = FirstAttempt.find(session, flags, "config", name)
                    .map(change -> change.getBefore().getConfig())
                    .orElseGet(() -> documents.readCurrent(name));
            boolean isRunning = ConfigReleases.isRunning(record.getRelease());
            // Without this, the candidate of a release that was aborted a moment ago would be released again.
            flags.requireUnchanged(record.getMeta());
            if (local != null || (isRunning && plan.isGiven())) {
                record = documents.release(
                        local == null ? ConfigReleases.candidate(record) : local.parse(name, record),
                        plan.planFor(record),
                        purged,
                        flags);
                // Without a running release, the content is the current one already.
                if (follows && ConfigReleases.isRunning(record.getRelease())) {
                    new ReleaseFollower(documents, record).awaitPromotion();
                }
            } else if (follows && !plan.isGiven() && record.hasRelease()) {
                new ReleaseFollower(documents, record).awaitPromotion();
            } else if (follows && !plan.isGiven()) {
                config.mesh.streams().note("config " + name + " has no release to follow");
            } else {
                throw OptionValues.missing(
                        "--file", "the new version, or options that change the plan of a running release");
            }
        }
        return 0;
    }
}
