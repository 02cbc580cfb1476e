package io.omnirelay.transport;

import java.time.Duration;

/**
 * The size limits, concurrency limits and timeouts with which the server protects itself from overload and from slow
 * clients. No limit can be disabled with 0. A session is one gRPC stream on which a client multiplexes many unary calls.
 *
 * @param requestBodyBytesMax the maximum size of a REST body or gRPC request message. A larger one gets 413 or
 *     RESOURCE_EXHAUSTED.
 * @param requestBodyBytesInFlightMax the memory limit for the requests on all ports, including an estimate for their
 *     parsed form. Requests of up to 4 KiB do not count. Near the limit, partly received requests are aborted, and
 *     then new ones get OVERLOADED.
 * @param streamBytesMax the memory limit for the open streams on all ports. Each counts as 2 KiB plus its headers
 *     and any buffered output that its service does not limit itself. Near the limit, the connections that use the
 *     most have streams reset.
 * @param headerBytesMax the maximum size of a request's headers. Larger ones get 431.
 * @param uriBytesMax the maximum size of a request's path and query. A larger one gets 414.
 * @param streamsPerConnectionMax the maximum number of concurrent streams on one HTTP/2 connection. Further ones are
 *     refused.
 * @param connectionsMax the maximum number of connections per listener. Further ones are closed at once.
 * @param socketsMax the maximum number of TCP connections (file descriptors) of all listeners. Further ones are
 *     closed.
 * @param spareConnections the places beyond {@link #connectionsMax()} and {@link #socketsMax()} in which new
 *     connections can authenticate. When these are taken too, a new connection replaces one that has not
 *     authenticated. With 0, it is closed instead.
 * @param handshakesPerAddress the maximum number of concurrent TLS handshakes per IP address and TCP port; further
 *     ones are queued. An address that has many connections older than 20 s gets a higher limit: one handshake for
 *     every eight such connections.
 * @param requestsInFlightMax the maximum number of concurrent requests on the HTTPS port. The same limit applies
 *     separately to calls in sessions. Further ones get 429 OVERLOADED. The last eighth is reserved for connections
 *     with few calls in flight.
 * @param sessionCallsMax the maximum number of concurrent calls in one session. Further ones get OVERLOADED.
 * @param sessionFrameCallsMax the maximum number of calls in one frame of a session. A larger frame closes the
 *     session.
 * @param unsentBytesMax the maximum unread output of an event stream, beyond which the stream is aborted. It guards
 *     against services that send without checking whether the call is ready.
 * @param handshakeTimeout the time allowed from accepting a connection to the end of its TLS handshake.
 * @param headerTimeout the time allowed from the first byte of an HTTP/1.1 request to the end of its headers. A
 *     slower request gets 408 and its connection is closed.
 * @param bodyTimeout the time allowed from a request's headers to the end of its body. A slower one gets 408 or
 *     INVALID_ARGUMENT.
 * @param idleTimeout how long an HTTPS connection may stay open without a request.
 * @param writeTimeout how long a client may take to read a response before its stream is closed.
 * @param requestTimeoutDefault the timeout of a REST request that does not specify one.
 * @param requestTimeoutMax the cap on the timeout that a REST request can specify. It also limits the duration of
 *     event streams.
 */
