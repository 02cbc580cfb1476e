package io.meshkit.client.internal.calls;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.meshkit.api.RegistryException;
import io.meshkit.client.Endpoint;
import io.meshkit.client.TransportKind;
import io.meshkit.client.internal.calls.NodeTransport.Route;
import io.omnirelay.transport.client.OmniRelayChannel;
import io.omnirelay.transport.client.SharedTls;
import io.omnirelay.transport.client.http3.Http3Channel;
import io.omnirelay.transport.client.session.SessionChannel;
import io.omnirelay.transport.client.session.SessionOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates and caches the client's gRPC channels to one registry node, one for each transport (HTTP/3, HTTP/2 or plain
 * gRPC). A channel can be wrapped in a session, which multiplexes unary calls over one stream. Keep-alives and watches
 * get further channels when they need connections of their own. Thread-safe.
 */
final class NodeChannels {
    private static final String USER_AGENT = "meshkit-client";
    private static final int MESSAGE_BYTES_MAX = 64 << 20;
    private static final Duration TCP_KEEP_ALIVE = Duration.ofSeconds(10);
    private static final Duration QUIC_SILENCE_TIMEOUT = Duration.ofSeconds(2);

    private final Endpoint endpoint;
    private final SharedTls tls;
    private final @Nullable Supplier<Metadata> sessionHeaders;
    private final Map<Key, MonitoredChannel> channels = new ConcurrentHashMap<>();
    private final AtomicLong bytesReceived = new AtomicLong();
    private final Map<TransportKind, Channel> callChannels = new ConcurrentHashMap<>();
    private boolean closed;

    private enum Purpose {
        CALLS,
        KEEP_ALIVES,
        WATCHES
    }

    private record Key(TransportKind kind, Purpose purpose, int index) {
        static Key forCalls(TransportKind kind) {
            return new Key(kind, Purpose.CALLS, 0);
        }
    }

    /**
     * Creates no channel yet.
     *
     * @param sessionHeaders supplies the headers of each new session, or null to disable sessions
     */
    NodeChannels(Endpoint endpoint, SharedTls tls, @Nullable Supplier<Metadata> sessionHeaders) {
        this.endpoint = endpoint;
        this.tls = tls;
        this.sessionHeaders = sessionHeaders;
    }

    Endpoint endpoint() {
        return endpoint;
    }

    /**
     * Returns the transport's channel, which connects on its first call.
     *
     * @throws IllegalArgumentException if the TLS material is invalid
     * @throws RegistryException INVALID_REQUEST if the node's port is not known
     * @throws UnsupportedOperationException for HTTP/3, if the native QUIC library does not load or the Netty version
     *     is incompatible
     */
    MonitoredChannel channel(TransportKind kind) {
        return channel(Key.forCalls(kind));
    }

    Channel keepAliveChannel(Route route) {
        return besides(route, new Key(route.kind(), Purpose.KEEP_ALIVES, 0));
    }

    /** Returns a channel for watches. Index 0 is the channel of the calls. */
    Channel watchChannel(Route route, int index) {
        return index == 0 ? route.withoutSession() : besides(route, new Key(route.kind(), Purpose.WATCHES, index));
    }

    /** Returns another channel of the route's transport, unless the route only reports that the node is down. */
    private Channel besides(Route route, Key key) {
        Channel plain = route.withoutSession();
        return plain == channels.get(Key.forCalls(route.kind())) ? channel(key) : plain;
    }

    private MonitoredChannel channel(Key key) {
        MonitoredChannel existing = channels.get(key);
        // Created outside the lock, because the first channel of a process is slow and must not block other transports.
        return existing != null
                ? existing
                : cache(key, new MonitoredChannel(create(key.kind()), bytesReceived::addAndGet));
    }

    private synchronized MonitoredChannel cache(Key key, MonitoredChannel newChannel) {
        MonitoredChannel cachedChannel = channels.putIfAbsent(key, newChannel);
        if (closed || cachedChannel != null) {
            newChannel.managed().shutdownNow();
        }
        return cachedChannel == null ? newChannel : cachedChannel;
    }

    /** Returns the channel for calls, wrapped in a session if sessions are enabled. Throws like {@link #channel}. */
    Channel callChannel(TransportKind kind) {
        Channel existing = callChannels.get(kind);
        if (existing != null) {
            return existing;
        }
        Channel channel = channel(kind);
        return callChannels.computeIfAbsent(
                kind,
                _ -> sessionHeaders == null
                        ? channel
                        : new SessionChannel(channel, SessionOptions.DEFAULT, sessionHeaders));
    }

    /** Like {@link #channel}, for callers that need the HTTP/3-specific methods. */
    Http3Channel http3() {
        return (Http3Channel) channel(TransportKind.HTTP3).managed();
    }

