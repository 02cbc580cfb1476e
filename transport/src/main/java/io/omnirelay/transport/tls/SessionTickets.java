package io.omnirelay.transport.tls;

import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.SslSessionTicketKey;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.internal.tcnative.SSL;
import java.security.SecureRandom;
import javax.net.ssl.SSLEngine;

/**
 * Keeps BoringSSL servers from resuming TLS sessions. A resumed session carries the certificate of its first handshake,
 * even if the client has renewed it since. Disabling the session cache does not help, because TLS 1.3 uses tickets.
 */
final class SessionTickets {
    private SessionTickets() {}

    /** Makes a server's new engine issue no tickets. Netty enables them for each engine, whatever its context says. */
    static SSLEngine disable(SSLEngine engine) {
        if (!engine.getUseClientMode() && engine instanceof ReferenceCountedOpenSslEngine openSsl) {
            SSL.setOptions(openSsl.sslPointer(), SSL.SSL_OP_NO_TICKET);
        }
        return engine;
    }

    /** Invalidates all tickets issued so far by replacing their key, because Netty's QUIC cannot disable them. */
    static void invalidate(QuicSslContext context, SecureRandom random) {
        context.sessionContext()
                .setTicketKeys(new SslSessionTicketKey(
                        bytes(random, SslSessionTicketKey.NAME_SIZE),
                        bytes(random, SslSessionTicketKey.HMAC_KEY_SIZE),
                        bytes(random, SslSessionTicketKey.AES_KEY_SIZE)));
    }

    private static byte[] bytes(SecureRandom random, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }
}