public record TransportLimits(
        int requestBodyBytesMax,
        long requestBodyBytesInFlightMax,
        long streamBytesMax,
        int headerBytesMax,
        int uriBytesMax,
        int streamsPerConnectionMax,
        int connectionsMax,
        int socketsMax,
        int spareConnections,
        int handshakesPerAddress,
        int requestsInFlightMax,
        int sessionCallsMax,
        int sessionFrameCallsMax,
        int unsentBytesMax,
        Duration handshakeTimeout,
        Duration headerTimeout,
        Duration bodyTimeout,
        Duration idleTimeout,
        Duration writeTimeout,
        Duration requestTimeoutDefault,
        Duration requestTimeoutMax) {
    public static TransportLimits defaults() {
        return builder().build();
    }

    public static Builder builder() {
        return new Builder();
    }

    /** How long a gRPC connection may stay open without a call. */
    public Duration grpcIdleTimeout() {
        return Duration.ofMinutes(15);
    }

    /** How long a gRPC connection may be silent before the server pings the client. */
    public Duration grpcKeepAliveTime() {
        return Duration.ofMinutes(1);
    }

    /** The minimum interval between a gRPC client's pings. A client that pings more often is disconnected. */
    public Duration grpcKeepAlivePermit() {
        return Duration.ofSeconds(10);
    }

    /** Has the defaults. Each setter throws IllegalArgumentException for a value outside its range. */
    public static final class Builder {
        private static final long DEFAULT_POOL_BYTES = Runtime.getRuntime().maxMemory() / 8;

        private int requestBodyBytesMax = 1 << 20;
        private long requestBodyBytesInFlightMax = Math.max(1L << 20, DEFAULT_POOL_BYTES);
        private long streamBytesMax = DEFAULT_POOL_BYTES;
        private int headerBytesMax = 16 << 10;
        private int uriBytesMax = 8 << 10;
        private int streamsPerConnectionMax = 256;
        private int connectionsMax = 10_000;
        private int socketsMax = Integer.MAX_VALUE;
        private int spareConnections;
        private int handshakesPerAddress = Integer.MAX_VALUE;
        private int requestsInFlightMax =
                (int) Math.min(8_192, Runtime.getRuntime().maxMemory() / (64 << 10));
        private int sessionCallsMax = 1_024;
        private int sessionFrameCallsMax = 256;
        private int unsentBytesMax = 8 << 20;
        private Duration handshakeTimeout = Duration.ofSeconds(10);
        private Duration headerTimeout = Duration.ofSeconds(10);
        private Duration bodyTimeout = Duration.ofSeconds(30);
        private Duration idleTimeout = Duration.ofSeconds(60);
        private Duration writeTimeout = Duration.ofSeconds(30);
        private Duration requestTimeoutDefault = Duration.ofSeconds(15);
        private Duration requestTimeoutMax = Duration.ofMinutes(5);

        private Builder() {}

        public Builder requestBodyBytesMax(int value) {
            checkRange("requestBodyBytesMax", value, 1024, 64 << 20);
            this.requestBodyBytesMax = value;
            return this;
        }

        public Builder requestBodyBytesInFlightMax(long value) {
            checkRange("requestBodyBytesInFlightMax", value, 1L << 20, Long.MAX_VALUE);
            this.requestBodyBytesInFlightMax = value;
            return this;
        }

        public Builder streamBytesMax(long value) {
            checkRange("streamBytesMax", value, 64L << 10, Long.MAX_VALUE);
            this.streamBytesMax = value;
            return this;
        }

        public Builder headerBytesMax(int value) {
            checkRange("headerBytesMax", value, 1024, 1 << 20);
            this.headerBytesMax = value;
            return this;
        }

        public Builder uriBytesMax(int value) {
            checkRange("uriBytesMax", value, 128, 64 << 10);
            this.uriBytesMax = value;
            return this;
        }

        public Builder streamsPerConnectionMax(int value) {
            checkRange("streamsPerConnectionMax", value, 1, 1 << 16);
            this.streamsPerConnectionMax = value;
            return this;
        }

        public Builder connectionsMax(int value) {
            checkRange("connectionsMax", value, 1, 1 << 20);
            this.connectionsMax = value;
            return this;
        }

        public Builder socketsMax(int value) {
            checkRange("socketsMax", value, 1, Integer.MAX_VALUE);
            this.socketsMax = value;
            return this;
        }

        public Builder spareConnections(int value) {
            checkRange("spareConnections", value, 0, 1 << 20);
            this.spareConnections = value;
            return this;
        }

        public Builder handshakesPerAddress(int value) {
            checkRange("handshakesPerAddress", value, 1, Integer.MAX_VALUE);
            this.handshakesPerAddress = value;
            return this;
        }

        public Builder requestsInFlightMax(int value) {
            checkRange("requestsInFlightMax", value, 1, 1 << 20);
            this.requestsInFlightMax = value;
            return this;
        }

        public Builder sessionCallsMax(int value) {
            checkRange("sessionCallsMax", value, 1, 1 << 16);
            this.sessionCallsMax = value;
            return this;
        }

        public Builder sessionFrameCallsMax(int value) {
            checkRange("sessionFrameCallsMax", value, 1, 1 << 16);
            this.sessionFrameCallsMax = value;
            return this;
        }

        public Builder unsentBytesMax(int value) {
            checkRange("unsentBytesMax", value, 64 << 10, 1 << 30);
            this.unsentBytesMax = value;
            return this;
        }

        public Builder handshakeTimeout(Duration value) {
            this.handshakeTimeout = checkRange("handshakeTimeout", value);
            return this;
        }

        public Builder headerTimeout(Duration value) {
            this.headerTimeout = checkRange("headerTimeout", value);
            return this;
        }

        public Builder bodyTimeout(Duration value) {
            this.bodyTimeout = checkRange("bodyTimeout", value);
            return this;
        }

        public Builder idleTimeout(Duration value) {
            this.idleTimeout = checkRange("idleTimeout", value);
            return this;
        }

        public Builder writeTimeout(Duration value) {
            this.writeTimeout = checkRange("writeTimeout", value);
            return this;
        }

        public Builder requestTimeoutDefault(Duration value) {
            this.requestTimeoutDefault = checkRange("requestTimeoutDefault", value);
            return this;
        }

        public Builder requestTimeoutMax(Duration value) {
            this.requestTimeoutMax = checkRange("requestTimeoutMax", value);
            return this;
        }

        /** Builds the limits. Throws IllegalArgumentException if the default request timeout exceeds the maximum. */
        public TransportLimits build() {
            if (requestTimeoutDefault.compareTo(requestTimeoutMax) > 0) {
                throw new IllegalArgumentException("requestTimeoutDefault " + requestTimeoutDefault
                        + " exceeds requestTimeoutMax " + requestTimeoutMax);
            }
            return new TransportLimits(
                    requestBodyBytesMax,
                    requestBodyBytesInFlightMax,
                    streamBytesMax,
                    headerBytesMax,
                    uriBytesMax,
                    streamsPerConnectionMax,
                    connectionsMax,
                    socketsMax,
                    spareConnections,
                    handshakesPerAddress,
                    requestsInFlightMax,
                    sessionCallsMax,
                    sessionFrameCallsMax,
                    unsentBytesMax,
                    handshakeTimeout,
                    headerTimeout,
                    bodyTimeout,
                    idleTimeout,
                    writeTimeout,
                    requestTimeoutDefault,
                    requestTimeoutMax);
        }

        private static void checkRange(String name, long value, long min, long max) {
            if (value < min || value > max) {
                throw new IllegalArgumentException(
                        name + " must be within [" + min + ", " + max + "], but is " + value);
            }
        }

        private static Duration checkRange(String name, Duration value) {
            if (value.compareTo(Duration.ofMillis(1)) < 0 || value.compareTo(Duration.ofDays(1)) > 0) {
                throw new IllegalArgumentException(name + " must be within [1 ms, 1 day], but is " + value);
            }
            return value;
        }
    }
}
