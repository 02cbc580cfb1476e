package io.omnirelay.transport.client.http3;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.omnirelay.transport.client.ChannelBuilder;
import io.omnirelay.transport.http3.Http3Options;
import io.omnirelay.transport.internal.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A gRPC client channel that reaches one server over HTTP/3 (QUIC), for use with ordinary generated stubs. It does no
 * load balancing; use one channel per server.
 *
 * <p>It connects at the first call, and reconnects with backoff after a connection is lost or drained. Calls beyond the
 * server's stream limit are queued, and a request that the server rejected without processing it is retried
 * transparently. Thread-safe. The creator must shut it down.
 */
public final class Http3Channel extends ManagedChannel {
    private final ChannelSettings settings;
    private final ConnectionManager connectionManager;

    private Http3Channel(ChannelSettings settings) {
        this.settings = settings;
        this.connectionManager = new ConnectionManager(settings);
    }

    /**
     * Returns a builder.
     *
     * @param host a name or address that the server's certificate contains, unless the authority is overridden
     * @param port the server's HTTPS port
     */
    public static Builder builder(String host, int port) {
        return new Builder(host, port);
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return new Http3ClientCall<>(connectionManager, settings, method, options);
    }

    @Override
    public String authority() {
        return settings.authority();
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        if (requestConnection) {
            connectionManager.connectIfIdle();
        }
        return connectionManager.state();
    }

    /**
     * Connects now unless already connected, ignoring any backoff. The future completes on the event loop, or fails
     * with {@link Http3ConnectException}.
     */
    public CompletableFuture<Void> connect() {
        return connectionManager.awaitConnection();
    }

    /** Returns true if the current connection attempt has received a packet from the server. */
    public boolean isAnswered() {
        return connectionManager.hasReceivedPacket();
    }

    /** Returns the time since the current connection attempt sent its first packet, or zero if there is no attempt. */
    public Duration waited() {
        return Duration.ofNanos(connectionManager.nanosSinceFirstPacket());
    }

    /** Returns true if this process is slow to send or read packets, so that silence says nothing about the server. */
    public boolean isDelayedLocally() {
        return connectionManager.isDelayedLocally();
    }

    /** Returns the number of UDP packets that have arrived on all of this channel's connections. */
    public long packetsReceived() {
        return connectionManager.packetsReceived();
    }

    /** Makes the next call open a new connection; calls in flight finish on their current one. */
    @Override
    public void enterIdle() {
        connectionManager.reconnect();
    }

    @Override
    public void resetConnectBackoff() {
        connectionManager.resetBackoff();
    }

    @Override
    public ManagedChannel shutdown() {
        connectionManager.shutdown();
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        connectionManager.shutdownNow();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return connectionManager.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return connectionManager.terminated().getCount() == 0;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        CountDownLatch terminated = connectionManager.terminated();
        return terminated.await(timeout, unit);
    }

    public static final class Builder extends ChannelBuilder<Builder> {
        /** More than a connection ever receives, and less than the largest number that QUIC can encode. */
        private static final long UNLIMITED_WINDOW_BYTES = 1L << 60;

        private Duration connectTimeout = Duration.ofSeconds(5);
        private Duration idleTimeout = Duration.ofSeconds(30);
        private Duration silenceTimeout = Duration.ofSeconds(5);
        private int callsWaitingMax = 10_000;
        private long connectionWindowBytes = Http3Options.defaults().connectionWindowBytes();

        private Builder(String host, int port) {
            super(host, port);
        }

        @Override
        protected Builder self() {
            return this;
        }

        /** Sets how soon the server must answer the first packet. Default 5 s. The whole handshake may take as long, or 10 s. */
        public Builder connectTimeout(Duration value) {
            this.connectTimeout = value;
            return this;
        }

        /** Sets how long a connection may receive nothing before it is closed. Default 30 s. */
        public Builder idleTimeout(Duration value) {
            this.idleTimeout = value;
            return this;
        }

        /**
         * Sets how long the server may be silent during a call before it is pinged. If it stays silent for as long
         * again, its calls fail with UNAVAILABLE. Default 5 s; it should exceed the longest pause of a healthy server.
         */
        public Builder silenceTimeout(Duration value) {
            this.silenceTimeout = value;
            return this;
        }

        /** Sets how many calls may wait for a connection or a stream; further ones fail. Default 10,000. */
        public Builder callsWaitingMax(int value) {
            this.callsWaitingMax = value;
            return this;
        }

        /**
         * Turns off the flow control of the connection as a whole, so that streams that are not being read cannot block
         * the others. Each stream keeps its own window. The TCP channels of grpc-java behave in the same way.
         */
        public Builder withoutConnectionWindow() {
            this.connectionWindowBytes = UNLIMITED_WINDOW_BYTES;
            return this;
        }

        /**
         * Builds the channel, which connects at the first call.
         *
         * @throws IllegalArgumentException if the TLS material is invalid
         * @throws UnsupportedOperationException if the native QUIC library does not load
         */
        public Http3Channel build() {
            ClientLoops.requireQuic();
            return new Http3Channel(new ChannelSettings(
                    host,
                    port,
                    authority == null ? host + ":" + port : authority,
                    authority == null ? host : authority,
                    tls.quic(),
                    DaemonThreads.POOL,
                    (userAgent == null ? "" : userAgent + " ") + "omnirelay-http3",
                    connectTimeout,
                    idleTimeout,
                    silenceTimeout,
                    messageBytesMax,
                    HEADER_BYTES_MAX,
                    callsWaitingMax,
                    Http3Options.defaults().streamWindowBytes(),
                    connectionWindowBytes));
        }
    }
}
