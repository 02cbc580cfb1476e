package io.meshkit.domain.peers;

import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerHealth;
import java.util.List;

/**
 * Validates the fields of a peer (a registered service instance) in a request, without reading the state. Errors are
 * collected in a {@link Check}.
 */
final class PeerChecks {
    private static final List<String> TRANSPORTS = List.of("grpc", "http2", "http3", "http", "https", "tcp");

    private PeerChecks() {}

    static void checkFields(Peer peer, Check check) {
        check.id("peer.id", peer.getId())
                .meta("peer.meta", peer.getMeta())
                .text("peer.role", peer.getRole())
                .optionalId("peer.clusterId", peer.getClusterId())
                .text("peer.region", peer.getRegion())
                .text("peer.zone", peer.getZone())
                .text("peer.meshVersion", peer.getMeshVersion())
                .texts("peer.wireVersions", peer.getWireVersionsList())
                .texts("peer.apiVersions", peer.getApiVersionsList())
                .texts("peer.capabilities", peer.getCapabilitiesList())
                .each("peer.endpoints", peer.getEndpointsCount(), i -> {
                    var endpoint = peer.getEndpoints(i);
                    check.endpoint(
                            "peer.endpoints[" + i + "]", TRANSPORTS, endpoint.getTransport(), endpoint.getAddress());
                });
        if (peer.hasHealth()) {
            checkHealth(peer.getHealth(), check);
        }
    }

    private static void checkHealth(PeerHealth health, Check check) {
        check.that(health.getPending() >= 0, () -> Errors.negative("peer.health.pending", health.getPending()))
                .number("peer.health.latencyP99Ms", health.getLatencyP99Ms(), 0, Double.MAX_VALUE)
                .number("peer.health.errorRate", health.getErrorRate(), 0, 1)
                .number("peer.health.backpressure", health.getBackpressure(), 0, 1);
    }
}
