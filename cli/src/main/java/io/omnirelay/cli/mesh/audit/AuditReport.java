package io.omnirelay.cli.mesh.audit;

import io.omnirelay.cli.ops.audit.AuditVerification.NodeHash;
import io.omnirelay.cli.ops.audit.AuditVerification.VerificationResult;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.transport.internal.formats.Inline;
import io.omnirelay.transport.internal.formats.Mapping;

/**
 * Prints the result of {@code mesh audit verify}. Each entry of the registry's audit log carries a hash that covers all
 * earlier entries, and the command recomputes this chain. The report shows the verified range, and compares it with the
 * latest hash that each node reports. It is printed only if no mismatch was found.
 */
final class AuditReport {
    private AuditReport() {}

    static void show(VerificationResult verification, Format format, Streams streams) {
        if (format == Format.TABLE) {
            printTable(verification, streams);
        } else {
            streams.out().print(Json.format(format, toJson(verification)));
        }
        for (NodeHash nodeHash : verification.nodeHashes()) {
            if (nodeHash.failure() != null) {
                streams.err()
                        .println("note: " + nodeHash.node() + " did not answer: "
                                + nodeHash.failure().detail().getMessage());
            }
        }
    }

    private static void printTable(VerificationResult verification, Streams streams) {
        TextTable<NodeHash>.Printer printer = TextTable.<NodeHash>builder()
                .text("NODE", NodeHash::node)
                .number("REVISION", NodeHash::revision)
                .text("RESULT", nodeHash -> describeComparison(verification, nodeHash))
                .build()
                .printer(streams);
        verification.nodeHashes().forEach(printer::add);
        printer.finish();
        String summary = verification.entries() == 0
                ? "no entries to verify"
                : "verified " + verification.entries() + " entries, revisions " + verification.from() + "–"
                        + verification.end().revision();
        streams.out()
                .println(
                        summary
                                + (verification.firstHashTrusted()
                                        ? "; the oldest entry's hash could not be recomputed and was taken as is"
                                        : "")
                                + (verification.purged() == 0
                                        ? ""
                                        : "; content was purged from " + verification.purged() + " of them")
                                + (verification.purgedUnchecked() == 0
                                        ? ""
                                        : "; " + verification.purgedUnchecked()
                                                + " of those were taken as they are, because a recovery has lost the entry of their purge"));
        streams.out()
                .println("to continue from here: --after " + verification.end().revision() + "="
                        + verification.end().hex());
    }

    private static String describeComparison(VerificationResult verification, NodeHash nodeHash) {
        if (nodeHash.failure() != null) {
            return "no answer";
        }
        // A node's hash was compared only if its revision lies within the verified range.
        return verification.wasCompared(nodeHash) ? "agrees" : "not compared";
    }

    private static Mapping toJson(VerificationResult verification) {
        return Mapping.of("entries", verification.entries())
                .with("fromRevision", verification.from())
                .with("toRevision", verification.end().revision())
                .with("chainHash", verification.end().hex())
                .with("oldestTaken", verification.firstHashTrusted())
                .with("purgedEntries", verification.purged())
                .with("purgedEntriesTaken", verification.purgedUnchecked())
                .with(
                        "nodes",
                        Inline.onePerLine(verification.nodeHashes(), nodeHash -> toJson(verification, nodeHash)));
    }

    private static Mapping toJson(VerificationResult verification, NodeHash nodeHash) {
        return Mapping.of("node", nodeHash.node())
                .with("revision", nodeHash.revision())
                .with("result", describeComparison(verification, nodeHash));
    }
}
