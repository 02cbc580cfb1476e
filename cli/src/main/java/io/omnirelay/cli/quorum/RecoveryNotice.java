package io.omnirelay.cli.quorum;

import com.google.protobuf.util.Durations;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.RecoveryReport;
import io.meshkit.v1.Region;
import io.meshkit.v1.RenewalCheck;
import io.omnirelay.cli.ops.regions.ReplicationStatuses;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.quorum.files.RecoveredFiles;
import io.omnirelay.cli.quorum.files.RecoverySource;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints what {@code quorum recover} keeps and what it may lose, before any file is replaced. Recovery rebuilds a
 * quorum from a <em>source</em>, which is a backup or a surviving member's data. Workloads (the user's applications)
 * may have renewed their certificates after the source was saved, and the notice says whether the renewed certificates
 * are still accepted.
 *
 * @param hasRegionLink whether the quorum's files have a certificate for calling other regions
 */
record RecoveryNotice(
        RecoverySource source, RecoveryReport report, RecoveredFiles.TrustSummary trust, boolean hasRegionLink) {
    /** Returns a sentence for each reason why existing credentials might stop working. */
    List<String> problems() {
        List<String> problems = new ArrayList<>(source.problems());
        problems.addAll(trust.problems());
        // The renewal key is the secret with which the recovered quorum verifies certificates that it has no record of.
        if (renewalPolicy() == RenewalCheck.Accept.ACCEPT_VERIFIED
                && !report.getHasRenewalKey()
                && report.getWorkloads() > 0) {
            problems.add("Certificates renewed after the recovery source was saved cannot be verified,"
                    + " because the source is from before feature level 4 or was saved without mesh.admin."
                    + " Workloads that have renewed since must join again."
                    + " If you are sure that the workload CA's key was not stolen, add --lost-renewals all.");
        }
        return problems;
    }

    private RenewalCheck.Accept renewalPolicy() {
        return source.task().getRenewals().getAccept();
    }

    private String describeRenewals() {
        if (renewalPolicy() == RenewalCheck.Accept.ACCEPT_ALL) {
            return "with any certificate that the workload CA has signed for them";
        }
        return renewalPolicy() == RenewalCheck.Accept.ACCEPT_VERIFIED && report.getHasRenewalKey()
                ? "even if they have renewed their certificates since"
                : "unless they have renewed their certificates since";
    }

    private boolean rejoins() {
        return !source.task().getBegin().getRejoinQuorumId().isEmpty();
    }

    private List<String> clockWarnings() {
        return report.getFirstRevision() <= TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis())
                ? List.of()
                : List.of(
                        "The fencing tokens in the recovery source are ahead of this machine's clock. A second recovery from this source could therefore issue the same tokens again. Check the clock, and use this source only once.");
    }

    private List<String> regionWarnings() {
        List<String> others = report.getReplication().getRegionsList().stream()
                .filter(region -> !region.getQuorumId().equals(source.task().getClusterId()))
                .map(Region::getName)
                .toList();
        if (rejoins()) {
            return others.contains(ReplicationStatuses.currentEpoch(report.getReplication())
                            .getRegion())
                    ? List.of()
                    : List.of("This region was the primary at the recovered revision."
                            + " It waits until another region is promoted, and then discards the changes"
                            + " which that region lacks. They remain in its audit history.");
        }
        String independence =
                "The recovered quorum is independent: it accepts writes, grants locks that may have a holder in"
                        + " another region, and accepts credentials that were revoked there.";
        if (!others.isEmpty()) {
            return List.of(
                    independence + " If " + String.join(" or ", others) + " still exists, use --rejoin instead.");
        }
        return hasRegionLink
                ? List.of("The quorum's files are linked to other regions, but the recovered data lists no"
                        + " other region. " + independence
                        + " If replication was set up later, recover from a newer source with --rejoin.")
                : List.of();
    }

    /**
     * Prints the notice.
     *
     * @param warnings sentences about problems with the quorum's files
     */
    void print(Path sourcePath, List<Endpoint> members, List<String> warnings, PrintStream out) {
        String lastChangeText = report.hasLastChange() ? ", changed at " + Names.format(report.getLastChange()) : "";
        out.println("Source: " + Visible.escapeLine(sourcePath.toString()) + ", up to revision "
                + report.getLastRevision() + lastChangeText);
        out.println("Kept: " + report.getRecords() + " records and " + report.getAuditEntries()
                + " audit entries, with the cluster id, CAs, tokens, certificates and revocations");
        trust.authorities().forEach(line -> out.println("  " + line));
        out.println("Credentials that keep working: " + report.getTokens() + " token(s), the certificates of a trusted"
                + " client CA, and " + report.getWorkloads() + " workload(s), " + describeRenewals() + ".");
        out.println("Members: "
                + members.stream()
                        .map(member -> member.node() + " at " + member.host() + ":" + member.httpsPort())
                        .collect(Collectors.joining(", ")));
        if (rejoins()) {
            out.println("The quorum rejoins its replication as a follower. It serves no clients until the primary's"
                    + " records have replaced its own.");
            out.println(
                    "Lost: every change after revision " + report.getLastRevision()
                            + " that was not replicated. A credential that was revoked later is valid again, unless the regions share credentials. A credential that this region first issued later is not valid here.");
        } else {
            out.println("Lost: every change after revision " + report.getLastRevision()
                    + ". A credential that was revoked later is valid again, and one that was first issued"
                    + " later is not.");
            long seconds = Math.ceilDiv(report.getLeaseWaitMs(), 1_000);
            out.println("Leaders and workers lose their leases and register again"
                    + (seconds == 0 ? "." : ", after at most " + Names.format(Durations.fromSeconds(seconds)) + "."));
        }
        out.println("The former members must stay stopped. The new ones refuse them, but a majority of them could serve"
                + " clients on their own.");
        Stream.of(report.getWarningsList(), source.warnings(), warnings, problems(), clockWarnings(), regionWarnings())
                .flatMap(List::stream)
                .forEach(warning -> out.println("Warning: " + Visible.escapeLine(warning)));
        out.flush();
    }
}
