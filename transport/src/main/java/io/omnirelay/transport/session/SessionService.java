package io.omnirelay.transport.session;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.omnirelay.session.v1.SessionFrame;
import io.omnirelay.session.v1.SessionServiceGrpc;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.http.ConcurrentRequests;
import io.omnirelay.transport.internal.DaemonThreads;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC service through which clients open sessions. A session is one bidirectional stream that multiplexes many
 * unary calls to the server's other services, which saves the cost of a stream per call. This class creates a
 * {@link ServerSession} for each stream, holds the methods and limits that they share, and drains them at shutdown.
 * Thread-safe.
 */
public final class SessionService {
    /** The daemon timer that all servers in the process share. */
    private static final ScheduledExecutorService DEADLINE_TIMER = createTimer();

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final TransportLimits limits;
    private final TransportEvents events;
    private final Executor executor;
    private final Set<ServerSession> sessions = ConcurrentHashMap.newKeySet();
    private final ConcurrentRequests inFlight;
    private volatile boolean draining;

    private static ScheduledExecutorService createTimer() {
        ScheduledThreadPoolExecutor timer =
                new ScheduledThreadPoolExecutor(1, DaemonThreads.named("omnirelay-session-deadlines"));
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    /**
     * Creates the service.
     *
     * @param services the services that can be called in a session, with their interceptors already applied
     * @param executor runs the calls, which may block
     */
    public SessionService(
            Collection<ServerServiceDefinition> services,
            TransportLimits limits,
            TransportEvents events,
            Executor executor) {
        this.limits = limits;
        this.inFlight = new ConcurrentRequests(limits.requestsInFlightMax());
        this.events = events;
        this.executor = executor;
        for (ServerServiceDefinition service : services) {
            for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
                methods.put(method.getMethodDescriptor().getFullMethodName(), method);
            }
        }
    }

    /** Returns the service definition to register with a server. */
    public ServerServiceDefinition bind() {
        return ServerServiceDefinition.builder(SessionServiceGrpc.getServiceDescriptor())
                .addMethod(SessionServiceGrpc.getOpenMethod(), this::open)
                .build();
    }

    private ServerCall.Listener<SessionFrame> open(ServerCall<SessionFrame, SessionFrame> stream, Metadata headers) {
        ServerSession session = new ServerSession(this, stream);
        sessions.add(session);
        session.start();
        if (draining) {
            session.drain();
        }
        return session;
    }

    /** Rejects new calls, and closes each session once its calls have completed. */
    public void drain() {
        draining = true;
        List.copyOf(sessions).forEach(ServerSession::drain);
    }

    void onSessionEnded(ServerSession session) {
        sessions.remove(session);
    }

    @Nullable
    ServerMethodDefinition<?, ?> findMethod(String fullName) {
        return methods.get(fullName);
    }

    /** Returns the limit on the concurrent calls of all sessions. */
    ConcurrentRequests inFlight() {
        return inFlight;
    }

    TransportLimits limits() {
        return limits;
    }

    TransportEvents events() {
        return events;
    }

    Executor executor() {
        return executor;
    }

    ScheduledExecutorService deadlineTimer() {
        return DEADLINE_TIMER;
    }
}
