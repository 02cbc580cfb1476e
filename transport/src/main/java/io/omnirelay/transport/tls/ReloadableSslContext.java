package io.omnirelay.transport.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * A Netty {@link SslContext} that delegates to whichever context is current, so that certificates can be rotated
 * without restarting a listener or channel. Existing connections keep their context. A TLS session from an older
 * context is never resumed, so a peer whose CA has been removed must present a certificate again. Thread-safe.
 */
public final class ReloadableSslContext extends SslContext {
    private final Supplier<SslContext> current;

    /** Creates a context. All that the supplier returns must have the same role (client or server) and protocols. */
    public ReloadableSslContext(Supplier<SslContext> current) {
        this.current = current;
    }

    /** Returns the context for a new connection. */
    public SslContext current() {
        return current.get();
    }

    @Override
    public boolean isClient() {
        return current().isClient();
    }

    @Override
    public List<String> cipherSuites() {
        return current().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // Netty has deprecated this method, but it is abstract.
    public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return current().applicationProtocolNegotiator();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator alloc) {
        return SessionTickets.disable(current().newEngine(alloc));
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator alloc, String peerHost, int peerPort) {
        return SessionTickets.disable(current().newEngine(alloc, peerHost, peerPort));
    }

    /** Delegates, because BoringSSL's context gives its own handlers a faster engine. This class never uses StartTLS. */
    @Override
    protected SslHandler newHandler(ByteBufAllocator alloc, boolean startTls) {
        SslHandler handler = current().newHandler(alloc);
        SessionTickets.disable(handler.engine());
        return handler;
    }

    @Override
    public SSLSessionContext sessionContext() {
        return current().sessionContext();
    }
}
