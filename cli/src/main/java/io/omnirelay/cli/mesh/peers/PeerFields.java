package io.omnirelay.cli.mesh.peers;

import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.omnirelay.cli.common.Masks;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.output.Streams;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that describe a peer (a service instance) to register or update. An update changes only the given fields.
 */
final class PeerFields {
    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Read the fields from a YAML or JSON file; - for standard input.")
    @Nullable
    String file;

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = "The peer's role, which is the name of its service, for example web.")
    @Nullable
    String role;

    @Option(names = "--cluster", paramLabel = "ID", description = "The cluster that the peer belongs to.")
    @Nullable
    String cluster;

    @Option(names = "--region", paramLabel = "REGION")
    @Nullable
    String region;

    @Option(names = "--zone", paramLabel = "ZONE")
    @Nullable
    String zone;

    @Option(names = "--mesh-version", paramLabel = "VERSION")
    @Nullable
    String meshVersion;

    @Option(names = "--wire-version", paramLabel = "VERSION", split = ",", description = "Repeatable.")
    @Nullable
    List<String> wireVersions;

    @Option(names = "--api-version", paramLabel = "VERSION", split = ",", description = "Repeatable.")
    @Nullable
    List<String> apiVersions;

    @Option(names = "--capability", paramLabel = "NAME", split = ",", description = "Repeatable.")
    @Nullable
    List<String> capabilities;

    @Option(
            names = "--endpoint",
            paramLabel = "TRANSPORT=HOST:PORT",
            description = "An endpoint of the peer, for example grpc=10.0.0.7:443. Repeatable.")
    @Nullable
    Map<String, String> endpoints;

    @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Repeatable.")
    @Nullable
    Map<String, String> labels;

    /** Builds the peer from {@code --file}, if given, with the other options applied on top. */
    Peer toPeer(String id, Streams streams) {
        Peer.Builder peer = Peer.newBuilder();
        Texts.merge(file, peer, streams);
        peer.setId(id);
        if (role != null) {
            peer.setRole(role);
        }
        if (cluster != null) {
            peer.setClusterId(cluster);
        }
        if (region != null) {
            peer.setRegion(region);
        }
        if (zone != null) {
            peer.setZone(zone);
        }
        if (meshVersion != null) {
            peer.setMeshVersion(meshVersion);
        }
        peer.addAllWireVersions(Texts.orEmpty(wireVersions));
        peer.addAllApiVersions(Texts.orEmpty(apiVersions));
        peer.addAllCapabilities(Texts.orEmpty(capabilities));
        if (endpoints != null) {
            endpoints.forEach((transport, address) -> peer.addEndpoints(
                    PeerEndpoint.newBuilder().setTransport(transport).setAddress(address)));
        }
        if (labels != null) {
            peer.getMetaBuilder().putAllLabels(labels);
        }
        return peer.build();
    }

    /** Returns the update mask of the fields that were given, including those given as empty. */
    Masks updateMask(Peer peer) {
        // Starts with every field that the peer sets. add() then includes a path if its option is not null.
        Masks mask = new Masks(peer);
        mask.add("role", role).add("cluster_id", cluster).add("region", region).add("zone", zone);
        mask.add("mesh_version", meshVersion).add("wire_versions", wireVersions).add("api_versions", apiVersions);
        return mask.add("capabilities", capabilities);
    }
}
