package io.meshkit.client;

import io.meshkit.v1.PeerEndpoint;
import java.util.List;
import java.util.Optional;

/**
 * The current holder of a shard, and how to reach it.
 *
 * @param nodeId    the peer that works on the shard now
 * @param epoch     under which it does: greater than that of every owner before
 * @param endpoints where it is reached, as it has registered them; may be empty
 */
public record ShardRoute(String namespace, String shardId, String nodeId, long epoch, List<PeerEndpoint> endpoints) {
    public ShardRoute {
        endpoints = List.copyOf(endpoints);
    }

    /**
     * The first address by that transport, as host:port.
     *
     * @param transport grpc, http2, http3, http, https or tcp
     */
    public Optional<String> address(String transport) {
        return endpoints.stream()
                .filter(endpoint -> endpoint.getTransport().equals(transport))
                .map(PeerEndpoint::getAddress)
                .findFirst();
    }
}
