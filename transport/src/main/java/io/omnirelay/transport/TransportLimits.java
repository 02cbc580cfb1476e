package io.omnirelay.transport;

import java.time.Duration;

/**
 * The size limits, concurrency limits and timeouts with which {@code OmniRelayServer} protects itself from overload and
 * from slow clients. Each getter says what happens when its limit is exceeded, and each setter of the {@link Builder}
 * gives the default and range. No limit can be disabled with 0. Immutable.
 *
 * <p>A session is one gRPC stream on which a client multiplexes many unary calls.
 */
public final class TransportLimits {
    private final int requestBodyBytesMax;
    private final long requestBodyBytesInFlightMax;
    private final long streamBytesMax;
    private final int headerBytesMax;
    private final int uriBytesMax;
    private final int streamsPerConnectionMax;
    private final int connectionsMax;
    private final int socketsMax;
    private final int spareConnections;
    private final int handshakesPerAddress;
    private final int requestsInFlightMax;
    private final int sessionCallsMax;
    private final int sessionFrameCallsMax;
    private final int unsentBytesMax;
    private final Duration handshakeTimeout;
    private final Duration headerTimeout;
    private final Duration bodyTimeout;
    private final Duration idleTimeout;
    private final Duration writeTimeout;
    private final Duration requestTimeoutDefault;
    private final Duration requestTimeoutMax;
    private final Duration grpcIdleTimeout;
    private final Duration grpcKeepAliveTime;
    private final Duration grpcKeepAlivePermit;

    private TransportLimits(Builder builder) {
        this.requestBodyBytesMax = builder.requestBodyBytesMax;
        this.requestBodyBytesInFlightMax = builder.requestBodyBytesInFlightMax;
        this.streamBytesMax = builder.streamBytesMax;
        this.headerBytesMax = builder.headerBytesMax;
        this.uriBytesMax = builder.uriBytesMax;
        this.streamsPerConnectionMax = builder.streamsPerConnectionMax;
        this.connectionsMax = builder.connectionsMax;
        this.socketsMax = builder.socketsMax;
        this.spareConnections = builder.spareConnections;
        this.handshakesPerAddress = builder.handshakesPerAddress;
        this.requestsInFlightMax = builder.requestsInFlightMax;
        this.sessionCallsMax = builder.sessionCallsMax;
        this.sessionFrameCallsMax = builder.sessionFrameCallsMax;
        this.unsentBytesMax = builder.unsentBytesMax;
        this.handshakeTimeout = builder.handshakeTimeout;
        this.headerTimeout = builder.headerTimeout;
        this.bodyTimeout = builder.bodyTimeout;
        this.idleTimeout = builder.idleTimeout;
        this.writeTimeout = builder.writeTimeout;
        this.requestTimeoutDefault = builder.requestTimeoutDefault;
        this.requestTimeoutMax = builder.requestTimeoutMax;
        this.grpcIdleTimeout = builder.grpcIdleTimeout;
        this.grpcKeepAliveTime = builder.grpcKeepAliveTime;
        this.grpcKeepAlivePermit = builder.grpcKeepAlivePermit;
    }

    public static TransportLimits defaults() {
        return builder().build();
    }

    public static Builder builder() {
        return new Builder();
    }

    /** The maximum size of a REST body or gRPC request message. A larger one gets 413 or RESOURCE_EXHAUSTED. */
    public int requestBodyBytesMax() {
        return requestBodyBytesMax;
    }

    /**
     * The memory limit for the requests on all ports, including an estimate for their parsed form. Requests of up to 4
     * KiB do not count. Near the limit, partly received requests are aborted, and then new ones get OVERLOADED.
     */
    public long requestBodyBytesInFlightMax() {
        return requestBodyBytesInFlightMax;
    }

    /**
     * The memory limit for the open streams on all ports. Each counts as 2 KiB plus its headers and any buffered output
     * that its service does not limit itself. Near the limit, the connections that use the most have streams reset.
     */
    public long streamBytesMax() {
        return streamBytesMax;
    }

    /** The maximum size of a request's headers. Larger ones get 431. */
    public int headerBytesMax() {
        return headerBytesMax;
    }

    /** The maximum size of a request's path and query. A larger one gets 414. */
    public int uriBytesMax() {
        return uriBytesMax;
    }

    /** The maximum number of concurrent streams on one HTTP/2 connection. Further ones are refused. */
    public int streamsPerConnectionMax() {
        return streamsPerConnectionMax;
    }

    /** The maximum number of connections per listener. Further ones are closed at once. */
    public int connectionsMax() {
        return connectionsMax;
    }

    /** The maximum number of TCP connections (file descriptors) of all listeners. Further ones are closed. */
    public int socketsMax() {
        return socketsMax;
    }

    /**
     * The places beyond {@link #connectionsMax()} and {@link #socketsMax()} in which new connections can authenticate.
     * When these are taken too, a new connection replaces one that has not authenticated. With 0, it is closed instead.
     */
    public int spareConnections() {
        return spareConnections;
    }

