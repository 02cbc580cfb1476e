package io.omnirelay.transport.client;

import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.TlsSource;
import org.jspecify.annotations.Nullable;

/** The settings that the builders of channels over TCP and over QUIC share. */
public abstract class ChannelBuilder<B extends ChannelBuilder<B>> {
    protected static final int HEADER_BYTES_MAX = 16 << 10;

    protected final String host;
    protected final int port;
    protected SharedTls tls = SharedTls.of(new TlsMaterial(null, null, null));
    protected @Nullable String authority;
    protected @Nullable String userAgent;
    protected int messageBytesMax = 16 << 20;

    protected ChannelBuilder(String host, int port) {
        this.host = host;
        this.port = port;
    }

    protected abstract B self();

    /** Sets the trusted CAs and an optional client certificate. Default: the platform's CAs, no certificate. */
    public B tls(TlsMaterial value) {
        return tls(TlsSource.of(value));
    }

    /** Sets a source that is consulted before each connection, so that rotated files need no new channel. */
    public B tls(TlsSource value) {
        return tls(new SharedTls(value));
    }

    /** Sets TLS contexts that are shared with other channels. */
    public B tls(SharedTls value) {
        this.tls = value;
        return self();
    }

    /** Sets the name that the server's certificate must contain, if it differs from the host. */
    public B overrideAuthority(String value) {
        this.authority = value;
        return self();
    }

    /** Sets a prefix for the channel's own user agent. Default none. */
    public B userAgent(String value) {
        this.userAgent = value;
        return self();
    }

    /** Sets the maximum size of a response message. Default 16 MiB. */
    public B messageBytesMax(int value) {
        this.messageBytesMax = value;
        return self();
    }
}
