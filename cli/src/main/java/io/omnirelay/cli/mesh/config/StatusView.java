package io.omnirelay.cli.mesh.config;

import io.meshkit.v1.ConfigInstance;
import io.meshkit.v1.GetConfigStatusResponse;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Table;
import io.omnirelay.cli.output.Visible;

/**
 * Prints the table output of {@code mesh config status}: which version of a config document each running application
 * instance has applied or rejected.
 */
final class StatusView {
    private static final int REASONS_MAX = 3;
    private static final Table<ConfigInstance> INSTANCES = Table.<ConfigInstance>builder()
            .name("INSTANCE", ConfigInstance::getInstance)
            .important(
                    "VERSION",
                    instance -> instance.hasApplied()
                            ? Long.toString(instance.getApplied().getVersion())
                            : "")
            .state("STATE", instance -> Names.format(instance.getState()))
            .text("PRINCIPAL", ConfigInstance::getPrincipal)
            .text("SINCE", instance -> Names.format(instance.getSince()))
            .prose("REASON", StatusView::reason)
            .build();

    private StatusView() {}

    static void print(GetConfigStatusResponse status, Streams streams) {
        // Rows.NAMES is the output mode for scripts, which prints only the instance names.
        if (streams.headers() && streams.rows() != Streams.Rows.NAMES) {
            streams.out().println(summary(status));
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
                .map(StatusView::reason)
                .filter(reason -> !reason.isEmpty())
                .distinct()
                .limit(REASONS_MAX)
                .forEach(reason -> streams.out().println("Reason: " + Visible.escapeLine(reason)));
    }

    private static String summary(GetConfigStatusResponse status) {
        int instanceCount = status.getApplied() + status.getRejected() + status.getOutdated();
        long version = status.getCurrent().getVersion();
        if (instanceCount == 0) {
            return "No running instance has reported on " + status.getName() + ", which is at version " + version + ".";
        }
        return status.getApplied() + " of " + instanceCount + (instanceCount == 1 ? " instance has" : " instances have")
                + " version " + version
                + (status.getRejected() == 0 ? "" : "; " + status.getRejected() + " rejected it") + ".";
    }

    private static String reason(ConfigInstance instance) {
        return instance.getReasonHidden()
                ? "(hidden: the instance also uses documents that you may not read)"
                : instance.getReason();
    }
}
