package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.client.CallSettings;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.GetStateHashRequest;
import io.meshkit.v1.GetStateHashResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Table;
import io.omnirelay.transport.internal.formats.Mapping;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum hash}: fetches two hashes from each registry node, and reports nodes that differ at the same
 * revision. The chain hash is the head of the hash-chained audit log, and the content hash covers all records.
 */
@Command(
        name = "hash",
        description = "Compares the hashes of the nodes' state; with --node, shows the hashes of one node.",
        exitCodeListHeading = "Exit code:%n",
        exitCodeList = {
            "0:All nodes answered, and those at the same revision have the same hashes.",
            "1:The hashes differ: the state has diverged.",
            "9:A node did not answer; the others agree."
        })
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
final class HashCommand implements Callable<Integer> {

    private record NodeHash(String node, GetStateHashResponse hash) {
        long revision() {
            return hash.getReadInfo().getRevision();
        }

        boolean contradicts(NodeHash other) {
            return revision() == other.revision()
                    && !(hash.getChainHash().equals(other.hash.getChainHash())
                            && hash.getContentHash().equals(other.hash.getContentHash()));
        }
    }

    private static final Table<NodeHash> TABLE = Table.<NodeHash>builder()
            .text("NODE", NodeHash::node)
            .number("REVISION", NodeHash::revision)
            .number("RECORDS", nodeHash -> nodeHash.hash().getRecords())
            .text("CHAIN", nodeHash -> nodeHash.hash().getChainHash())
            .text("CONTENT", nodeHash -> nodeHash.hash().getContentHash())
            .build();

    @ParentCommand
    QuorumCommand quorum;

    @Override
    public Integer call() {
        Streams streams = quorum.streams();
        Format format = quorum.global().format();
        try (Session session = quorum.session().withCurrentMembers()) {
            if (quorum.global().node() != null && format != Format.TABLE) {
                GetStateHashResponse hash = fetchHash(session, session.hashSettings());
                streams.out().print(format == Format.JSON ? Json.indented(hash) + "\n" : Json.yamlWithDefaults(hash));
                return 0;
            }
            List<NodeHash> hashes = new ArrayList<>();
            for (Endpoint endpoint : session.client().endpoints()) {
                if (quorum.global().node() == null
                        || endpoint.node().equals(quorum.global().node())) {
                    CallSettings settings = session.hashSettings().withNode(endpoint.node());
                    hashes.add(new NodeHash(endpoint.node(), fetchHash(session, settings)));
                }
            }
            if (hashes.isEmpty()) {
                throw QuorumErrors.nodeOptionNotMember(
                        quorum.global().node(),
                        session.client().endpoints().stream()
                                .map(Endpoint::node)
                                .toList());
            }
            return show(hashes, format, streams);
        }
    }

    private static GetStateHashResponse fetchHash(Session session, CallSettings settings) {
        return session.client()
                .call(
                        QuorumServiceGrpc.getGetStateHashMethod(),
                        session.withReadOptions(GetStateHashRequest.getDefaultInstance()),
                        settings);
    }

    private static int show(List<NodeHash> hashes, Format format, Streams streams) {
        boolean diverged = hashes.stream().anyMatch(nodeHash -> hashes.stream().anyMatch(nodeHash::contradicts));
        if (format == Format.TABLE) {
            Table<NodeHash>.Printer printer = TABLE.printer(streams);
            hashes.forEach(printer::add);
            printer.finish();
            if (diverged) {
                streams.err().println("error: CORRUPTION: nodes at the same revision have different hashes");
                streams.err()
                        .println(
                                "hint: A node whose hashes differ from the majority's may have corrupted data. See \"Corrupted data\" in docs/operations/disks.md");
            }
        } else {
            List<Mapping> nodes = hashes.stream()
                    .map(hashed -> Mapping.of("node", hashed.node())
                            .with("revision", hashed.revision())
                            .with("records", hashed.hash().getRecords())
                            .with("chainHash", hashed.hash().getChainHash())
                            .with("contentHash", hashed.hash().getContentHash()))
                    .toList();
            streams.out()
                    .print(Json.format(format, Mapping.of("diverged", diverged).with("nodes", nodes)));
        }
        return diverged ? ErrorCode.CORRUPTION.exitCode() : 0;
    }
}