    /**
     * The maximum number of concurrent TLS handshakes per IP address and TCP port; further ones are queued. An address
     * that has many connections older than 20 s gets a higher limit: one handshake for every eight such connections.
     */
    public int handshakesPerAddress() {
        return handshakesPerAddress;
    }

    /**
     * The maximum number of concurrent requests on the HTTPS port. The same limit applies separately to calls in
     * sessions. Further ones get 429 OVERLOADED. The last eighth is reserved for connections with few calls in flight.
     */
    public int requestsInFlightMax() {
        return requestsInFlightMax;
    }

    /** The maximum number of concurrent calls in one session. Further ones get OVERLOADED. */
    public int sessionCallsMax() {
        return sessionCallsMax;
    }

    /** The maximum number of calls in one frame of a session. A larger frame closes the session. */
    public int sessionFrameCallsMax() {
        return sessionFrameCallsMax;
    }

    /**
     * The maximum unread output of an event stream, beyond which the stream is aborted. It guards against services that
     * send without checking whether the call is ready.
     */
    public int unsentBytesMax() {
        return unsentBytesMax;
    }

    /** The time allowed from accepting a connection to the end of its TLS handshake. */
    public Duration handshakeTimeout() {
        return handshakeTimeout;
    }

    /**
     * The time allowed from the first byte of an HTTP/1.1 request to the end of its headers. A slower request gets 408
     * and its connection is closed.
     */
    public Duration headerTimeout() {
        return headerTimeout;
    }

    /** The time allowed from a request's headers to the end of its body. A slower one gets 408 or INVALID_ARGUMENT. */
    public Duration bodyTimeout() {
        return bodyTimeout;
    }

    /** How long an HTTPS connection may stay open without a request. */
    public Duration idleTimeout() {
        return idleTimeout;
    }

    /** How long a client may take to read a response before its stream is closed. */
    public Duration writeTimeout() {
        return writeTimeout;
    }

    /** The timeout of a REST request that does not specify one. */
    public Duration requestTimeoutDefault() {
        return requestTimeoutDefault;
    }

    /** The cap on the timeout that a REST request can specify. It also limits the duration of event streams. */
    public Duration requestTimeoutMax() {
        return requestTimeoutMax;
    }

    /** How long a gRPC connection may stay open without a call. */
    public Duration grpcIdleTimeout() {
        return grpcIdleTimeout;
    }

    /** How long a gRPC connection may be silent before the server pings the client. */
    public Duration grpcKeepAliveTime() {
        return grpcKeepAliveTime;
    }

    /** The minimum interval between a gRPC client's pings. A client that pings more often is disconnected. */
    public Duration grpcKeepAlivePermit() {
        return grpcKeepAlivePermit;
    }

    /** Builds the limits. Each setter throws IllegalArgumentException for a value outside its range. */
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
        private Duration grpcIdleTimeout = Duration.ofMinutes(15);
        private Duration grpcKeepAliveTime = Duration.ofMinutes(1);
        private Duration grpcKeepAlivePermit = Duration.ofSeconds(10);

        private Builder() {}

        /** Default 1 MiB; 1 KiB to 64 MiB. See {@link TransportLimits#requestBodyBytesMax()}. */
        public Builder requestBodyBytesMax(int value) {
            checkRange("requestBodyBytesMax", value, 1024, 64 << 20);
            this.requestBodyBytesMax = value;
            return this;
        }

        /** Default an eighth of the heap; at least 1 MiB. See {@link TransportLimits#requestBodyBytesInFlightMax()}. */
        public Builder requestBodyBytesInFlightMax(long value) {
            checkRange("requestBodyBytesInFlightMax", value, 1L << 20, Long.MAX_VALUE);
            this.requestBodyBytesInFlightMax = value;
            return this;
        }

        /** Default an eighth of the heap; at least 64 KiB. See {@link TransportLimits#streamBytesMax()}. */
        public Builder streamBytesMax(long value) {
            checkRange("streamBytesMax", value, 64L << 10, Long.MAX_VALUE);
            this.streamBytesMax = value;
            return this;
        }

        /** Default 16 KiB; 1 KiB to 1 MiB. See {@link TransportLimits#headerBytesMax()}. */
        public Builder headerBytesMax(int value) {
            checkRange("headerBytesMax", value, 1024, 1 << 20);
            this.headerBytesMax = value;
            return this;
        }

        /** Default 8 KiB; 128 B to 64 KiB. See {@link TransportLimits#uriBytesMax()}. */
        public Builder uriBytesMax(int value) {
            checkRange("uriBytesMax", value, 128, 64 << 10);
            this.uriBytesMax = value;
            return this;
        }

        /** Default 256; 1 to 65,536. See {@link TransportLimits#streamsPerConnectionMax()}. */
        public Builder streamsPerConnectionMax(int value) {
            checkRange("streamsPerConnectionMax", value, 1, 1 << 16);
            this.streamsPerConnectionMax = value;
            return this;
        }

        /** Default 10,000; 1 to 1,048,576. See {@link TransportLimits#connectionsMax()}. */
        public Builder connectionsMax(int value) {
            checkRange("connectionsMax", value, 1, 1 << 20);
            this.connectionsMax = value;
            return this;
        }

