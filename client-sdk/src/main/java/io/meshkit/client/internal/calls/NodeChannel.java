package io.meshkit.client.internal.calls;

import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.DowngradeEvent;
import io.meshkit.client.DowngradeReason;
import io.meshkit.client.Endpoint;
import io.meshkit.client.TransportKind;
import io.meshkit.client.TransportMode;
import io.meshkit.client.TransportStats;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.calls.NodeTransport.Route;
import io.meshkit.client.internal.supervision.Backoff;
import io.meshkit.client.internal.threads.Scheduler;
import io.meshkit.client.internal.tls.ClientCredentials;
import io.meshkit.client.internal.tls.ReloadingTlsSource;
import io.meshkit.v1.KeepAliveRequest;
import io.omnirelay.transport.client.SharedTls;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client's handle to one registry node. It combines the node's gRPC channels, the choice of transport, its health,
 * and a circuit breaker ({@link NodeBackoff}) that spaces out attempts while the node is unreachable. It updates all of
 * them with the outcome of each attempt. Thread-safe.
 *
 * <p>A <em>route</em> is the channel and transport chosen for one attempt. A <em>generation</em> is the circuit
 * breaker's number for an attempt, by which it ignores outdated results.
 */
public final class NodeChannel {
    /** With this many calls in flight, a keep-alive could have to wait for a stream or behind their data. */
    private static final int BUSY_CALLS = 32;

    private final NodeChannels channels;
    private final WatchConnections watchConnections = new WatchConnections();
    private final TransportCounts counts;
    private final NodeTransport transport;
    private final NodeBackoff backoff;
    private final NodeHealth health;
    private final CallContext context;
    private final PathSpeed speed = new PathSpeed();
    private final BulkRoute bulkRoute;
    private volatile Connecting connecting = new Connecting(List.of(this));

    /** The RPCs besides lists that have had a large response. */
    private final Set<MethodDescriptor<?, ?>> bulkMethods = ConcurrentHashMap.newKeySet();

    NodeChannel(NodeChannels channels, TransportCounts counts, NodeTransport transport, CallContext context) {
        this.channels = channels;
        this.counts = counts;
        this.transport = transport;
        this.context = context;
        this.bulkRoute = new BulkRoute(channels, context);
        this.health = new NodeHealth(
                context,
                channels,
                callback -> probe(context.retryPolicy().attemptTimeout(), callback),
                () -> connecting.isWorthWaitingFor(this));
        this.backoff = new NodeBackoff(
                context::nanoTime,
                round -> Backoff.nanos(context.retryPolicy(), round),
                context::schedule,
                () -> connecting.releaseWaiting(context));
    }

    /**
     * Creates the handle and the channel of the preferred transport, which connects on the first call.
     *
     * @param sessions whether to multiplex unary calls over one stream
     * @throws IllegalArgumentException if the TLS material is invalid
     * @throws RegistryException INVALID_REQUEST if the mode needs a port that is not known
     * @throws UnsupportedOperationException if the mode allows only HTTP/3, which this machine does not support
     */
    public static NodeChannel open(
            Endpoint endpoint,
            SharedTls tls,
            TransportMode mode,
            boolean sessions,
            RecentDowngrades log,
            CallContext context) {
        NodeChannels channels = new NodeChannels(endpoint, tls, sessions ? context::lastHeaders : null);
        TransportCounts counts = new TransportCounts();
        NodeTransport transport = switch (mode) {
            case AUTO -> createAutoTransport(channels, counts, log, context::schedule);
            case HTTP3 -> new FixedTransport(channels, TransportKind.HTTP3, null);
            case HTTP2 -> new FixedTransport(channels, TransportKind.HTTP2, null);
            case GRPC -> new FixedTransport(channels, TransportKind.GRPC, null);
        };
        return new NodeChannel(channels, counts, transport, context);
    }

    private static NodeTransport createAutoTransport(
            NodeChannels channels, TransportCounts counts, RecentDowngrades log, Scheduler scheduler) {
        if (channels.endpoint().httpsPort() == 0) {
            return withoutHttp3(
                    channels, counts, log, TransportKind.GRPC, DowngradeReason.POLICY, "no HTTPS port is known");
        }
        try {
            return new AutoTransport(channels, counts, log, scheduler);
        } catch (UnsupportedOperationException e) {
            return withoutHttp3(
                    channels,
                    counts,
                    log,
                    TransportKind.HTTP2,
                    DowngradeReason.UNAVAILABLE,
                    String.valueOf(e.getMessage()));
        }
    }

