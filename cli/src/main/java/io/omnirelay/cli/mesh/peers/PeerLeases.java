package io.omnirelay.cli.mesh.peers;

import com.google.protobuf.util.Durations;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.ListLeasesRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.TextTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Prints {@code mesh peers list --leases}: each peer (service instance) with the remaining time of its lease. The
 * records come from any node, and the remaining times from the Raft leader, which tracks the leases.
 */
final class PeerLeases {
    /** Leases fetched in one call. */
    private static final int BATCH_SIZE = 500;

    private PeerLeases() {}

    /** A peer and the status of its lease, which is the empty message if it has no lease. */
    private record Row(Peer peer, LeaseStatus lease) {}

    private static final TextTable<Row> TABLE = TextTable.<Row>builder()
            .text("ID", row -> row.peer().getId())
            .state("STATUS", row -> Names.format(row.peer().getStatus()))
            .text(
                    "LEASE",
                    row -> row.peer().hasLease()
                            ? Long.toString(row.peer().getLease().getId())
                            : "")
            .text(
                    "TTL",
                    row -> row.peer().hasLease()
                            ? formatSeconds(row.peer().getLease().getTtl())
                            : "")
            .text(
                    "REMAINING",
                    row -> row.lease().hasRemaining()
                            ? formatSeconds(row.lease().getRemaining())
                            : "")
            .text("ROLE", row -> row.peer().getRole())
            .number("REVISION", row -> row.peer().getMeta().getModRevision())
            .build();

    static int list(MeshCommand mesh, ListPeersRequest request, ListFlags flags) {
        if (mesh.global().format() != Format.TABLE) {
            throw RegistryException.invalid(
                    "--leases supports only table output", "Omit --json and --output, or omit --leases.");
        }
        try (Session session = mesh.session()) {
            Iterator<Peer> peers = session.visible()
                    .list(PeerServiceGrpc.getListPeersMethod(), request, Peer.class)
                    .limit(flags.limit)
                    .iterator();
            TextTable<Row>.Printer printer = TABLE.printer(mesh.streams());
            List<Peer> batch = new ArrayList<>();
            while (peers.hasNext() && !mesh.streams().out().checkError()) {
                batch.add(peers.next());
                if (batch.size() == BATCH_SIZE || !peers.hasNext()) {
                    printBatch(session, batch, printer);
                    batch.clear();
                }
            }
            printer.finish();
        }
        return 0;
    }

    private static void printBatch(Session session, List<Peer> peers, TextTable<Row>.Printer printer) {
        Map<Long, LeaseStatus> statuses = new HashMap<>();
        List<Long> ids = peers.stream()
                .filter(Peer::hasLease)
                .map(peer -> peer.getLease().getId())
                .toList();
        if (!ids.isEmpty()) {
            session.call(
                            LeaseServiceGrpc.getListLeasesMethod(),
                            ListLeasesRequest.newBuilder().addAllIds(ids).build())
                    .getLeasesList()
                    .forEach(status -> statuses.put(status.getId(), status));
        }
        peers.forEach(peer -> printer.add(
                new Row(peer, statuses.getOrDefault(peer.getLease().getId(), LeaseStatus.getDefaultInstance()))));
    }

    private static String formatSeconds(com.google.protobuf.Duration duration) {
        return String.format(java.util.Locale.ROOT, "%.1fs", Durations.toMillis(duration) / 1000.0);
    }
}
