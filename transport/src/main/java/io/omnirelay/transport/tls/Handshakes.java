package io.omnirelay.transport.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Performs a trial TLS handshake in memory, without sockets, to check that a client's and a server's certificates work
 * together before they are put to use.
 */
public final class Handshakes {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final int ROUNDS_MAX = 100;

    private Handshakes() {}

    /**
     * Performs a handshake between new engines of the two contexts.
     *
     * @param host the name that the client expects in the server's certificate, or null to accept any
     * @throws SSLException if either side rejects the handshake
     */
    public static void perform(SslContext client, SslContext server, @Nullable String host) throws SSLException {
        SSLEngine clientEngine = client.newEngine(ByteBufAllocator.DEFAULT, host, 0);
        SSLEngine serverEngine = server.newEngine(ByteBufAllocator.DEFAULT);
        try {
            perform(clientEngine, serverEngine);
        } finally {
            ReferenceCountUtil.release(clientEngine);
            ReferenceCountUtil.release(serverEngine);
        }
    }

    /**
     * Performs a handshake. The client verifies the host name if its engine was created with one.
     *
     * @throws SSLException if either side rejects the handshake
     */
    public static void perform(SSLEngine client, SSLEngine server) throws SSLException {
        SSLParameters parameters = client.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(client.getPeerHost() == null ? "" : "HTTPS");
        client.setSSLParameters(parameters);
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer request = ByteBuffer.allocate(1);
        client.beginHandshake();
        server.beginHandshake();
        // In TLS 1.3 the client finishes before the server has checked its certificate, so continue until the server
        // has received the client's one-byte request.
        for (int round = 0; received.position() == 0; round++) {
            if (round == ROUNDS_MAX) {
                throw new SSLException("the TLS handshake stalled");
            }
            step(client, request, toServer, toClient, received);
            step(server, ByteBuffer.allocate(0), toClient, toServer, received);
        }
    }

    private static void step(SSLEngine engine, ByteBuffer data, ByteBuffer out, ByteBuffer in, ByteBuffer received)
            throws SSLException {
        engine.wrap(data, out);
        in.flip();
        engine.unwrap(in, received);
        in.compact();
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
    }

    /** Returns the innermost message of the failure's causes, on one line. */
    public static String reason(Throwable failure) {
        String reason = failure.toString();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause.getMessage() != null) {
                reason = cause.getMessage();
            }
        }
        return reason.replaceAll("\\s+", " ");
    }
}
