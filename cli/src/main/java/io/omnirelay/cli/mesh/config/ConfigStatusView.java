package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.v1.ConfigInstance;
import io.meshkit.v1.ConfigInstanceState;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.GetConfigStatusResponse;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.output.Visible;
import java.util.List;

/**
 * Prints the table output of {@code mesh config status}: which version of a config document each running application
 * instance has applied or rejected.
 */
final class ConfigStatusView {
    private static final int REASONS_MAX = 3;
    private static final TextTable<ConfigInstance> INSTANCES = TextTable.<ConfigInstance>builder()
            .name("INSTANCE", ConfigInstance::getInstance)
            .important(
                    "VERSION",
                    instance -> instance.hasApplied()
                            ? Long.toString(instance.getApplied().getVersion())
                            : "")
            .state("STATE", instance -> Names.format(instance.getState()))
            .text("PRINCIPAL", ConfigInstance::getPrincipal)
            .text("SINCE", instance -> Names.format(instance.getSince()))
            .prose("REASON", ConfigStatusView::reason)
            .build();

    private ConfigStatusView() {}

    static void print(GetConfigStatusResponse status, Streams streams) {
        // Rows.NAMES is the output mode for scripts, which prints only the instance names.
        if (streams.headers() && streams.rows() != Streams.Rows.NAMES) {
            streams.out().println(summary(status));
            if (status.hasRelease()) {
                streams.out()
                        .println((describe(status.getRelease()) + " " + Visible.escapeLine(status.getReleaseProgress()))
                                .strip());
            }
        }
        if (status.getInstancesCount() > 0) {
            INSTANCES.print(status.getInstancesList(), streams);
        }
        // Only on a terminal is the width limited, so that the table may have truncated the reasons.
        if (streams.width() < Integer.MAX_VALUE && streams.rows() != Streams.Rows.NAMES) {
            printReasons(status, streams);
        }
        streams.flush();
        if (status.getOmitted() > 0) {
            streams.note(status.getOmitted() + " more instances not shown; use --limit or --search");
        }
        status.getWarningsList().forEach(streams::note);
    }

    /** Prints the first few distinct reasons for a rejection in full. */
    private static void printReasons(GetConfigStatusResponse status, Streams streams) {
        status.getInstancesList().stream()
                .map(ConfigStatusView::reason)
                .filter(reason -> !reason.isEmpty())
                .distinct()
                .limit(REASONS_MAX)
                .forEach(reason -> streams.out().println("Reason: " + Visible.escapeLine(reason)));
    }

    private static String summary(GetConfigStatusResponse status) {
        int instanceCount = status.getApplied() + status.getRejected() + status.getOutdated() + status.getCandidate();
        long version = status.getCurrent().getVersion();
        if (instanceCount == 0) {
            return "No running instance has reported on " + status.getName() + ", which is at version " + version + ".";
        }
        boolean isReleasing = ConfigReleases.isRunning(status.getRelease());
        return status.getApplied() + " of " + instanceCount + (instanceCount == 1 ? " instance has" : " instances have")
                + " version " + version
                + (isReleasing ? ", and " + status.getCandidate() + " the candidate" : "")
                + (status.getRejected() == 0
                        ? ""
                        : "; " + status.getRejected() + (isReleasing ? " rejected a version" : " rejected it"))
                + ".";
    }

    /** Returns a sentence on where a release stands, or how it has ended. */
    static String describe(ConfigRelease release) {
        String version = "Version " + release.getCandidate().getVersion();
        if (!ConfigReleases.isRunning(release)) {
            return version + " was " + Names.format(release.getState())
                    + (release.getOutcome().isEmpty() ? "" : ": " + Visible.escapeLine(release.getOutcome())) + ".";
        }
        List<Integer> steps = ConfigReleases.steps(ConfigReleases.planOf(release));
        return version + " is being released, at step " + (steps.indexOf(release.getPercentage()) + 1) + " of "
                + steps.size()
                + (release.getPercentage() == 0 ? " (chosen instances)" : " (" + release.getPercentage() + " %)")
                + (release.getReached() == 0
                        ? "."
                        : ", to " + release.getReached() + (release.getReached() == 1 ? " instance." : " instances."));
    }

    private static String reason(ConfigInstance instance) {
        String reason = instance.getReasonHidden()
                ? "(hidden: it may quote a purged version, or documents that you may not read)"
                : instance.getReason();
        boolean isEarlierRejection =
                instance.hasRejected() && instance.getState() != ConfigInstanceState.CONFIG_INSTANCE_STATE_REJECTED;
        return isEarlierRejection ? "rejected version " + instance.getRejected().getVersion() + ": " + reason : reason;
    }
}
