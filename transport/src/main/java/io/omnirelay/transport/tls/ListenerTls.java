package io.omnirelay.transport.tls;

import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.ssl.SslContext;
import io.omnirelay.transport.ClientCertificates;
import io.omnirelay.transport.ServerTls;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/**
 * Holds the TLS contexts of a server's three listeners (HTTPS over TCP, HTTP/3 and gRPC), and replaces them together
 * when the certificates are reloaded. A replacement that throws changes nothing. Thread-safe.
 */
public final class ListenerTls {
    /** Whether each listener requests client certificates. */
    public record Modes(ClientCertificates https, ClientCertificates http3, ClientCertificates grpc) {}

    private record Contexts(
            SslContext https, SslContext grpc, @Nullable QuicSslContext quic) {}

    private final Modes modes;
    private final boolean withQuic;
    private final SecureRandom random = new SecureRandom();
    private volatile Contexts current;

    /**
     * Builds the contexts.
     *
     * @param withQuic whether to create a context for HTTP/3
     * @throws IllegalArgumentException if the PEM text is invalid or has no certificate
     */
    public ListenerTls(ServerTls tls, Modes modes, boolean withQuic) {
        this.modes = modes;
        this.withQuic = withQuic;
        this.current = buildContexts(tls);
    }

    private Contexts buildContexts(ServerTls tls) {
        // BoringSSL would accept a mismatched key, and then fail every handshake.
        ServerCertificateChecks.requireMatchingKeys(tls);
        return new Contexts(
                TlsContexts.https(tls, modes.https()),
                TlsContexts.grpc(tls, modes.grpc()),
                withQuic ? QuicTls.server(tls, modes.http3()) : null);
    }

    /** Uses the certificates for new connections. Throws like the constructor. */
    public void replace(ServerTls tls) {
        current = buildContexts(tls);
    }

    /** Returns the context for HTTPS over TCP. */
    public ReloadableSslContext https() {
        return new ReloadableSslContext(() -> current.https());
    }

    /** Returns the context for the gRPC port. */
    public ReloadableSslContext grpc() {
        return new ReloadableSslContext(() -> current.grpc());
    }

    /**
     * Returns the context for a new QUIC connection, which cannot resume an earlier session.
     *
     * @throws IllegalStateException if QUIC is disabled
     */
    public QuicSslContext quic() {
        QuicSslContext context = current.quic();
        if (context == null) {
            throw new IllegalStateException("QUIC is not available");
        }
        SessionTickets.invalidate(context, random);
        return context;
    }
}
