package io.omnirelay.transport.http;

import io.omnirelay.transport.NegotiatedTransport.Protocol;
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
        @Nullable SSLSession session) {}
