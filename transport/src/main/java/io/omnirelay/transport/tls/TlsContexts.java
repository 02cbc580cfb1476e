package io.omnirelay.transport.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.omnirelay.transport.ClientCertificates;
import io.omnirelay.transport.ServerTls;
import io.omnirelay.transport.TlsMaterial;
import javax.net.ssl.SSLException;

/**
 * Builds Netty's TLS contexts for TCP, for servers and clients. They allow only TLS 1.3 and always use ALPN.
 *
 * <p>They use BoringSSL if its native library loads, because its handshakes are several times faster, and otherwise the
 * JDK's TLS.
 */
public final class TlsContexts {
    private static final String TLS_1_3 = "TLSv1.3";

    private TlsContexts() {}

    /**
     * Returns a server context for HTTPS, which prefers HTTP/2 to HTTP/1.1.
     *
     * @throws IllegalArgumentException if the PEM text is invalid or has no certificate
     */
    public static SslContext https(ServerTls tls, ClientCertificates clientCertificates) {
        return server(tls, clientCertificates, ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1);
    }

    /** Returns a server context for gRPC, which offers only HTTP/2. Throws like {@link #https}. */
    public static SslContext grpc(ServerTls tls, ClientCertificates clientCertificates) {
        return server(tls, clientCertificates, ApplicationProtocolNames.HTTP_2);
    }

    /** Returns a context for a gRPC client. Throws like {@link #https}. */
    public static SslContext client(TlsMaterial tls) {
        try {
            SslContextBuilder builder = SslContextBuilder.forClient();
            if (tls.certificateChainPem() != null && tls.privateKeyPem() != null) {
                // OneKey is a key manager for a single certificate chain and its key.
                builder.keyManager(OneKey.of(tls));
            }
            if (tls.trustedCaPem() != null) {
                builder.trustManager(PemMaterial.certificates(tls.trustedCaPem()));
            }
            return buildContext(builder, ApplicationProtocolNames.HTTP_2);
        } catch (SSLException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the client's TLS certificate, key or CA is invalid: " + e.getMessage(), e);
        }
    }

    private static SslContext server(ServerTls tls, ClientCertificates clientCertificates, String... protocols) {
        // The default certificate, whose CAs verify all clients. ServerKeys may select another certificate by SNI.
        TlsMaterial main = tls.main();
        try {
            SslContextBuilder builder = SslContextBuilder.forServer(new ServerKeys(tls));
            if (main.trustedCaPem() != null) {
                builder.trustManager(PemMaterial.certificates(main.trustedCaPem()));
            }
            return buildContext(builder.clientAuth(clientAuth(main, clientCertificates)), protocols);
        } catch (SSLException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the server's TLS certificate, key or CA is invalid: " + e.getMessage(), e);
        }
    }

    /** Maps the setting to Netty's. Without a trusted CA, optional client certificates are not requested. */
    static ClientAuth clientAuth(TlsMaterial main, ClientCertificates clientCertificates) {
        return switch (clientCertificates) {
            case OFF -> ClientAuth.NONE;
            case OPTIONAL -> main.trustedCaPem() == null ? ClientAuth.NONE : ClientAuth.OPTIONAL;
            case REQUIRED -> {
                if (main.trustedCaPem() == null) {
                    throw new IllegalArgumentException("client certificates are required, but no CA is trusted");
                }
                yield ClientAuth.REQUIRE;
            }
        };
    }

    private static SslContext buildContext(SslContextBuilder builder, String... protocols) throws SSLException {
        return builder.protocols(TLS_1_3)
                .sslProvider(OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        Protocol.ALPN,
                        // The only ALPN failure behaviors that both BoringSSL and the JDK support.
                        SelectorFailureBehavior.NO_ADVERTISE,
                        SelectedListenerFailureBehavior.ACCEPT,
                        protocols))
                .build();
    }
}