        /** No limit by default; at least 1. See {@link TransportLimits#socketsMax()}. */
        public Builder socketsMax(int value) {
            checkRange("socketsMax", value, 1, Integer.MAX_VALUE);
            this.socketsMax = value;
            return this;
        }

        /** Default 0; up to 1,048,576. See {@link TransportLimits#spareConnections()}. */
        public Builder spareConnections(int value) {
            checkRange("spareConnections", value, 0, 1 << 20);
            this.spareConnections = value;
            return this;
        }

        /** No limit by default; at least 1. See {@link TransportLimits#handshakesPerAddress()}. */
        public Builder handshakesPerAddress(int value) {
            checkRange("handshakesPerAddress", value, 1, Integer.MAX_VALUE);
            this.handshakesPerAddress = value;
            return this;
        }

        /** Default 8,192, or one for each 64 KiB of heap if that is less; 1 to 1,048,576. */
        public Builder requestsInFlightMax(int value) {
            checkRange("requestsInFlightMax", value, 1, 1 << 20);
            this.requestsInFlightMax = value;
            return this;
        }

        /** Default 1,024; 1 to 65,536. See {@link TransportLimits#sessionCallsMax()}. */
        public Builder sessionCallsMax(int value) {
            checkRange("sessionCallsMax", value, 1, 1 << 16);
            this.sessionCallsMax = value;
            return this;
        }

        /** Default 256; 1 to 65,536. See {@link TransportLimits#sessionFrameCallsMax()}. */
        public Builder sessionFrameCallsMax(int value) {
            checkRange("sessionFrameCallsMax", value, 1, 1 << 16);
            this.sessionFrameCallsMax = value;
            return this;
        }

        /** Default 8 MiB; 64 KiB to 1 GiB. See {@link TransportLimits#unsentBytesMax()}. */
        public Builder unsentBytesMax(int value) {
            checkRange("unsentBytesMax", value, 64 << 10, 1 << 30);
            this.unsentBytesMax = value;
            return this;
        }

        /** Default 10 s; 1 ms to 1 day. See {@link TransportLimits#handshakeTimeout()}. */
        public Builder handshakeTimeout(Duration value) {
            this.handshakeTimeout = checkRange("handshakeTimeout", value);
            return this;
        }

        /** Default 10 s; 1 ms to 1 day. See {@link TransportLimits#headerTimeout()}. */
        public Builder headerTimeout(Duration value) {
            this.headerTimeout = checkRange("headerTimeout", value);
            return this;
        }

        /** Default 30 s; 1 ms to 1 day. See {@link TransportLimits#bodyTimeout()}. */
        public Builder bodyTimeout(Duration value) {
            this.bodyTimeout = checkRange("bodyTimeout", value);
            return this;
        }

        /** Default 60 s; 1 ms to 1 day. See {@link TransportLimits#idleTimeout()}. */
        public Builder idleTimeout(Duration value) {
            this.idleTimeout = checkRange("idleTimeout", value);
            return this;
        }

        /** Default 30 s; 1 ms to 1 day. See {@link TransportLimits#writeTimeout()}. */
        public Builder writeTimeout(Duration value) {
            this.writeTimeout = checkRange("writeTimeout", value);
            return this;
        }

        /** Default 15 s; 1 ms to 1 day. See {@link TransportLimits#requestTimeoutDefault()}. */
        public Builder requestTimeoutDefault(Duration value) {
            this.requestTimeoutDefault = checkRange("requestTimeoutDefault", value);
            return this;
        }

        /** Default 5 min; 1 ms to 1 day. See {@link TransportLimits#requestTimeoutMax()}. */
        public Builder requestTimeoutMax(Duration value) {
            this.requestTimeoutMax = checkRange("requestTimeoutMax", value);
            return this;
        }

        /** Default 15 min; 1 ms to 1 day. See {@link TransportLimits#grpcIdleTimeout()}. */
        public Builder grpcIdleTimeout(Duration value) {
            this.grpcIdleTimeout = checkRange("grpcIdleTimeout", value);
            return this;
        }

        /** Default 1 min; 1 ms to 1 day, but gRPC raises a value below 10 s to 10 s. */
        public Builder grpcKeepAliveTime(Duration value) {
            this.grpcKeepAliveTime = checkRange("grpcKeepAliveTime", value);
            return this;
        }

        /** Default 10 s; 1 ms to 1 day. See {@link TransportLimits#grpcKeepAlivePermit()}. */
        public Builder grpcKeepAlivePermit(Duration value) {
            this.grpcKeepAlivePermit = checkRange("grpcKeepAlivePermit", value);
            return this;
        }

        /** Builds the limits. Throws IllegalArgumentException if the default request timeout exceeds the maximum. */
        public TransportLimits build() {
            if (requestTimeoutDefault.compareTo(requestTimeoutMax) > 0) {
                throw new IllegalArgumentException("requestTimeoutDefault " + requestTimeoutDefault
                        + " exceeds requestTimeoutMax " + requestTimeoutMax);
            }
            return new TransportLimits(this);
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
