package io.meshkit.client.internal.calls;

import io.grpc.Metadata;
import io.meshkit.client.DowngradeEvent;
import io.meshkit.client.Negotiated;
import io.meshkit.client.ResponseInfo;
import io.meshkit.client.internal.calls.NodeTransport.Route;
import io.omnirelay.transport.DowngradeHeader;
import io.omnirelay.transport.NegotiatedTransport;
import java.time.Duration;

/**
 * Handles the transport-related headers of one call attempt or watch stream. The request tells the node why the client
 * fell back from its preferred transport, and the response names the encoding that was used. Thread-safe.
 */
public final class TransportHeaders {
    private static final Metadata.Key<String> TRANSPORT =
            Metadata.Key.of(NegotiatedTransport.HEADER, Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> DOWNGRADE =
            Metadata.Key.of(DowngradeHeader.NAME, Metadata.ASCII_STRING_MARSHALLER);

    private volatile String encoding = NegotiatedTransport.Encoding.PROTOBUF.label();

    /** Adds the downgrade reason to the request headers if the route is not the preferred one. */
    public static void putDowngrade(Route route, Metadata request) {
        DowngradeEvent downgrade = route.downgrade();
        if (downgrade != null) {
            request.put(DOWNGRADE, downgrade.reason().label());
        }
    }

    /** Records the encoding from a response header such as {@code http3;protobuf}. */
    public void read(Metadata response) {
        String headerValue = response.get(TRANSPORT);
        if (headerValue != null) {
            encoding = headerValue.substring(headerValue.indexOf(';') + 1);
        }
    }

    public Negotiated negotiated(Route route) {
        return new Negotiated(route.kind(), encoding, route.downgrade());
    }

    /** Describes a stream that began at {@code startNanos}. Unlike a mutation, it has no request id. */
    public ResponseInfo streamInfo(NodeChannel node, Route route, int attempts, long startNanos) {
        return new ResponseInfo(
                node.node(), negotiated(route), attempts, "", Duration.ofNanos(System.nanoTime() - startNanos));
    }
}
