package io.omnirelay.cli.ops.regions;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.Failover;
import io.meshkit.v1.FailoverEpoch;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.PreflightCheck;
import io.meshkit.v1.RegionComparison;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationPosition;
import io.meshkit.v1.ReplicationScope;
import io.omnirelay.cli.ops.CommandHint;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Prose;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.output.Visible;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Formats the output of the multi-region replication and failover commands: the status of each region, the comparison
 * of the regions' records, and the preflight checks that precede a failover. One region is the primary and the others
 * follow it. A replication position is shown as {@code epoch:sequence}, where the epoch grows with each failover.
 */
public final class ReplicationTexts {
    // BEHIND counts records and LAG is a time. SILENT is how long the region has been unreachable.
    private static final TextTable<RegionStatus> REGIONS = TextTable.<RegionStatus>builder()
            .name("REGION", RegionStatus::getRegion)
            .state("ROLE", region -> Names.format(region.getState().getRole()))
            .state("LINK", region -> region.getReachable() ? "up" : "down")
            .text("POSITION", region -> position(region.getState().getPosition()))
            .number("BEHIND", region -> hasLag(region) ? Long.toString(region.getLagRecords()) : "")
            .important("LAG", region -> hasLag(region) ? formatMillis(Durations.toMillis(region.getLag())) : "")
            .text("SILENT", region -> region.getReachable() ? "" : Names.format(region.getSilentFor()))
            .text("TRANSPORT", RegionStatus::getTransport)
            .build();

    private static final TextTable<RegionComparison> COMPARISONS = TextTable.<RegionComparison>builder()
            .name("REGION", RegionComparison::getRegion)
            .state(
                    "RESULT",
                    comparison -> !comparison.getProblem().isEmpty()
                            ? "unknown"
                            : comparison.getEqual() ? "equal" : "diverged")
            .text("POSITION", comparison -> position(comparison.getPosition()))
            .number("RECORDS", RegionComparison::getRecords)
            .build();

    private ReplicationTexts() {}

    public static void printStatus(GetReplicationStatusResponse status, Streams streams) {
        REGIONS.print(status.getRegionsList(), streams);
        if (streams.rows() == Streams.Rows.NAMES) {
            return;
        }
        // getOwn() is the state of the region that responded.
        Replication replication = status.getOwn().getReplication();
        Prose.wrap("As " + status.getOwn().getRegion() + " sees it: " + summary(replication), "", streams.out());
        if (replication.hasFailover()) {
            Failover failover = replication.getFailover();
            Prose.wrap(
                    (failover.getForced() ? "Forced" : "Planned") + " failover from " + failover.getFrom() + " to "
                            + failover.getTo() + " at " + Names.format(failover.getStartedAt()) + ", ticket "
                            + Visible.escapeLine(failover.getChangeTicket()) + ": " + Names.format(failover.getStep())
                            + ".",
                    "",
                    streams.out());
        }
        ReplicationStatuses.warnings(status).forEach(warning -> warn(warning, streams.out()));
    }

    /** Prints a warning, with any suggested command on its own line so that it can be copied. */
    private static void warn(CommandHint warning, PrintStream out) {
        Prose.wrap("warning: " + warning.withCommandOnOwnLine(), "", out);
    }

    public static String summary(Replication replication) {
        FailoverEpoch epoch = ReplicationStatuses.currentEpoch(replication);
        ReplicationScope scope = replication.getScope();
        return epoch.getRegion() + " is the primary of "
                + (scope.getKindsCount() == 0 ? "all kinds" : String.join(", ", scope.getKindsList()))
                + (scope.getNamespacesCount() == 0
                        ? ""
                        : " (shards of " + String.join(", ", scope.getNamespacesList()) + ")")
                + ", in epoch " + epoch.getEpoch() + "."
                + (replication.getCredentialsShared() ? " Credentials are shared." : "");
    }

    public static void printComparisons(List<RegionComparison> comparisons, Streams streams) {
        COMPARISONS.print(comparisons, streams);
        if (streams.rows() == Streams.Rows.NAMES) {
            return;
        }
        for (RegionComparison comparison : comparisons) {
            Stream.concat(
                            comparison.getDifferencesList().stream(),
                            Stream.of(comparison.getMore() ? "more records differ" : "", comparison.getProblem()))
                    .filter(line -> !line.isEmpty())
                    .forEach(line ->
                            Prose.wrap(comparison.getRegion() + ": " + Visible.escapeLine(line), "", streams.out()));
        }
    }

    /** Prints the checks with wrapped text, because a table would truncate findings. */
    public static void printPreflight(List<PreflightCheck> checks, PrintStream out) {
        int width = checks.stream().mapToInt(check -> check.getName().length()).reduce("CHECK".length(), Math::max);
        String row = "%-" + width + "s  %-6s  ";
        out.println(String.format(Locale.ROOT, row, "CHECK", "RESULT") + "FOUND");
        for (PreflightCheck check : checks) {
            Prose.wrapAfter(
                    String.format(Locale.ROOT, row, Visible.escapeLine(check.getName()), result(check)),
                    check.getWarning() ? check.getFound() + ". " + check.getHint() : check.getFound(),
                    out);
        }
    }

    private static String result(PreflightCheck check) {
        if (!check.getPassed()) {
            return "FAILED";
        }
        return check.getWarning() ? "WARN" : "ok";
    }

    /** Returns true for a follower. Other roles report a lag of 0, which would wrongly suggest being up to date. */
    private static boolean hasLag(RegionStatus region) {
        return region.getState().getRole() == RegionRole.REGION_ROLE_FOLLOWER;
    }

    private static String position(ReplicationPosition position) {
        return position.getEpoch() == 0 ? "" : position.getEpoch() + ":" + position.getSequence();
    }

    public static String formatMillis(long millis) {
        return millis < 10_000 ? millis + "ms" : Names.format(Durations.fromMillis(millis));
    }
}