    /** Returns for how long a QUIC handshake that the node has answered has been in progress, or null if none is. */
    @Nullable
    Duration answeredQuicHandshakeAge() {
        MonitoredChannel channel = channels.get(Key.forCalls(TransportKind.HTTP3));
        return channel != null && channel.managed() instanceof Http3Channel http3 && http3.isAnswered()
                ? http3.waited()
                : null;
    }

    /** Returns true if the QUIC connection waits for this process, and not for the node. */
    boolean isDelayedLocally() {
        MonitoredChannel channel = channels.get(Key.forCalls(TransportKind.HTTP3));
        return channel != null && channel.managed() instanceof Http3Channel http3 && http3.isDelayedLocally();
    }

    private ManagedChannel create(TransportKind kind) {
        return switch (kind) {
            case HTTP3 -> createQuicChannel(httpsPort(kind));
            case HTTP2 -> createTcpChannel(httpsPort(kind));
            case GRPC -> createTcpChannel(endpoint.grpcPort());
        };
    }

    private ManagedChannel createQuicChannel(int port) {
        try {
            return Http3Channel.builder(endpoint.host(), port)
                    .tls(tls)
                    .connectTimeout(Connecting.QUIC_ANSWER_TIMEOUT)
                    .silenceTimeout(QUIC_SILENCE_TIMEOUT)
                    .withoutConnectionWindow()
                    .messageBytesMax(MESSAGE_BYTES_MAX)
                    .userAgent(USER_AGENT)
                    .build();
        } catch (LinkageError e) {
            // The application supplies another Netty version, whose HTTP/3 support is missing or incompatible.
            throw new UnsupportedOperationException("HTTP/3 is not available with this application's Netty: " + e, e);
        }
    }

    private ManagedChannel createTcpChannel(int port) {
        return OmniRelayChannel.builder(endpoint.host(), port)
                .tls(tls)
                .connectTimeout(Connecting.TCP_ACCEPT_TIMEOUT)
                .keepAlive(TCP_KEEP_ALIVE)
                .messageBytesMax(MESSAGE_BYTES_MAX)
                .userAgent(USER_AGENT)
                .build();
    }

    private int httpsPort(TransportKind kind) {
        if (endpoint.httpsPort() == 0) {
            throw RegistryException.invalid(
                    "transport " + kind + " needs the HTTPS port of " + endpoint.node() + ", which is not configured",
                    "Add httpsPort to the endpoint, or use transport grpc.");
        }
        return endpoint.httpsPort();
    }

    /**
     * Resets gRPC's reconnect backoff, which can grow to minutes; {@link NodeBackoff} already paces the attempts.
     *
     * <p>A failed TCP channel is made idle instead, so that the next call reconnects and waits for the result. After a
     * plain reset, gRPC would fail calls with the old error until it had reconnected.
     */
    synchronized void resetBackoff() {
        for (MonitoredChannel connection : channels.values()) {
            ManagedChannel channel = connection.managed();
            if (channel instanceof Http3Channel) {
                channel.resetConnectBackoff();
            } else if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                channel.enterIdle();
            }
        }
    }

    /** Returns the bytes that have arrived from the node on all connections. */
    long bytesReceived() {
        return bytesReceived.get();
    }

    /** Probes the connections that are in use besides this one. Behind a load balancer, each can lead to another host. */
    void probeOthers(Channel probed, Duration timeout) {
        channels.values().stream()
                .filter(channel -> channel != probed && channel.needsProbe())
                .forEach(channel -> HealthProbe.send(channel, timeout, (result, status) -> {}));
    }

    /** Counts a period for each connection, and replaces and returns those that have been silent for too long, if a new one is needed. */
    List<Channel> replaceSilent(long periodNanos, long limitNanos, BooleanSupplier isNeeded) {
        List<Channel> replaced = new ArrayList<>();
        channels.forEach((key, channel) -> {
            if (channel.countSilence(periodNanos, limitNanos) && isNeeded.getAsBoolean()) {
                channel.replace();
                if (key.purpose() == Purpose.CALLS && callChannels.get(key.kind()) instanceof SessionChannel session) {
                    session.reopen();
                }
                replaced.add(channel);
            }
        });
        return replaced;
    }

    /** Makes new calls use new connections. Calls and streams in flight finish on the old ones. */
    synchronized void reconnect() {
        channels.values().forEach(channel -> channel.managed().enterIdle());
        for (Channel callChannel : callChannels.values()) {
            if (callChannel instanceof SessionChannel session) {
                session.reopen();
            }
        }
    }

    /** Closes the channels, which cancels all calls immediately. */
    synchronized void close() {
        closed = true;
        channels.values().forEach(channel -> channel.managed().shutdownNow());
    }
}
