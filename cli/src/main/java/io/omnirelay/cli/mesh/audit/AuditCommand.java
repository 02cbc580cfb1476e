package io.omnirelay.cli.mesh.audit;

import com.google.protobuf.InvalidProtocolBufferException;
import io.meshkit.api.ErrorCode;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.CountAuditResponse;
import io.meshkit.v1.GetAuditEntryRequest;
import io.meshkit.v1.GetAuditEntryResponse;
import io.meshkit.v1.ListAuditHeadsRequest;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.PageRequest;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.tables.RecordTables;
import io.omnirelay.cli.ops.audit.AuditVerification;
import io.omnirelay.cli.ops.audit.AuditWalk;
import io.omnirelay.cli.output.Details;
import io.omnirelay.cli.output.FileKind;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.OutputFile;
import java.io.PrintStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh audit}: lists, counts, verifies and exports the audit history. The history has one entry for
 * each revision of the registry, linked by SHA-256 hashes so that tampering can be detected. Each region has its own
 * history.
 */
@Command(
        name = "audit",
        description = "Shows the audit history: who changed what, when and why.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class AuditCommand {

    @ParentCommand
    MeshCommand mesh;

    @Command(
            description = {
                "Lists audit entries, oldest first: changes, and aggregated denied attempts.",
                "--actor and --rpc filter both."
            })
    int list(
            @Mixin ListFlags flags,
            @Option(
                            names = "--actor",
                            paramLabel = "PRINCIPAL",
                            description = "The principal, such as jwt.NAME:SUBJECT, not the display name.")
                    @Nullable
                    String actor,
            @Option(
                            names = "--kind",
                            paramLabel = "KIND",
                            description = "peer, cluster, shard, config, leadership, role, binding, token, join_token,"
                                    + " certificate, revocation, issuing_policy, member, action_policy,"
                                    + " approval, namespace_quota, worker, rebalance_policy, rebalance_plan,"
                                    + " service, experiment or replication.")
                    @Nullable
                    String kind,
            @Option(
                            names = "--name",
                            paramLabel = "NAME",
                            description = "With --kind: the record's name (NAMESPACE/SHARD for a shard).")
                    @Nullable
                    String name,
            @Option(names = "--rpc", paramLabel = "RPC", description = "Filter by RPC, for example CordonPeer.")
                    @Nullable
                    String rpc,
            @Option(names = "--request-id", paramLabel = "ID") @Nullable String requestId,
            @Option(names = "--ticket", paramLabel = "TICKET") @Nullable String ticket,
            @Option(names = "--from", paramLabel = "REVISION", description = "Inclusive.") long from,
            @Option(names = "--to", paramLabel = "REVISION", description = "Inclusive.") long to,
            @Mixin AuditFilterOptions period,
            @Option(names = "--descending", description = "Newest first.") boolean descending,
            @Option(
                            names = "--heads",
                            description =
                                    "Omit record contents. Use this with the auditor role, which may not read them.")
                    boolean omitContents) {
        try (Session session = mesh.sessionOfOneRegion()) {
            ListAuditRequest request = ListAuditRequest.newBuilder()
                    .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                    .setActor(Texts.orEmpty(actor))
                    .setKind(Texts.orEmpty(kind))
                    .setName(Texts.orEmpty(name))
                    .setVerb(Texts.orEmpty(rpc))
                    .setRequestId(Texts.orEmpty(requestId))
                    .setChangeTicket(Texts.orEmpty(ticket))
                    .setFromRevision(from)
                    .setToRevision(to)
                    .setDescending(descending)
                    .mergeFrom(period.toListRequest(session.clock()))
                    .build();
            if (omitContents) {
                mesh.list(
                        session,
                        AuditServiceGrpc.getListAuditHeadsMethod(),
                        toHeadsRequest(request),
                        AuditEntry.class,
                        RecordTables.audit(request),
                        flags);
            } else {
                mesh.list(
                        session,
                        AuditServiceGrpc.getListAuditMethod(),
                        request,
                        AuditEntry.class,
                        RecordTables.audit(request),
                        flags);
            }
        }
        return 0;
    }

    /** Converts the request for ListAuditHeads (entries without record contents), which has the same fields. */
    private static ListAuditHeadsRequest toHeadsRequest(ListAuditRequest request) {
        try {
            return ListAuditHeadsRequest.parseFrom(request.toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("ListAuditRequest and ListAuditHeadsRequest are not wire-compatible", e);
        }
    }

    @Command(description = "Shows one entry, with the records before and after.")
    int get(@Parameters(paramLabel = "REVISION", description = "The revision of the change.") long revision) {
        return mesh.show(
                AuditServiceGrpc.getGetAuditEntryMethod(),
                GetAuditEntryRequest.newBuilder().setRevision(revision).build(),
                GetAuditEntryResponse::getEntry);
    }

    @Command(description = "Counts the retained audit entries.")
    int count() {
        try (Session session = mesh.session()) {
            // The total includes the entries from before a restore of a backup.
            CountAuditResponse count = AuditWalk.total(new AuditWalk(session).count());
            mesh.print(
                    count, () -> Details.print(count.toBuilder().clearReadInfo().build(), mesh.streams()));
        }
        return 0;
    }

    @Command(
            description = {
                "Recomputes the hash chain of the retained entries, and compares it with the hash that each"
                        + " node reports.",
                "With --node, compares it with that node only."
            },
            exitCodeListHeading = "Exit codes:%n",
            exitCodeList = {
                "0:The hash chain is intact, and all nodes agree.",
                "1:The hash of an entry or a node does not match.",
                "9:A node did not answer; everything else matches."
            })
    int verify(
            @Option(
                            names = "--after",
                            paramLabel = "REVISION=HASH",
                            description = "Start after this revision and hash, as printed by an earlier verification."
                                    + " Default: start at the oldest entry.")
                    @Nullable
                    String after) {
        AuditVerification.Link startLink = after == null ? null : AuditVerification.Link.parse("--after", after);
        try (Session session = mesh.sessionOfOneRegion().withCurrentMembers()) {
            AuditVerification.VerificationResult verification =
                    new AuditVerification(session).run(startLink, mesh.global().node());
            AuditReport.show(verification, mesh.global().format(), mesh.streams());
            return verification.allNodesResponded() ? 0 : ErrorCode.NO_QUORUM.exitCode();
        }
    }

    @Command(
            description = {
                "Exports entries as JSON, one per line, oldest first.",
                "Includes the entries that exist when the export starts. The hash chain covers their binary"
                        + " form; see verify."
            })
    int export(
            @Option(
                            names = "--from",
                            paramLabel = "REVISION",
                            description = "First revision, inclusive. Default: the oldest retained.")
                    long from,
            @Option(
                            names = "--to",
                            paramLabel = "REVISION",
                            description = "Last revision, inclusive. Default: the newest.")
                    long to,
            @Mixin AuditFilterOptions period,
            @Option(
                            names = {"-o", "-f", "--file"},
                            paramLabel = "FILE",
                            description = "Output file. Default: standard output.")
                    @Nullable
                    Path file) {
        if (mesh.global().format() == Format.YAML) {
            throw OptionValues.invalid("--output", "yaml", "json or omit the option; an export is always JSON lines");
        }
        if (from < 0 || to < 0 || (to > 0 && from > to)) {
            throw OptionValues.invalid(
                    "--from and --to", from + " to " + to, "revisions of 1 or more, with --from not above --to");
        }
        try (Session session = mesh.sessionOfOneRegion()) {
            // AuditWalk reads the entries page by page.
            AuditWalk walk = new AuditWalk(session);
            CountAuditResponse count = walk.count();
            long newestRevision = AuditWalk.newestRevision(count);
            if (to > newestRevision) {
                throw OptionValues.invalid(
                        "--to", Long.toString(to), "a revision up to " + newestRevision + ", which is the newest");
            }
            AuditWalk.Revisions periodRevisions = walk.revisionsMatching(period.toListRequest(session.clock()), count);
            long first = from == 0 ? periodRevisions.from() : Math.max(from, periodRevisions.from());
            long last = to == 0 ? periodRevisions.to() : Math.min(to, periodRevisions.to());
            if (file == null) {
                writeJsonLines(walk, first, last, period, mesh.streams().out());
                return 0;
            }
            OutputFile.write(file, FileKind.AUDIT_EXPORT, out -> writeJsonLines(walk, first, last, period, out));
        }
        return 0;
    }

    /** Writes the entries as JSON lines, and stops early if the output is closed. */
    private static void writeJsonLines(AuditWalk walk, long from, long to, AuditFilterOptions period, PrintStream out) {
        walk.forEach(from, to, entry -> {
            // The period's options can also select entries by their outcome.
            if (period.matchesOutcome(entry)) {
                out.println(Json.singleLine(entry));
            }
            return !out.checkError();
        });
    }
}
