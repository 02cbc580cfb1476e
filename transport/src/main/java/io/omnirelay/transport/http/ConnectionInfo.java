package io.omnirelay.transport.http;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.omnirelay.transport.NegotiatedTransport;
import io.omnirelay.transport.NegotiatedTransport.Protocol;
import io.omnirelay.transport.internal.call.ClientConnection;
import java.net.SocketAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP version, addresses and TLS session of a client's connection, shared by all its requests.
 *
 * @param session null only if TLS is terminated elsewhere
 */
public record ConnectionInfo(
        Protocol protocol,
        SocketAddress remote,
        SocketAddress local,
        @Nullable SSLSession session) {
    /** Returns the attributes that a service sees on a call of this connection. */
    public Attributes callAttributes(ClientConnection client, NegotiatedTransport negotiated) {
        Attributes.Builder builder = client.newAttributes()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, remote)
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, local)
                .set(NegotiatedTransport.KEY, negotiated);
        if (session != null) {
            builder.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session);
        }
        return builder.build();
    }
}
