package io.omnirelay.transport.client.http3;

import io.grpc.ConnectivityState;
import io.grpc.Status;
import io.omnirelay.transport.client.http3.Http3ConnectException.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connection manager of one {@link Http3Channel}. It opens QUIC connections on demand, and queues calls until a
 * connection has a free stream for them.
 *
 * <p>At most one connection accepts new calls; draining ones finish the calls that they have. After a failed attempt it
 * backs off for 50 ms to 2 s. Meanwhile calls fail with that attempt's status, unless they are {@code waitForReady}.
 *
 * <p>All methods run on the event loop, except those marked as thread-safe.
 */
final class ConnectionManager {
    private static final long BACKOFF_MIN_MS = 50;
    private static final long BACKOFF_MAX_MS = 2_000;

    private final ChannelSettings settings;
    private final SharedLoop loop = ClientLoops.acquire();
    private final CountDownLatch terminationLatch = new CountDownLatch(1);
    private final Set<Http3ClientCall<?, ?>> activeCalls = new HashSet<>();
    private final Set<Http3ClientCall<?, ?>> waiting = new LinkedHashSet<>();
    private final Set<Connection> connections = new HashSet<>();
    private final AtomicLong packetsReceived = new AtomicLong();
    private volatile boolean shutdown;
    private volatile ConnectivityState state = ConnectivityState.IDLE;
    private @Nullable Connection currentConnection;
    private final List<CompletableFuture<Void>> connectWaiters = new ArrayList<>();
    private volatile @Nullable Connector pendingConnector;
    private long backoffMs = BACKOFF_MIN_MS;
    /** The status of the last failed connection attempt during its backoff, and null at other times. */
    private @Nullable Status lastFailure;

    ConnectionManager(ChannelSettings settings) {
        this.settings = settings;
    }

    /** Thread-safe. */
    boolean isDelayedLocally() {
        Connector connector = pendingConnector;
        return (connector != null && connector.isPreparing()) || loop.isBehind();
    }

    /** Thread-safe. */
    SharedLoop loop() {
        return loop;
    }

    /** Thread-safe. */
    ConnectivityState state() {
        return state;
    }

    /** Thread-safe. */
    boolean isShutdown() {
        return shutdown;
    }

    /** Thread-safe. */
    CountDownLatch terminated() {
        return terminationLatch;
    }

    /** Starts connecting, unless the channel is connected, backing off or shut down. Thread-safe. */
    void connectIfIdle() {
        loop.execute(() -> {
            if (currentConnection == null && !shutdown && lastFailure == null) {
                connect();
            }
        });
    }

    /**
     * Connects, ignoring any backoff. The future completes on the event loop, or fails with
     * {@link Http3ConnectException}. Thread-safe.
     */
    CompletableFuture<Void> awaitConnection() {
        CompletableFuture<Void> connection = new CompletableFuture<>();
        loop.execute(() -> {
            if (shutdown) {
                connection.completeExceptionally(
                        new Http3ConnectException(Kind.OTHER, "the channel was shut down", null));
            } else if (currentConnection != null) {
                connection.complete(null);
            } else {
                connectWaiters.add(connection);
                lastFailure = null;
                connect();
            }
        });
        return connection;
    }

    /** Thread-safe. */
    long packetsReceived() {
        return packetsReceived.get();
    }

    /** Returns true if the current connection attempt has received a packet. Thread-safe. */
    boolean hasReceivedPacket() {
        Connector connector = pendingConnector;
        return connector != null && connector.hasReceivedPacket();
    }

    /** Returns the time since the current connection attempt sent its first packet. Thread-safe. */
    long nanosSinceFirstPacket() {
        Connector connector = pendingConnector;
        return connector == null ? 0 : connector.nanosSinceFirstPacket();
    }

    /** Ends a backoff that is in progress. Thread-safe. */
    void resetBackoff() {
        loop.execute(() -> {
            if (lastFailure != null) {
                backoffMs = BACKOFF_MIN_MS;
                endBackoff();
            }
        });
    }

    /** Queues a new call for a stream, or fails it. */
    void submit(Http3ClientCall<?, ?> call) {
        if (shutdown) {
            call.fail(Status.UNAVAILABLE.withDescription("the client has closed its channel to the server"));
            return;
        }
        activeCalls.add(call);
        resubmit(call);
    }

    /**
     * Queues an already submitted call for a stream, or fails it. Also used when the server refuses a call unprocessed.
     */
    void resubmit(Http3ClientCall<?, ?> call) {
        Status failure = lastFailure;
        if (failure != null && !call.waitsForReady()) {
            call.fail(failure);
        } else if (waiting.size() >= settings.callsWaitingMax()) {
            call.fail(Status.RESOURCE_EXHAUSTED.withDescription("more than " + settings.callsWaitingMax()
                    + " calls are waiting for an HTTP/3 stream; send fewer concurrent calls"));
        } else {
            waiting.add(call);
            dispatchWaiting();
        }
    }

