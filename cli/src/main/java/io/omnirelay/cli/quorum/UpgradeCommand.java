package io.omnirelay.cli.quorum;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.v1.FinalizeUpgradeRequest;
import io.meshkit.v1.FinalizeUpgradeResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum upgrade}: does a rolling restart of the registry's servers with the installed version. New
 * features stay off, so that a rollback is possible, until {@code upgrade finalize} raises the quorum's replicated
 * <em>feature level</em>.
 */
@Command(
        name = "upgrade",
        description = "Restarts the members one at a time with the version of this command.",
        addMethodSubcommands = false,
        footer = {
            "",
            "Works like quorum restart; clients keep working. Members on their own hosts get the version that is"
                    + " installed there.",
            "Days later, once no rollback is needed: omnirelay quorum upgrade finalize"
        })
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
@IgnoredOptions("--consistency")
final class UpgradeCommand implements Callable<Integer> {
    @ParentCommand
    QuorumCommand quorum;

    @Mixin
    RollingFlags flags;

    @Override
    public Integer call() throws IOException {
        // After a successful restart, prints whether the upgrade can be finalized.
        return new RestartRun(quorum, flags)
                .run(view ->
                        FeatureLevelNote.build(view).ifPresent(quorum.streams().out()::println));
    }

    @Command(
            name = "finalize",
            description = "Raises the quorum's feature level to the highest that every member supports.",
            footer = {
                "",
                "Until then, any member can be rolled back to the previous version, and new features answer that the"
                        + " upgrade is not finalized. Afterwards, no member can be rolled back."
            })
    int finish(
            @Mixin MembersCommand.AuditFlags auditFlags,
            @Option(names = "--dry-run", description = "Only check whether every member is ready for it.")
                    boolean dryRun,
            @Option(
                            names = {"-y", "--yes"},
                            description = "Do not prompt for confirmation.")
                    boolean yes) {
        if (!yes && !dryRun) {
            throw RegistryException.invalid(
                    "confirmation is required to finalize the upgrade",
                    "After finalizing, no member can be rolled back to an older version. Add --yes to confirm, or check"
                            + " first with --dry-run.");
        }
        try (Session session = quorum.session()) {
            FinalizeUpgradeResponse response = session.call(
                    QuorumServiceGrpc.getFinalizeUpgradeMethod(),
                    FinalizeUpgradeRequest.newBuilder()
                            .setOptions(auditFlags.options().toBuilder().setDryRun(dryRun))
                            .build());
            Streams streams = quorum.streams();
            switch (quorum.global().format()) {
                case JSON -> streams.out().println(Json.indented(response));
                case YAML -> streams.out().print(Json.yamlWithDefaults(response));
                case TABLE -> streams.out().println(describe(response, dryRun));
            }
            if (response.getFeatureLevel() < FeatureLevel.NEWEST) {
                streams.note("the upgrade to this command's version is not complete, because that has feature level "
                        + FeatureLevel.NEWEST + ". To see each member's version, run: omnirelay version");
            }
        }
        return 0;
    }

    private static String describe(FinalizeUpgradeResponse response, boolean dryRun) {
        String level = "feature level " + response.getFeatureLevel();
        if (response.getFeatureLevel() == response.getFormerFeatureLevel()) {
            return level + ": there is nothing to finalize, because the leader's version has no higher level";
        }
        return dryRun
                ? "every member is ready for " + level + ", the quorum is at " + response.getFormerFeatureLevel()
                : level + " instead of " + response.getFormerFeatureLevel();
    }
}
