package io.omnirelay.cli.mesh.kinds;

import com.google.protobuf.Message;
import io.meshkit.domain.summaries.RecordSummaries;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.WatchPeersRequest;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Peers: the registered instances of services. */
final class PeerDescriptor extends RecordDescriptor<Peer> {

    PeerDescriptor() {
        key("id", "ID", "The peer's id.");

        verb("list", PeerServiceGrpc::getListPeersMethod);
        verb("get", PeerServiceGrpc::getGetPeerMethod, "Shows one peer.");
        confirmed(
                "delete", "deregister", PeerServiceGrpc::getDeregisterPeerMethod, "Removes a peer from the registry.");
        verb(
                "cordon",
                PeerServiceGrpc::getCordonPeerMethod,
                "Stops sending calls and new shards to a peer. Unlike drain, it leaves the peer its shards.");
        verb("uncordon", PeerServiceGrpc::getUncordonPeerMethod, "Lets a cordoned peer take new work again.");
        confirmed(
                "quarantine",
                "quarantine",
                PeerServiceGrpc::getQuarantinePeerMethod,
                "Takes a peer out of service immediately, until it is unquarantined.");
        verb("unquarantine", PeerServiceGrpc::getUnquarantinePeerMethod, "Returns a quarantined peer to service.");
        confirmed(
                        "leave",
                        "leave",
                        PeerServiceGrpc::getLeavePeerMethod,
                        "Marks a peer as left: revokes its lease, but keeps its record.")
                .with(new FieldOption("--lease ID", "lease_id", "Apply only if this is the peer's lease.")
                        .as(Long.class));

        selector("Label selector: key=value, key!=value, key, !key, key in (a,b), separated by commas.");
        filter("--state STATE", "admin_states", "Filter by state: active, cordoned, draining, drained.")
                .commaSeparated();
        filter("--status STATUS", "statuses", "Filter by status: alive, suspect, left.")
                .commaSeparated();
        search("id");

        columns.name("ID", Peer::getId);
        columns.state("STATE", RecordSummaries::adminState);
        columns.state("STATUS", RecordSummaries::status);
        filter(column(
                "ROLE",
                field("--role ROLE", "role", "The peer's role, which is the name of its service, for example web.")
                        .clearable()));
        filter(column(
                "CLUSTER",
                field("--cluster ID", "cluster_id", "The cluster that the peer belongs to.")
                        .clearable()));
        filter(column("REGION", field("--region REGION", "region").clearable()));
        column("ZONE", field("--zone ZONE", "zone").clearable());
        column("MESH", field("--mesh-version VERSION", "mesh_version").clearable());
        field("--wire-version VERSION", "wire_versions", "Repeatable.")
                .clearable()
                .commaSeparated()
                .appended();
        field("--api-version VERSION", "api_versions", "Repeatable.")
                .clearable()
                .commaSeparated()
                .appended();
        field("--capability NAME", "capabilities", "Repeatable.")
                .clearable()
                .commaSeparated()
                .appended();
        field(
                        "--endpoint TRANSPORT=HOST:PORT",
                        "endpoints",
                        "An endpoint of the peer, for example grpc=10.0.0.7:443. Repeatable.")
                .pairsOf(String.class);
        labels("Repeatable.");
        columns.number("REVISION", peer -> peer.getMeta().getModRevision());
        columns.prose("LABELS", peer -> formatLabels(peer.getMeta()));
    }

    @Override
    public Optional<Supplier<Message>> watchRequest() {
        return Optional.of(() -> WatchPeersRequest.getDefaultInstance());
    }

    private static String formatLabels(RecordMeta meta) {
        return new TreeMap<>(meta.getLabelsMap())
                .entrySet().stream()
                        .map(label -> label.getKey() + "=" + label.getValue())
                        .collect(Collectors.joining(","));
    }
}