    /** Removes a call that has ended. */
    void remove(Http3ClientCall<?, ?> call) {
        waiting.remove(call);
        activeCalls.remove(call);
        closeIfShutDown();
    }

    /** Opens streams for the waiting calls in arrival order, connecting first if necessary. */
    void dispatchWaiting() {
        while (!waiting.isEmpty()) {
            Connection connection = currentConnection;
            if (connection == null) {
                connect();
                return;
            }
            if (!connection.canOpenStream()) {
                return;
            }
            Http3ClientCall<?, ?> next = waiting.iterator().next();
            waiting.remove(next);
            connection.open(next);
        }
    }

    private void connect() {
        if (pendingConnector != null || lastFailure != null) {
            return;
        }
        state = ConnectivityState.CONNECTING;
        pendingConnector = Connector.connect(
                settings, loop.eventLoop(), packetsReceived::incrementAndGet, this::onConnected, this::onConnectFailed);
    }

    private Connection onConnected() {
        pendingConnector = null;
        backoffMs = BACKOFF_MIN_MS;
        Connection connection = new Connection(this, settings.silenceTimeout());
        connections.add(connection);
        currentConnection = connection;
        state = ConnectivityState.READY;
        // Deferred until the connection has been attached to its QUIC channel.
        loop.execute(() -> {
            notifyWaiters(waiter -> waiter.complete(null));
            dispatchWaiting();
            closeIfShutDown();
        });
        return connection;
    }

    private void notifyWaiters(Consumer<CompletableFuture<Void>> outcome) {
        List<CompletableFuture<Void>> waiting = List.copyOf(connectWaiters);
        connectWaiters.clear();
        waiting.forEach(outcome);
    }

    private void onConnectFailed(Http3ConnectException cause) {
        pendingConnector = null;
        Status failure = Status.UNAVAILABLE
                .withDescription("failed to connect to " + settings.host() + ":" + settings.port() + " over HTTP/3: "
                        + cause.getMessage())
                .withCause(cause);
        lastFailure = failure;
        state = shutdown ? ConnectivityState.SHUTDOWN : ConnectivityState.TRANSIENT_FAILURE;
        for (Http3ClientCall<?, ?> call : Set.copyOf(waiting)) {
            if (!call.waitsForReady()) {
                call.fail(failure);
            }
        }
        notifyWaiters(waiter -> waiter.completeExceptionally(cause));
        loop.eventLoop().schedule(this::endBackoff, backoffMs, TimeUnit.MILLISECONDS);
        backoffMs = Math.min(BACKOFF_MAX_MS, backoffMs * 2);
        closeIfShutDown();
    }

    private void endBackoff() {
        lastFailure = null;
        if (!shutdown) {
            state = ConnectivityState.IDLE;
        }
        dispatchWaiting();
    }

    /** Drains the current connection, so that new calls open a new one. Thread-safe. */
    void reconnect() {
        loop.execute(() -> {
            Connection connection = currentConnection;
            if (connection != null) {
                connection.drain();
            }
        });
    }

    /** Called when a connection stops accepting new calls. */
    void onDraining(Connection connection) {
        if (currentConnection == connection) {
            currentConnection = null;
            if (!shutdown) {
                state = ConnectivityState.IDLE;
            }
            dispatchWaiting();
        }
    }

    void onClosed(Connection connection) {
        connections.remove(connection);
        onDraining(connection);
        closeIfShutDown();
    }

    /** Rejects new calls, and closes the connections once the active calls have ended. Thread-safe. */
    void shutdown() {
        beginShutdown(() -> {});
    }

    /** Like {@link #shutdown}, but also fails the active calls. Thread-safe. */
    void shutdownNow() {
        beginShutdown(() -> Set.copyOf(activeCalls)
                .forEach(call -> call.fail(Status.UNAVAILABLE.withDescription(
                        "the client closed its channel before the call completed"))));
    }

    private void beginShutdown(Runnable beforeClosing) {
        shutdown = true;
        loop.execute(() -> {
            state = ConnectivityState.SHUTDOWN;
            beforeClosing.run();
            closeIfShutDown();
        });
    }

    private void closeIfShutDown() {
        if (!shutdown || !activeCalls.isEmpty() || terminationLatch.getCount() == 0) {
            return;
        }
        if (connections.isEmpty() && pendingConnector == null) {
            terminationLatch.countDown();
            ClientLoops.release(loop);
            return;
        }
        Connector connector = pendingConnector;
        if (connector != null) {
            connector.abort();
        }
        Set.copyOf(connections).forEach(Connection::close);
    }
}
