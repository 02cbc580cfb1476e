package io.meshkit.client.internal.calls;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.client.DowngradeEvent;
import io.meshkit.client.DowngradeReason;
import io.meshkit.client.TransportKind;
import io.meshkit.client.TransportStats;
import io.meshkit.client.internal.threads.Scheduler;
import io.omnirelay.transport.client.http3.Http3Channel;
import io.omnirelay.transport.client.http3.Http3ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the transport to one node in {@code AUTO} mode: HTTP/3 if possible, and otherwise HTTP/2 (a "downgrade").
 * Thread-safe.
 *
 * <p>While an HTTP/3 connection is being set up, call attempts wait {@link Connecting#FIRST_PACKET_WAIT} for the server's
 * first packet, and {@link Connecting#ANSWERED_WAIT} in total. They then use HTTP/2. Once HTTP/3 has worked with any
 * node, they wait until the handshake fails: the node is probably just busy, and a second handshake would add to that.
 * HTTP/3 is probed again while calls are being made, with a backoff from {@link #PROBE_DELAY_MIN} to {@link #PROBE_DELAY_MAX}, and is used again
 * once it connects.
 *
 * <p>A downgrade is recorded only after the node responds over HTTP/2. If that fails too, the node is down rather than
 * UDP being blocked, so the next attempt tries HTTP/3 again. An invalid certificate causes no downgrade, because it
 * would fail over TCP as well.
 */
final class AutoTransport implements NodeTransport {
    static final Duration PROBE_DELAY_MIN = Duration.ofMillis(500);
    static final Duration PROBE_DELAY_MAX = Duration.ofSeconds(30);

    private final NodeChannels channels;
    private final Http3Channel http3;
    private final Http2Fallback http2;
    private final TransportCounts counts;
    private final RecentDowngrades log;
    private final Scheduler scheduler;

    private final List<Consumer<Route>> waitingAttempts = new ArrayList<>();
    private boolean connecting;
    /** True if both ports were closed at the last attempt. */
    private volatile boolean wasDown;

    /** True while {@link #checkConnectTimeout} is scheduled to time out the waiting attempts. */
    private boolean timeoutCheckScheduled;
    /** True while the HTTP/2 channel is being created. Waiting attempts use HTTP/3 if it connects first. */
    private boolean creatingFallback;

    /** The downgrade in effect, or null while HTTP/3 is used or being tried. */
    private @Nullable DowngradeEvent downgrade;
    /** True once HTTP/2 has worked and the downgrade has been logged. */
    private boolean downgradeLogged;

    private long probePauseNanos = PROBE_DELAY_MIN.toNanos();
    private boolean probeScheduled;
    private boolean usedSinceProbe;
    private TransportStats.@Nullable Probe lastProbe;
    private boolean closed;

    /** Creates the HTTP/3 channel. Throws the same exceptions as {@link NodeChannels#channel}. */
    AutoTransport(NodeChannels channels, TransportCounts counts, RecentDowngrades log, Scheduler scheduler) {
        this.channels = channels;
        this.http3 = channels.http3();
        this.http2 = new Http2Fallback(channels);
        this.counts = counts;
        this.log = log;
        this.scheduler = scheduler;
    }

    @Override
    public void chooseRoute(Consumer<Route> callback) {
        boolean shouldConnect = false;
        boolean shouldScheduleCheck = false;
        Route route = null;
        synchronized (this) {
            usedSinceProbe = true;
            if (downgrade != null) {
                route = selectRoute(http2.channel());
                if (route == null) {
                    waitingAttempts.add(callback);
                }
                scheduleProbe();
            } else if (closed || http3.getState(false) == ConnectivityState.READY) {
                route = http3Route();
            } else {
                waitingAttempts.add(callback);
                shouldConnect = !connecting;
                shouldScheduleCheck = !timeoutCheckScheduled;
                connecting = true;
                timeoutCheckScheduled = true;
            }
        }
        if (route != null) {
            callback.accept(route);
            return;
        }
        if (shouldConnect && wasDown) {
            // Setting up a QUIC connection takes far more CPU time than finding a TCP port closed.
            http2.checkRefused(this::onRefusedAgain, this::connect);
        } else if (shouldConnect) {
            connect();
        }
        if (shouldScheduleCheck) {
            scheduler.schedule(this::checkConnectTimeout, Connecting.FIRST_PACKET_WAIT.toNanos());
        }
    }

    private void onRefusedAgain(Channel failing) {
        List<Consumer<Route>> callbacks;
        synchronized (this) {
            connecting = false;
            callbacks = takeWaiting();
        }
        callbacks.forEach(callback -> callback.accept(new Route(TransportKind.HTTP2, failing, null)));
    }

    private List<Consumer<Route>> takeWaiting() {
        List<Consumer<Route>> callbacks = List.copyOf(waitingAttempts);
        waitingAttempts.clear();
        return callbacks;
    }

    private Route http3Route() {
        return new Route(TransportKind.HTTP3, channels.callChannel(TransportKind.HTTP3), null);
    }

    /**
     * Returns the route for call attempts. Returns null if the fallback channel is needed but does not exist yet; it is
     * then created, and {@link #releaseWaiting} runs when it is ready.
     */
    private @Nullable Route selectRoute(@Nullable Channel fallback) {
        if (downgrade == null || closed) {
            return http3Route();
        }
        if (fallback != null) {
            return new Route(downgrade.to(), fallback, downgrade);
        }
        if (!creatingFallback) {
            creatingFallback = true;
            http2.prepare(downgrade.reason(), this::onFallbackReady);
        }
        return null;
    }

    private void onFallbackReady(Channel fallback) {
        synchronized (this) {
            creatingFallback = false;
        }
        releaseWaiting(fallback);
    }

    private void connect() {
        wasDown = false;
        CompletableFuture<?> connection;
        try {
            connection = http3.connect();
        } catch (LinkageError e) {
            connection = CompletableFuture.failedFuture(e);
        }
        connection.whenComplete((connected, failure) -> {
            if (failure == null) {
                onConnected();
            } else {
                onConnectFailed(FutureFailures.unwrap(failure));
            }
        });
    }

    private void onConnected() {
        synchronized (this) {
            connecting = false;
            log.recordHttp3Connection();
            lastProbe = new TransportStats.Probe(Instant.now(), true, "");
            probePauseNanos = PROBE_DELAY_MIN.toNanos();
            if (downgrade != null) {
                downgrade = null;
                counts.recordUpgrade();
            }
        }
        releaseWaiting();
    }

    private void onConnectFailed(@Nullable Throwable failure) {
        String detail = failure == null ? "" : String.valueOf(failure.getMessage());
        Http3ConnectException.Kind kind = failure instanceof Http3ConnectException connectError
                ? connectError.kind()
                : Http3ConnectException.Kind.OTHER;
        DowngradeReason reason = downgradeReasonFor(kind);
        synchronized (this) {
            connecting = false;
            lastProbe = new TransportStats.Probe(Instant.now(), false, detail);
            if (downgrade == null && reason != null) {
                downgrade(reason, detail);
            }
            if (downgrade != null) {
                scheduleProbe();
            }
        }
        releaseWaiting();
    }

    /** Returns the reason to downgrade, or null if HTTP/2 would fail too. */
    private static @Nullable DowngradeReason downgradeReasonFor(Http3ConnectException.Kind kind) {
        return switch (kind) {
            case NO_ANSWER -> DowngradeReason.QUIC_BLOCKED;
            case TIMEOUT -> DowngradeReason.TIMEOUT;
            case REFUSED -> DowngradeReason.REFUSED;
            case ALPN -> DowngradeReason.ALPN;
            case TLS -> DowngradeReason.TLS;
            case OTHER -> DowngradeReason.FAILED;
            case UNTRUSTED, UNKNOWN_HOST -> null;
        };
    }

    /** Downgrades if the waiting attempts have waited too long. The HTTP/3 handshake continues. */
    private void checkConnectTimeout() {
        synchronized (this) {
            if (!connecting || downgrade != null || closed || log.hasHttp3Worked()) {
                timeoutCheckScheduled = false;
                return;
            }
            boolean serverResponded = http3.isAnswered();
            // Measured from the first packet, because a delay before that is local and not caused by the network.
            Duration waited = http3.waited();
            if (http3.isDelayedLocally()) {
                timeoutCheckScheduled =
                        scheduler.schedule(this::checkConnectTimeout, Connecting.FIRST_PACKET_WAIT.toNanos());
                return;
            } else if (!serverResponded && waited.compareTo(Connecting.FIRST_PACKET_WAIT) >= 0) {
                downgrade(
                        DowngradeReason.QUIC_BLOCKED,
                        "no answer to QUIC packets within " + Connecting.FIRST_PACKET_WAIT.toMillis() + " ms");
            } else if (waited.compareTo(Connecting.ANSWERED_WAIT) >= 0) {
                downgrade(
                        DowngradeReason.TIMEOUT,
                        "no QUIC connection within " + Connecting.ANSWERED_WAIT.toMillis()
                                + " ms, although the server answers");
            } else {
                Duration limit = serverResponded ? Connecting.ANSWERED_WAIT : Connecting.FIRST_PACKET_WAIT;
                timeoutCheckScheduled = scheduler.schedule(
                        this::checkConnectTimeout, limit.minus(waited).toNanos());
                return;
            }
            timeoutCheckScheduled = false;
        }
        releaseWaiting();
    }

    private void downgrade(DowngradeReason reason, String detail) {
        downgrade = new DowngradeEvent(
                channels.endpoint().node(), TransportKind.HTTP3, TransportKind.HTTP2, reason, detail, Instant.now());
        downgradeLogged = false;
    }

    private void releaseWaiting() {
        releaseWaiting(http2.channel());
    }

    /** Passes a route to all waiting call attempts, unless the fallback channel is still being created. */
    private void releaseWaiting(@Nullable Channel fallback) {
        List<Consumer<Route>> callbacks;
        Route route;
        synchronized (this) {
            route = waitingAttempts.isEmpty() ? null : selectRoute(fallback);
            if (route == null) {
                return;
            }
            callbacks = takeWaiting();
        }
        for (Consumer<Route> callback : callbacks) {
            callback.accept(route);
        }
    }

    private void scheduleProbe() {
        if (probeScheduled || connecting || closed) {
            return;
        }
        probeScheduled = scheduler.schedule(this::probe, probePauseNanos);
        probePauseNanos = Math.min(PROBE_DELAY_MAX.toNanos(), 2 * probePauseNanos);
    }

    private void probe() {
        synchronized (this) {
            probeScheduled = false;
            // An idle client does not probe. Its next call schedules the probe again.
            if (downgrade == null || connecting || closed || !usedSinceProbe) {
                return;
            }
            usedSinceProbe = false;
            connecting = true;
        }
        connect();
    }

    @Override
    public void recordResponse(Route route) {
        DowngradeEvent event = route.downgrade();
        synchronized (this) {
            if (event == null || !event.equals(downgrade) || downgradeLogged) {
                return;
            }
            downgradeLogged = true;
            counts.recordDowngrade(event.reason());
        }
        log.add(event);
    }

    @Override
    public synchronized void recordFailure(Route route, boolean connected) {
        DowngradeEvent event = route.downgrade();
        // HTTP/2 could not connect either, so the node is down. Cancel the downgrade, so that the next attempt tries
        // HTTP/3.
        if (!connected && event != null && event.equals(downgrade)) {
            wasDown = event.reason() == DowngradeReason.REFUSED;
            downgrade = null;
            probePauseNanos = PROBE_DELAY_MIN.toNanos();
        }
    }

    @Override
    public synchronized TransportStats.Node stats(TransportCounts transportCounts) {
        TransportKind current = downgrade != null ? downgrade.to() : lastProbe != null ? TransportKind.HTTP3 : null;
        return new TransportStats.Node(
                channels.endpoint().node(),
                current,
                downgrade,
                transportCounts.calls(),
                transportCounts.downgrades(),
                transportCounts.upgrades(),
                lastProbe);
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        releaseWaiting();
    }
}