    private static NodeTransport withoutHttp3(
            NodeChannels channels,
            TransportCounts counts,
            RecentDowngrades log,
            TransportKind kind,
            DowngradeReason reason,
            String detail) {
        DowngradeEvent event = new DowngradeEvent(
                channels.endpoint().node(), TransportKind.HTTP3, kind, reason, detail, Instant.now());
        NodeTransport transport = new FixedTransport(channels, kind, event);
        counts.recordDowngrade(reason);
        log.add(event);
        return transport;
    }

    /**
     * Loads the TLS files, and returns a source that reloads them for each new connection.
     *
     * @throws RegistryException INVALID_REQUEST if a file cannot be read
     */
    public static ReloadingTlsSource loadTls(ClientCredentials security) {
        try {
            return new ReloadingTlsSource(security);
        } catch (IOException | IllegalArgumentException e) {
            throw CallErrors.invalidTlsFiles(e);
        }
    }

    public Endpoint endpoint() {
        return channels.endpoint();
    }

    public String node() {
        return endpoint().node();
    }

    /** Returns a permit for one attempt, or null while the node is unreachable and in backoff. */
    public @Nullable AttemptPermit tryAcquire() {
        long generation = unreachableCause() == null ? backoff.tryAcquire() : tryReconnect(connecting);
        return generation < 0 ? null : new AttemptPermit(this, generation);
    }

    private long tryReconnect(Connecting quorum) {
        long generation;
        synchronized (quorum) {
            generation = quorum.mayReconnect(this) ? backoff.tryAcquire() : -1;
        }
        if (generation >= 0) {
            quorum.onTrialStarted(context);
        }
        return generation;
    }

    void shareConnecting(Connecting quorum) {
        connecting = quorum;
    }

    long trialNanos() {
        return backoff.trialNanos();
    }

    boolean isHandshakeProgressing() {
        return answeredQuicHandshakeAge() != null
                || transport.isTcpHandshakeInProgress()
                || channels.isDelayedLocally();
    }

    @Nullable
    Duration answeredQuicHandshakeAge() {
        return channels.answeredQuicHandshakeAge();
    }

    /** Returns true if an attempt is currently permitted. */
    boolean permitsAttempt() {
        return backoff.permitsAttempt() && (unreachableCause() == null || connecting.mayReconnect(this));
    }

    /** Returns the time until an attempt is permitted, or 0 if that depends on an attempt in flight. */
    long remainingDelayNanos() {
        return backoff.remainingDelayNanos();
    }

    /** Returns the failure that marked the node unreachable, or null if it is reachable. */
    @Nullable
    Failure unreachableCause() {
        return backoff.lastFailure();
    }

    void chooseRoute(InFlight attempt, Consumer<Route> callback) {
        if (backoff.lastFailure() != null) {
            channels.resetBackoff();
        }
        transport.chooseRoute(preferred -> {
            Route route = attempt.isLargeRead() && !speed.isSlow(context.nanoTime())
                    ? bulkRoute.orElse(preferred)
                    : preferred;
            counts.recordCall(route.kind());
            callback.accept(route);
        });
    }

    /** Chooses the route for a background request, which is not counted as a call and needs no permit. */
    void chooseBackgroundRoute(Consumer<Route> callback) {
        channels.resetBackoff();
        transport.chooseRoute(callback);
    }

    /**
     * Returns the route for a call of a background task. It avoids the session, whose responses are delivered one at a
     * time. While many calls are in flight, a keep-alive uses a connection of its own.
     */
    Route backgroundRoute(Route route, Message request) {
        Channel channel = request instanceof KeepAliveRequest && health.callCount() > BUSY_CALLS
                ? channels.keepAliveChannel(route)
                : route.withoutSession();
        return new Route(route.kind(), channel, route.downgrade());
    }

    /** Returns true if the call may carry so much data that it would hold up the other calls of a session. */
    boolean isBulk(MethodDescriptor<?, ?> method, MethodTraits traits, Message request) {
        return traits.isList() || bulkMethods.contains(method) || request.getSerializedSize() >= PathSpeed.LARGE_BYTES;
    }

