package io.omnirelay.transport.client.session;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.omnirelay.transport.internal.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A channel wrapper that multiplexes unary calls on one bidirectional gRPC stream, called a session, to save the cost
 * of a stream per call. This is transparent to the caller.
 *
 * <p>By default the second call triggers opening the session, so that a program with one call does not pay for it, and
 * calls use the underlying channel until it is open. With the {@code eager} option, the first call opens it and calls
 * wait for it. If the server does not support sessions or refuses this caller, opening is retried with a backoff of one
 * second to a minute. Streaming calls, large messages, and calls with credentials or compression never use the session.
 *
 * <p>A session's callbacks run one at a time and must not block. Thread-safe. Shutting down the underlying channel also
 * closes the session.
 */
public final class SessionChannel extends Channel {
    private static final long BACKOFF_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long BACKOFF_MAX_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The daemon timer for the deadlines of all sessions in the process. */
    private static final ScheduledExecutorService TIMER = DaemonThreads.timer(DaemonThreads.named("omnirelay-session"));

    private final Channel channel;
    private final SessionOptions options;
    private final Supplier<Metadata> headers;
    private final AtomicBoolean firstCallSeen = new AtomicBoolean();
    private volatile @Nullable ClientSession session;
    private long backoffNanos = BACKOFF_MIN_NANOS;
    private boolean lastOpenFailed;
    private long retryAtNanos;

    /**
     * Wraps a channel.
     *
     * @param channel the underlying channel, which this class does not close
     * @param headers supplies the headers, such as credentials, with which each session is opened
     */
    public SessionChannel(Channel channel, SessionOptions options, Supplier<Metadata> headers) {
        this.channel = channel;
        this.options = options;
        this.headers = headers;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions callOptions) {
        if (method.getType() != MethodType.UNARY
                || callOptions.getCredentials() != null
                || callOptions.getCompressor() != null) {
            return channel.newCall(method, callOptions);
        }
        return new MultiplexedCall<>(this, method, callOptions);
    }

    @Override
    public String authority() {
        return channel.authority();
    }

    /** Returns true if a session is currently open. */
    public boolean isOpen() {
        ClientSession current = session;
        return current != null && current.isOpen();
    }

    /** Stops using the current session, so that a new one is opened. Its calls in flight still complete. */
    public void reopen() {
        ClientSession current = session;
        if (current != null) {
            current.retire();
        }
    }

    /** Returns the underlying channel, which carries ordinary calls. */
    public Channel plain() {
        return channel;
    }

    SessionOptions options() {
        return options;
    }

    /** Returns the session for a call, or null if it must be sent as an ordinary call. */
    @Nullable
    ClientSession sessionFor(int messageBytes) {
        if (messageBytes > options.callBytesMax()) {
            return null;
        }
        ClientSession current = session;
        if (current == null) {
            if (!options.eager() && firstCallSeen.compareAndSet(false, true)) {
                return null;
            }
            current = open();
        }
        return current != null && (options.eager() || current.isOpen()) ? current : null;
    }

    private @Nullable ClientSession open() {
        ClientSession newSession;
        synchronized (this) {
            if (session != null || (lastOpenFailed && retryAtNanos - System.nanoTime() > 0)) {
                return session;
            }
            newSession = new ClientSession(this);
            session = newSession;
        }
        Metadata sessionHeaders;
        try {
            sessionHeaders = headers.get();
        } catch (RuntimeException e) {
            // The call falls back to the underlying channel, which reports the same failure to the caller.
            onOpenFailed(newSession, Status.UNAUTHENTICATED.withCause(e));
            return null;
        }
        newSession.start(sessionHeaders);
        return newSession;
    }

    /** Resets the backoff after the server has accepted a session. */
    synchronized void onSessionOpened() {
        lastOpenFailed = false;
        backoffNanos = BACKOFF_MIN_NANOS;
    }

    /** Starts the backoff after a session could not be opened. */
    synchronized void onOpenFailed(ClientSession endedSession, Status status) {
        onSessionRetired(endedSession);
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            backoffNanos = BACKOFF_MAX_NANOS;
        }
        lastOpenFailed = true;
        retryAtNanos = System.nanoTime() + backoffNanos;
        backoffNanos = Math.min(BACKOFF_MAX_NANOS, 2 * backoffNanos);
    }

    /** Drops a session that accepts no more calls. The next one is opened in the same way as the first. */
    synchronized void onSessionRetired(ClientSession endedSession) {
        if (session == endedSession) {
            session = null;
            firstCallSeen.set(false);
        }
    }

    static Future<?> schedule(Runnable task, Duration delay) {
        return TIMER.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }
}
