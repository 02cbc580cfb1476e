package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.GetStateHashRequest;
import io.meshkit.v1.GetStateHashResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.quorum.NodeHashes.NodeHash;
import io.omnirelay.transport.internal.formats.Mapping;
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
            "9:A node did not answer, or no two nodes were at the same revision."
        })
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
final class HashCommand implements Callable<Integer> {

    private static final TextTable<NodeHash> TABLE = TextTable.<NodeHash>builder()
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
        try (Session session = quorum.session().withMembersThemselves()) {
            GetStateHashRequest request = session.withReadOptions(GetStateHashRequest.getDefaultInstance());
            String onlyNode = quorum.global().node();
            if (onlyNode != null && format != Format.TABLE) {
                GetStateHashResponse hash = session.client()
                        .call(QuorumServiceGrpc.getGetStateHashMethod(), request, session.hashSettings());
                streams.out().print(format == Format.JSON ? Json.indented(hash) + "\n" : Json.yamlWithDefaults(hash));
                return 0;
            }
            List<String> members =
                    session.client().endpoints().stream().map(Endpoint::node).toList();
            if (onlyNode != null && !members.contains(onlyNode)) {
                throw QuorumErrors.nodeOptionNotMember(onlyNode, members);
            }
            NodeHashes result = NodeHashes.fetch(
                    onlyNode == null ? members : List.of(onlyNode),
                    node -> session.client()
                            .callAsync(
                                    QuorumServiceGrpc.getGetStateHashMethod(),
                                    request,
                                    session.hashSettings().withNode(node)));
            if (!result.hashes().isEmpty()) {
                show(result, format, streams);
            }
            if (result.diverged()) {
                return 1;
            }
            if (!result.failures().isEmpty()) {
                throw result.failures().getFirst();
            }
            if (result.comparedNone()) {
                throw RegistryException.of(
                        ErrorCode.NO_QUORUM,
                        "no hashes were compared, because each node was at another revision",
                        "Retry when there are fewer writes.");
            }
            return 0;
        }
    }

    private static void show(NodeHashes result, Format format, Streams streams) {
        List<NodeHash> hashes = result.hashes();
        boolean diverged = result.diverged();
        if (format == Format.TABLE) {
            TextTable<NodeHash>.Printer printer = TABLE.printer(streams);
            hashes.forEach(printer::add);
            printer.finish();
            if (diverged) {
                streams.err().println("error: CORRUPTION: nodes at the same revision have different hashes");
                streams.err()
                        .println("hint: A node whose hashes differ from the majority's may have corrupted data. See"
                                + " \"Corrupted data\" in docs/operations/disks.md");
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
                    .print(Json.format(
                            format,
                            Mapping.of("diverged", diverged)
                                    .with("sameRevision", result.atSameRevision())
                                    .with("nodes", nodes)));
        }
        if (!result.atSameRevision()) {
            streams.err()
                    .println("warning: nodes at different revisions were not compared. Retry when there are fewer"
                            + " writes.");
        }
    }
}