    /** Learns from a successful attempt how large the RPC's responses are, and how near the node is. */
    void recordSuccess(MethodDescriptor<?, ?> method, MethodTraits traits, Message response, long tookNanos) {
        speed.recordRoundTrip(tookNanos);
        if (!traits.isList() && response.getSerializedSize() >= PathSpeed.LARGE_BYTES) {
            bulkMethods.add(method);
        }
        if (speed.isDistant() && (traits.isList() || bulkMethods.contains(method))) {
            // Large responses take long on any network, so a probe must measure the round trip.
            var unused = health.isConfirmed();
        }
    }

    /** Records the bytes that arrived from the node, on all streams, during a response of the given size. */
    void recordTransfer(long responseBytes, long allBytes, long fromNanos, long toNanos) {
        speed.recordTransfer(allBytes, fromNanos, toNanos);
        if (transport instanceof AutoTransport && !speed.isSlow(context.nanoTime())) {
            bulkRoute.recordResponse(responseBytes);
        }
    }

    BulkRoute bulkRoute() {
        return bulkRoute;
    }

    PathSpeed speed() {
        return speed;
    }

    long bytesReceived() {
        return channels.bytesReceived();
    }

    /** Reserves a stream for a watch. The caller must release it. */
    public WatchConnections.Reservation reserveWatchStream(Route route) {
        return watchConnections.reserve(route.kind(), index -> channels.watchChannel(route, index));
    }

    void backgroundRequestFailed(Route route, Failure failure) {
        transport.recordFailure(route, failure.mayHaveBeenSent());
        // Stop the gRPC channel from reconnecting by itself, because the node's backoff paces the attempts.
        channels.resetBackoff();
    }

    void recordConnected(long generation) {
        backoff.recordConnected(generation);
    }

    void recordFailure(long generation, Route route, Failure failure) {
        // The node itself sent the error, so it is reachable. SUSPECT makes the health tracker probe it.
        if (failure.fromNode()) {
            recordResponse(route);
            if (failure.isQuorumError()) {
                health.recordFailure(NodeHealth.Status.SUSPECT);
            }
            return;
        }
        health.recordFailure(failure.mayHaveBeenSent() ? NodeHealth.Status.SUSPECT : NodeHealth.Status.SILENT);
        transport.recordFailure(route, failure.mayHaveBeenSent());
        if (!failure.mayHaveBeenSent()) {
            channels.resetBackoff();
            backoff.markUnreachable(generation, failure);
        } else if (failure.code() == ErrorCode.DEADLINE_EXCEEDED) {
            // The time may have run out before a connection was made, so this does not prove that the node is
            // reachable.
            backoff.recordTimeout(generation);
        } else {
            backoff.recordConnected(generation);
        }
    }

    void recordResponse(Route route) {
        health.recordResponse();
        transport.recordResponse(route);
        backoff.markReachable();
    }

    void recordEnd(long generation) {
        backoff.recordEnd(generation);
        if (unreachableCause() != null) {
            // It is now another node's turn.
            connecting.releaseWaiting(context);
        }
    }

    NodeHealth health() {
        return health;
    }

    private void probe(Duration timeout, Consumer<NodeHealth.ProbeResult> callback) {
        chooseBackgroundRoute(route -> {
            long sentNanos = context.nanoTime();
            long bytesBefore = bytesReceived();
            HealthProbe.send(route.withoutSession(), timeout, (result, status) -> {
                if (result.status() != NodeHealth.Status.SILENT) {
                    speed.recordRoundTrip(context.nanoTime() - sentNanos);
                    callback.accept(result);
                    backoff.markReachable();
                } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED && bytesReceived() > bytesBefore) {
                    // The probe has waited behind other data, so it proves nothing.
                    callback.accept(new NodeHealth.ProbeResult(NodeHealth.Status.SUSPECT, 0));
                } else {
                    callback.accept(result);
                    backgroundRequestFailed(route, Failures.fromStatus(status, null, this));
                }
            });
            channels.probeOthers(route.withoutSession(), timeout);
        });
    }

    public TransportStats.Node stats() {
        return transport.stats(counts);
    }

    public void reconnect() {
        channels.reconnect();
    }

    /** Closes the channels, which cancels all calls immediately. */
    public void close() {
        transport.close();
        channels.close();
    }
}
