package io.omnirelay.transport.client;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.omnirelay.transport.internal.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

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

    public static final class Builder extends ChannelBuilder<Builder> {
        private static final int KEEP_ALIVE_TIMEOUT_S = 10;

        private Duration keepAlive = Duration.ofSeconds(30);
        private Duration connectTimeout = Duration.ofSeconds(10);

        private Builder(String host, int port) {
            super(host, port);
        }

        @Override
        protected Builder self() {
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
