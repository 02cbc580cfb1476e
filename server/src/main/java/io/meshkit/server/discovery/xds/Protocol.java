package io.meshkit.server.discovery.xds;

import com.google.protobuf.InvalidProtocolBufferException;
import io.envoyproxy.envoy.config.core.v3.Node;
import io.envoyproxy.envoy.service.discovery.v3.DeltaDiscoveryRequest;
import io.envoyproxy.envoy.service.discovery.v3.DeltaDiscoveryResponse;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.envoyproxy.envoy.service.discovery.v3.Resource;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The two variants of the xDS protocol, state-of-the-world and delta. Each parses its requests into a common form and
 * serializes responses, so that the rest of the server handles both alike.
 */
enum Protocol {
    STATE_OF_THE_WORLD("StreamAggregatedResources"),
    DELTA("DeltaAggregatedResources");

    static final String SERVICE = "envoy.service.discovery.v3.AggregatedDiscoveryService";

    final String method;

    Protocol(String method) {
        this.method = SERVICE + "/" + method;
    }

    /**
     * A request of either variant.
     *
     * @param node the client's description; required only in a stream's first request
     * @param nonce the nonce of the response that it acknowledges
     * @param nackReason why the client rejects that response (a NACK), or null
     * @param change applies the request to the subscription
     */
    record Request(
            String typeUrl,
            Node node,
            String nonce,
            @Nullable String nackReason,
            Consumer<Subscription> change) {}

    Request parseRequest(byte[] bytes) throws InvalidProtocolBufferException {
        if (this == DELTA) {
            DeltaDiscoveryRequest request = DeltaDiscoveryRequest.parseFrom(bytes);
            return new Request(
                    request.getTypeUrl(),
                    request.getNode(),
                    request.getResponseNonce(),
                    request.hasErrorDetail() ? request.getErrorDetail().getMessage() : null,
                    subscription -> subscription.applyDeltaRequest(
                            request.getResourceNamesSubscribeList(),
                            request.getResourceNamesUnsubscribeList(),
                            request.getInitialResourceVersionsMap()));
        }
        DiscoveryRequest request = DiscoveryRequest.parseFrom(bytes);
        return new Request(
                request.getTypeUrl(),
                request.getNode(),
                request.getResponseNonce(),
                request.hasErrorDetail() ? request.getErrorDetail().getMessage() : null,
                subscription -> subscription.applyStateOfTheWorldRequest(request.getResourceNamesList()));
    }

    byte[] serializeResponse(ResourceType type, Subscription.Update update, long revision) {
        if (this == DELTA) {
            DeltaDiscoveryResponse.Builder response = DeltaDiscoveryResponse.newBuilder()
                    .setTypeUrl(type.url)
                    .setSystemVersionInfo(Long.toString(revision))
                    .setNonce(update.nonce())
                    .addAllRemovedResources(update.removed());
            update.changed()
                    .forEach(resource -> response.addResources(Resource.newBuilder()
                            .setName(resource.name())
                            .setVersion(resource.version())
                            .setResource(resource.body())));
            return response.build().toByteArray();
        }
        DiscoveryResponse.Builder response = DiscoveryResponse.newBuilder()
                .setTypeUrl(type.url)
                .setVersionInfo(Long.toString(revision))
                .setNonce(update.nonce());
        // Responses for clusters and listeners must list all resources; other types need only the changed ones.
        (type.isRoot() ? update.all() : update.changed()).forEach(resource -> response.addResources(resource.body()));
        return response.build().toByteArray();
    }
}
