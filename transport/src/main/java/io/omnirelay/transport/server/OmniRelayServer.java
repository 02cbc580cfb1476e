package io.omnirelay.transport.server;

import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.HealthStatusManager;
import io.omnirelay.transport.BindFailedException;
import io.omnirelay.transport.ClientCertificates;
import io.omnirelay.transport.Cors;
import io.omnirelay.transport.DeepMessages;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.ServerTls;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.grpc.GrpcListener;
import io.omnirelay.transport.grpc.bridge.GrpcBridge;
import io.omnirelay.transport.http.AltSvc;
import io.omnirelay.transport.http.ConcurrentRequests;
import io.omnirelay.transport.http.EventLoops;
import io.omnirelay.transport.http.HttpsListener;
import io.omnirelay.transport.http.RequestStreams;
import io.omnirelay.transport.http3.Http3Listener;
import io.omnirelay.transport.http3.Http3Options;
import io.omnirelay.transport.internal.ReflectionServices;
import io.omnirelay.transport.internal.call.ClientPools;
import io.omnirelay.transport.rest.RestDispatcher;
import io.omnirelay.transport.session.SessionService;
import io.omnirelay.transport.tls.ListenerTls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server that exposes one set of gRPC services on every transport. The HTTPS port serves REST over HTTP/3, HTTP/2 and
 * HTTP/1.1, and gRPC over HTTP/3 and HTTP/2. The gRPC port is served by grpc-java's own server. All use TLS 1.3.
 *
 * <p>The caller passes the services with their interceptors (authentication, admission control) already applied, so the
 * same interceptors run on every transport. A call's transport is in its attribute {@code NegotiatedTransport#KEY}, and
 * its TLS session in {@code Grpc.TRANSPORT_ATTR_SSL_SESSION}.
 *
 * <p>If {@link Builder#start()} throws, nothing is left listening or running. Thread-safe.
 */
public final class OmniRelayServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OmniRelayServer.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final EventLoops loops;
    private final HttpsListener https;
    private final @Nullable Http3Listener http3;
    private final GrpcListener grpc;
    private final HealthStatusManager health;
    private final ListenerTls tls;
    private final @Nullable SessionService sessions;
    private final RestDispatcher restDispatcher;
    private final AtomicBoolean closed = new AtomicBoolean();

    private OmniRelayServer(
            EventLoops loops,
            HttpsListener https,
            @Nullable Http3Listener http3,
            GrpcListener grpc,
            HealthStatusManager health,
            ListenerTls tls,
            @Nullable SessionService sessions,
            RestDispatcher restDispatcher) {
        this.loops = loops;
        this.https = https;
        this.http3 = http3;
        this.grpc = grpc;
        this.health = health;
        this.tls = tls;
        this.sessions = sessions;
        this.restDispatcher = restDispatcher;
    }

    /** Returns a builder, on which the TLS material and the executor must be set. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the port that the HTTPS listener is bound to. */
    public int httpsPort() {
        return https.port();
    }

    /** Returns true if HTTP/3 is served, which uses the UDP port with the same number as {@link #httpsPort()}. */
    public boolean servesHttp3() {
        return http3 != null;
    }

    /** Returns the port that the gRPC listener is bound to. */
    public int grpcPort() {
        return grpc.port();
    }

    /** Returns the manager of the {@code grpc.health.v1} status, which is initially SERVING. */
    public HealthStatusManager health() {
        return health;
    }

    /**
     * Uses these certificates and trusted CAs for new connections; existing ones are not affected.
     *
     * @throws IllegalArgumentException if they are invalid; then nothing has changed
     */
    public void reload(ServerTls certificates) {
        tls.replace(certificates);
    }

    /**
     * Sends GOAWAY on the matching connections, so that their clients reconnect. Calls in flight may finish.
     *
     * @param filter is called on I/O threads, and must not block
     */
    public void drainConnections(Predicate<SSLSession> filter) {
        https.drain(filter);
        if (http3 != null) {
            http3.drain(filter);
        }
        grpc.drain(filter);
    }

    private int openConnections() {
        return https.openConnections() + grpc.openConnections() + (http3 == null ? 0 : http3.openConnections());
    }

    /** Drops HTTP/3 packets while the condition, which must not block, is true. This simulates a firewall. */
    public void dropHttp3(BooleanSupplier condition) {
        if (http3 != null) {
            http3.drop(condition);
        }
    }

    /** Replaces the CORS policy of the REST API. */
    public void cors(Cors policy) {
        restDispatcher.cors(policy);
    }

    /**
     * Changes the timeouts of new REST requests.
     *
     * @param defaultTimeout see {@link TransportLimits#requestTimeoutDefault()}
     * @param maxTimeout see {@link TransportLimits#requestTimeoutMax()}
     */
    public void requestTimeouts(Duration defaultTimeout, Duration maxTimeout) {
        restDispatcher.requestTimeouts(defaultTimeout, maxTimeout);
    }

    /**
     * Shuts down gracefully: stops accepting connections, notifies clients (GOAWAY, {@code Connection: close},
     * NOT_SERVING), and aborts the calls that are still in flight at the deadline. Idempotent.
     *
     * @return true if no call had to be aborted
     */
    public boolean shutdown(Duration timeout) throws InterruptedException {
        if (!closed.compareAndSet(false, true)) {
            return true;
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            health.enterTerminalState();
            if (sessions != null) {
                sessions.drain();
            }
            https.drain();
            if (http3 != null) {
                http3.drain();
            }
            grpc.drain();
            boolean noCallAborted = https.close(timeRemaining(deadline));
            if (http3 != null) {
                noCallAborted &= http3.close(timeRemaining(deadline));
            }
            noCallAborted &= grpc.close(timeRemaining(deadline));
            return noCallAborted;
        } finally {
            loops.close();
        }
    }

    private static Duration timeRemaining(long deadlineNanos) {
        return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
    }

    /** Calls {@link #shutdown} with a timeout of 10 s. */
    @Override
    public void close() {
        try {
            shutdown(CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public static final class Builder {
        private String host = "127.0.0.1";
        private int httpsPort;
        private int grpcPort;
        private @Nullable ServerTls tls;
        private ListenerTls.Modes clientCertificateModes = new ListenerTls.Modes(
                ClientCertificates.OPTIONAL, ClientCertificates.OPTIONAL, ClientCertificates.OPTIONAL);
        private @Nullable Executor executor;
        private final List<ServerServiceDefinition> services = new ArrayList<>();
        private final List<Route> routes = new ArrayList<>();
        private Cors cors = Cors.NONE;
        private TransportLimits limits = TransportLimits.defaults();
        private TransportEvents events = TransportEvents.NONE;
        private final List<ServerInterceptor> reflectionInterceptors = new ArrayList<>();
        private Http3Options http3 = Http3Options.defaults();
        private final List<ServerInterceptor> healthInterceptors = new ArrayList<>();
        private boolean sessions = true;
        private final List<ServerInterceptor> sessionInterceptors = new ArrayList<>();

        private Builder() {}

        /** Sets the address or host name to listen on. Default 127.0.0.1. */
        public Builder host(String value) {
            this.host = value;
            return this;
        }

        /** The default, 0, picks a free port; see {@link OmniRelayServer#httpsPort()}. */
        public Builder httpsPort(int value) {
            this.httpsPort = value;
            return this;
        }

        /** The default, 0, picks a free port; see {@link OmniRelayServer#grpcPort()}. */
        public Builder grpcPort(int value) {
            this.grpcPort = value;
            return this;
        }

        /** Sets the server's certificate and key, and optionally the CA of client certificates. Required. */
        public Builder tls(TlsMaterial value) {
            return tls(ServerTls.of(value));
        }

        /** Like {@link #tls(TlsMaterial)}, with further certificates that are selected by SNI. */
        public Builder tls(ServerTls value) {
            this.tls = value;
            return this;
        }

        /** Sets whether each listener requests client certificates. Default: OPTIONAL, if a CA is trusted. */
        public Builder clientCertificates(ClientCertificates https, ClientCertificates http3, ClientCertificates grpc) {
            this.clientCertificateModes = new ListenerTls.Modes(https, http3, grpc);
            return this;
        }

        /**
         * Sets the executor for services and routes, which may block. Required. It may be a {@code CallScheduler}, and
         * the server does not close it.
         */
        public Builder executor(Executor value) {
            this.executor = value;
            return this;
        }

        /** Adds services, which must already have their interceptors applied. */
        public Builder services(Collection<ServerServiceDefinition> value) {
            value.forEach(service -> this.services.add(DeepMessages.withDeepRequests(service)));
            return this;
        }

        /** Adds a plain HTTP resource to the HTTPS port. */
        public Builder route(Route value) {
            this.routes.add(value);
            return this;
        }

        /** Default: {@link Cors#NONE}. */
        public Builder cors(Cors value) {
            this.cors = value;
            return this;
        }

        /** Default: {@link TransportLimits#defaults()}. */
        public Builder limits(TransportLimits value) {
            this.limits = value;
            return this;
        }

        /** Default: events are not reported. */
        public Builder events(TransportEvents value) {
            this.events = value;
            return this;
        }

        /** Adds an interceptor to gRPC reflection. Without one, any client may list the services. */
        public Builder reflectionGuard(ServerInterceptor value) {
            this.reflectionInterceptors.add(value);
            return this;
        }

        /** Adds an interceptor to the gRPC health service. */
        public Builder healthGuard(ServerInterceptor value) {
            this.healthInterceptors.add(value);
            return this;
        }

        /** Sets whether clients may multiplex unary calls on one stream (a session). Default true. */
        public Builder sessions(boolean value) {
            this.sessions = value;
            return this;
        }

        /** Adds an interceptor for opening a session. Each call in it still passes its own service's interceptors. */
        public Builder sessionGuard(ServerInterceptor value) {
            this.sessionInterceptors.add(value);
            return this;
        }

        /** Default: {@link Http3Options#defaults()}, which enables HTTP/3 where it is available. */
        public Builder http3(Http3Options value) {
            this.http3 = value;
            return this;
        }

        /**
         * Binds both TCP ports, and the UDP port with the number of the HTTPS port. If HTTP/3 is unavailable, it logs a
         * warning and continues without it.
         *
         * @throws BindFailedException if a TCP port cannot be bound
         * @throws IllegalArgumentException if the TLS material or an HTTP rule is invalid
         * @throws IllegalStateException if a required setting is missing
         */
        public OmniRelayServer start() throws BindFailedException {
            ServerTls material = required(tls, "tls");
            Executor callExecutor = required(executor, "executor");
            ListenerTls listenerTls = new ListenerTls(
                    material, clientCertificateModes, http3.enabled() && Http3Listener.unavailability() == null);
            HealthStatusManager health = new HealthStatusManager();
            ClientPools pools = ClientPools.of(limits.requestBodyBytesInFlightMax(), limits.streamBytesMax());
            SessionService sessionService =
                    sessions ? new SessionService(services, limits, events, callExecutor) : null;
            List<ServerServiceDefinition> grpcServices = new ArrayList<>(services);
            if (sessionService != null) {
                grpcServices.add(ServerInterceptors.intercept(sessionService.bind(), sessionInterceptors));
            }
            List<ServerServiceDefinition> httpsGrpcServices = new ArrayList<>(grpcServices);
            // Suggests a health check interval to clients, which grows with the number of open connections.
            ProbeInterval probeInterval = new ProbeInterval();
            ServerServiceDefinition healthChecks = ServerInterceptors.intercept(
                    ServerInterceptors.intercept(health.getHealthService(), probeInterval), healthInterceptors);
            httpsGrpcServices.add(healthChecks);
            httpsGrpcServices.addAll(ReflectionServices.services(reflectionInterceptors, httpsGrpcServices));
            ConcurrentRequests inFlight = new ConcurrentRequests(limits.requestsInFlightMax());
            RestDispatcher restDispatcher =
                    new RestDispatcher(services, routes, limits, inFlight, cors, events, callExecutor);
            RequestStreams streams = new RequestStreams(
                    limits,
                    pools,
                    restDispatcher,
                    new GrpcBridge(
                            GrpcBridge.methodsOf(httpsGrpcServices), limits, inFlight, pools, events, callExecutor));
            AltSvc altSvc = new AltSvc();
            EventLoops loops = new EventLoops();
            HttpsListener https = null;
            Http3Listener quic = null;
            boolean started = false;
            try {
                HttpsPort listeners = bindHttps(loops, listenerTls, streams, altSvc);
                https = listeners.tcp();
                quic = listeners.udp();
                if (quic != null) {
                    // Announce HTTP/3 to TCP clients in the Alt-Svc response header.
                    altSvc.advertise(https.port());
                }
                GrpcListener grpc = GrpcListener.start(
                        loops,
                        host,
                        grpcPort,
                        listenerTls.grpc(),
                        limits,
                        pools,
                        events,
                        grpcServices,
                        healthChecks,
                        reflectionInterceptors,
                        callExecutor);
                started = true;
                OmniRelayServer server = new OmniRelayServer(
                        loops, https, quic, grpc, health, listenerTls, sessionService, restDispatcher);
                probeInterval.setConnectionCounter(server::openConnections);
                return server;
            } finally {
                if (!started) {
                    if (https != null) {
                        https.drain();
                    }
                    if (quic != null) {
                        quic.drain();
                    }
                    loops.close();
                }
            }
        }

        private HttpsPort bindHttps(EventLoops loops, ListenerTls listenerTls, RequestStreams streams, AltSvc altSvc)
                throws BindFailedException {
            HttpsPort.Binder<HttpsListener> tcp = port ->
                    HttpsListener.start(loops, host, port, listenerTls.https(), limits, events, streams, altSvc);
            if (!http3.enabled()) {
                HttpsListener https = tcp.bind(httpsPort);
                LOG.info("HTTP/3 is switched off; HTTP/2 and HTTP/1.1 are served on {}:{}", host, https.port());
                return new HttpsPort(https, null);
            }
            return HttpsPort.bind(
                    httpsPort,
                    tcp,
                    port -> Http3Listener.start(loops, host, port, listenerTls::quic, limits, http3, events, streams));
        }

        private static <T> T required(@Nullable T value, String name) {
            if (value == null) {
                throw new IllegalStateException(
                        "the server's builder requires a call to " + name + "() before start()");
            }
            return value;
        }
    }
}
