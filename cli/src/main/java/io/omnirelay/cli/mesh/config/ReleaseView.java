package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleaseInstance;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.ConfigVersionState;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.output.Visible;
import java.util.Comparator;
import java.util.List;

/** Prints the history of one release: who has started and ended it, and which instances had the candidate when. */
final class ReleaseView {
    private ReleaseView() {}

    static void print(String name, ConfigVersion version, Streams streams) {
        ConfigRelease release = version.getRelease();
        if (!version.hasRelease()) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    "version " + version.getVersion() + " of config " + name + " has no history of a release",
                    "It was written directly, or released before the upgrade was finalized. "
                            + Documents.historyHint(name));
        }
        if (streams.headers() && streams.rows() != Streams.Rows.NAMES) {
            // A restore or a deletion removes the candidate without recording an end.
            boolean wasRemoved = ConfigReleases.isRunning(release)
                    && version.getState() != ConfigVersionState.CONFIG_VERSION_STATE_CANDIDATE;
            streams.out()
                    .println(
                            wasRemoved
                                    ? "The release of version " + version.getVersion()
                                            + " ended when the document was restored or deleted."
                                    : ConfigStatusView.describe(release));
            streams.out()
                    .println(Visible.escapeLine("Started at " + Names.format(version.getUpdatedAt()) + " by "
                            + Texts.actor(version.getUpdatedBy(), version.getUpdatedByName()) + "."));
            if (release.hasEndedAt()) {
                streams.out()
                        .println(Visible.escapeLine("Ended at " + Names.format(release.getEndedAt()) + " by "
                                + (Caller.isReserved(release.getEndedBy())
                                        ? "the registry"
                                        : Texts.actor(release.getEndedBy(), release.getEndedByName()))
                                + "."));
            }
        }
        List<ConfigReleaseInstance> named = release.getInstancesList().stream()
                .filter(instance -> !instance.getName().isEmpty())
                .sorted(Comparator.comparingInt(ConfigReleaseInstance::getPercentage))
                .toList();
        if (!named.isEmpty()) {
            table(release).print(named, streams);
        }
        long omitted = release.getReached()
                - named.stream()
                        .filter(instance -> !ConfigReleases.hasLeft(instance))
                        .count();
        if (omitted > 0) {
            streams.flush();
            streams.note(
                    named.isEmpty()
                            ? "the history names instances only once the upgrade is finalized and all have reported; see config status"
                            : omitted
                                    + " more instances had the candidate; the history names the first 50 of each step");
        }
    }

    private static String stepOf(ConfigReleaseInstance instance) {
        if (!instance.hasReceivedAt()) {
            return "unknown";
        }
        return instance.getPercentage() == 0 ? "named" : instance.getPercentage() + " %";
    }

    private static TextTable<ConfigReleaseInstance> table(ConfigRelease release) {
        boolean isAborted = release.getState() == ConfigReleaseState.CONFIG_RELEASE_STATE_ABORTED;
        return TextTable.<ConfigReleaseInstance>builder()
                .name("INSTANCE", ConfigReleaseInstance::getName)
                .text("REGION", ConfigReleaseInstance::getRegion)
                .important("STEP", ReleaseView::stepOf)
                .state("STATE", instance -> Names.format(instance.getState()))
                .text(
                        "RECEIVED",
                        instance -> instance.hasReceivedAt() ? Names.format(instance.getReceivedAt()) : "unknown")
                .text(
                        "LEFT",
                        instance -> instance.hasLeftAt()
                                ? Names.format(instance.getLeftAt())
                                : isAborted ? Names.format(release.getEndedAt()) : "")
                .build();
    }
}
