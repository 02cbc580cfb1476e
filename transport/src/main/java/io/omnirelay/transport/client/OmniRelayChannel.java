package io.omnirelay.transport.client;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.TlsSource;
import io.omnirelay.transport.internal.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Builds grpc-java channels to the gRPC port of an OmniRelay server, using HTTP/2 and TLS 1.3. Rotated certificates can
 * be picked up without rebuilding a channel.
 */
public final class OmniRelayChannel {
    private OmniRelayChannel() {}

    /**
     * Returns a builder.
     *
     * @param host a name or address that the server's certificate contains, unless the authority is overridden
     * @param port the server's gRPC port
     */
    public static Builder builder(String host, int port) {
        return new Builder(host, port);
    }

    public static final class Builder {
        private static final int KEEP_ALIVE_TIMEOUT_S = 10;

        private final String host;
        private final int port;
        private SharedTls tls = SharedTls.of(new TlsMaterial(null, null, null));
        private @Nullable String authority;
        private @Nullable String userAgent;
        private Duration keepAlive = Duration.ofSeconds(30);
        private Duration connectTimeout = Duration.ofSeconds(10);
        private int messageBytesMax = 16 << 20;
        private static final int HEADER_BYTES_MAX = 16 << 10;

        private Builder(String host, int port) {
            this.host = host;
            this.port = port;
        }

        /** Sets the trusted CAs and an optional client certificate. Default: the platform's CAs, no certificate. */
        public Builder tls(TlsMaterial value) {
            return tls(TlsSource.of(value));
        }

        /** Sets a source that is consulted before each connection, so that rotated files need no new channel. */
        public Builder tls(TlsSource value) {
            return tls(new SharedTls(value));
        }

        /** Sets TLS contexts that are shared with other channels. */
        public Builder tls(SharedTls value) {
            this.tls = value;
            return this;
        }

        /** Sets the name that the server's certificate must contain, if it differs from the host. */
        public Builder overrideAuthority(String value) {
            this.authority = value;
            return this;
        }

        /** Sets a prefix for grpc-java's own user agent. Default none. */
        public Builder userAgent(String value) {
            this.userAgent = value;
            return this;
        }

        /** Sets the idle time during a call after which the channel pings. Default 30 s; at least 10 s is used. */
        public Builder keepAlive(Duration value) {
            this.keepAlive = value;
            return this;
        }

        /** Sets the TCP connect timeout. Default 10 s; the first call's deadline does not shorten it. */
        public Builder connectTimeout(Duration value) {
            this.connectTimeout = value;
            return this;
        }

        /** Sets the maximum size of a response message. Default 16 MiB. */
        public Builder messageBytesMax(int value) {
            this.messageBytesMax = value;
            return this;
        }

        /**
         * Builds the channel, which connects at the first call. The caller must shut it down.
         *
         * @throws IllegalArgumentException if the TLS material is invalid
         */
        public ManagedChannel build() {
            NettyChannelBuilder builder = NettyChannelBuilder.forAddress(host, port)
                    .sslContext(tls.tcp())
                    // The threads of gRPC's own pool would stay for a minute after each name lookup.
                    .offloadExecutor(DaemonThreads.POOL)
                    .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(connectTimeout.toMillis()))
                    .keepAliveTime(keepAlive.toMillis(), TimeUnit.MILLISECONDS)
                    .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_S, TimeUnit.SECONDS)
                    .maxInboundMessageSize(messageBytesMax)
                    .maxInboundMetadataSize(HEADER_BYTES_MAX);
            if (authority != null) {
                builder.overrideAuthority(authority);
            }
            if (userAgent != null) {
                builder.userAgent(userAgent);
            }
            return builder.build();
        }
    }
}
