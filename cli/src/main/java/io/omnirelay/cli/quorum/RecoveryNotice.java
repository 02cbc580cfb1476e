package io.omnirelay.cli.quorum;

import com.google.protobuf.util.Durations;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.RecoveryReport;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Visible;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Shows the operator what a recovery keeps and what it may lose, before anything is replaced. */
final class RecoveryNotice {
    private RecoveryNotice() {}

    /** @param warnings full sentences */
    static void print(
            Path source, List<Endpoint> members, RecoveryReport report, List<String> warnings, PrintStream out) {
        String last = report.hasLastChange() ? ", changed at " + Names.of(report.getLastChange()) : "";
        out.println(
                "Source: " + Visible.line(source.toString()) + ", up to revision " + report.getLastRevision() + last);
        out.println("Kept: " + report.getRecords() + " records and " + report.getAuditEntries()
                + " audit entries, with the cluster id, CAs, tokens, certificates and revocations");
        out.println("Members: "
                + members.stream()
                        .map(member -> member.node() + " at " + member.host() + ":" + member.httpsPort())
                        .collect(Collectors.joining(", ")));
        out.println("Lost: every change after revision " + report.getLastRevision()
                + ". A credential that was revoked later is valid again, and one that was issued later is not.");
        long seconds = Math.ceilDiv(report.getLeaseWaitMs(), 1_000);
        out.println("Leaders and workers lose their leases and register again"
                + (seconds == 0 ? "." : ", after at most " + Names.of(Durations.fromSeconds(seconds)) + "."));
        out.println("The former members must stay stopped. The new ones refuse them, but a majority of them could serve"
                + " clients on their own.");
        warnings.forEach(warning -> out.println("Warning: " + Visible.line(warning)));
        out.flush();
    }
}
