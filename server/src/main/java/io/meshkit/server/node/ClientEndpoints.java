package io.meshkit.server.node;

import io.meshkit.server.node.reload.ReloadableConfig;
import io.meshkit.server.observe.TransportMetrics;
import io.meshkit.server.runtime.calls.ActiveFault;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.runtime.config.AdmissionSettings;
import io.meshkit.server.runtime.config.AuthenticationSettings;
import io.meshkit.server.runtime.config.LimitsSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.security.access.Authenticator;
import io.meshkit.server.security.admission.ConnectionBurst;
import io.omnirelay.transport.Cors;
import io.omnirelay.transport.ServerTls;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.server.OmniRelayServer;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops the server on the client ports (HTTPS and gRPC). {@link AdmittedEndpoints} installs what it serves.
 *
 * <p>The strings passed to {@code liveNumber} and {@code liveConfig} are only labels for settings that can be reloaded
 * while the node runs.
 */
final class ClientEndpoints implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientEndpoints.class);

    /**
     * The transport accepts this much more than the configured request size, so that a slightly oversized request
     * reaches the registry's own size check, which gives a clearer error.
     */
    private static final int REQUEST_SIZE_MARGIN_BYTES = 64 * 1024;

    /** The room for the headers of a request besides its JWT. */
    private static final int OTHER_HEADERS_BYTES = 8 << 10;

    /**
     * Long, because handshakes are slow when many clients start at once. A timed-out client reconnects immediately, so
     * a short timeout would prolong the overload.
     */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(60);

    private static final int HANDSHAKES_PER_ADDRESS = 8 * Runtime.getRuntime().availableProcessors();

    private final OmniRelayServer server;
    private final LongSupplier shutdownTimeoutMs;

    ClientEndpoints(OmniRelayServer server, LongSupplier shutdownTimeoutMs) {
        this.server = server;
        this.shutdownTimeoutMs = shutdownTimeoutMs;
    }

    /**
     * Opens the client ports.
     *
     * @throws IOException if a port is in use or a PEM file cannot be read
     */
    static ClientEndpoints start(FeatureContext featureContext) throws IOException {
        NodeContext node = featureContext.node;
        ReloadableConfig liveConfig = node.liveConfig();
        ActiveFault activeFault = node.activeFault();
        // While many clients connect at once, their registrations wait briefly ("linger") to share Raft log entries.
        ConnectionBurst connectionBurst = new ConnectionBurst(
                node.liveNumber(AdmissionSettings.REGISTRATION_LINGER_MS),
                node.metrics(),
                System::nanoTime,
                featureContext.clientState.lessor()::recordHandshakeBacklog);
        ServerConfig config = liveConfig.get();
        ConnectionLimits connectionLimits = ConnectionLimits.of(config);
        // Warns if the process's open-file limit allows fewer connections than are configured.
        connectionLimits.warnIfBelow(config.get(LimitsSettings.CONNECTIONS_MAX));
        OmniRelayServer.Builder builder = OmniRelayServer.builder()
                .host(config.listen().host())
                .httpsPort(config.listen().httpsPort())
                .grpcPort(config.listen().grpcPort())
                .tls(config.clientTlsFiles().read())
                .clientCertificates(
                        config.clientTlsRules().https(),
                        config.clientTlsRules().http3(),
                        config.clientTlsRules().grpc())
                .cors(Cors.of(config.corsOrigins()))
                .limits(toTransportLimits(config, connectionLimits))
                .http3(config.http3())
                .events(new TransportMetrics(node.metrics(), connectionBurst))
                .executor(featureContext.clientState.priorities());
        OmniRelayServer server = AdmittedEndpoints.start(builder, featureContext, connectionBurst);
        // Simulates a firewall that drops HTTP/3 packets while a chaos fault asks for it.
        server.dropHttp3(() -> activeFault.refuses("http3"));
        liveConfig.subscribe("CORS origins", ServerConfig::corsOrigins, origins -> server.cors(Cors.of(origins)));
        liveConfig.subscribe(
                "timeout of requests over REST",
                currentConfig -> currentConfig.get(LimitsSettings.REQUEST_TIMEOUT_MS),
                ms -> {
                    Duration timeout = Duration.ofMillis(ms);
                    server.requestTimeouts(timeout, timeout);
                });
        return new ClientEndpoints(
                server,
                liveConfig.value("shutdown", currentConfig -> currentConfig.get(LimitsSettings.SHUTDOWN_TIMEOUT_MS))
                        ::get);
    }

    /**
     * Replaces the ports' certificates.
     *
     * @throws IllegalArgumentException if the new ones are invalid; the old ones then stay in use
     */
    void reloadTls(ServerTls tls) {
        server.reload(tls);
    }

    /** Starts the task that sets the gRPC health status to NOT_SERVING while this node cannot serve clients. */
    ServingStatusMonitor watchServing(
            NodeServices nodeServices, Authenticator authenticator, NodeClock clock, ServerConfig config) {
        long electionMs = config.raft().timeouts().electionMax().toMillis();
        return new ServingStatusMonitor(
                        server, nodeServices.replica(), nodeServices.readiness(), authenticator, clock, electionMs)
                .start();
    }

    private static TransportLimits toTransportLimits(ServerConfig config, ConnectionLimits connections) {
        return TransportLimits.builder()
                .headerBytesMax(config.get(AuthenticationSettings.TOKEN_BYTES_MAX) + OTHER_HEADERS_BYTES)
                .requestBodyBytesMax(config.get(LimitsSettings.REQUEST_BYTES_MAX) + REQUEST_SIZE_MARGIN_BYTES)
                .requestTimeoutDefault(Duration.ofMillis(config.get(LimitsSettings.REQUEST_TIMEOUT_MS)))
                .requestTimeoutMax(Duration.ofMillis(config.get(LimitsSettings.REQUEST_TIMEOUT_MS)))
                .connectionsMax(config.get(LimitsSettings.CONNECTIONS_MAX))
                .socketsMax(connections.clientSocketsMax())
                .spareConnections(connections.spare())
                .handshakesPerAddress(
                        config.get(LimitsSettings.HANDSHAKES_PER_ADDRESS) == 0
                                ? HANDSHAKES_PER_ADDRESS
                                : config.get(LimitsSettings.HANDSHAKES_PER_ADDRESS))
                .handshakeTimeout(HANDSHAKE_TIMEOUT)
                .streamsPerConnectionMax(config.get(LimitsSettings.STREAMS_PER_CONNECTION_MAX))
                .requestsInFlightMax(config.get(LimitsSettings.REQUESTS_IN_FLIGHT_MAX))
                .sessionCallsMax(config.get(LimitsSettings.SESSION_CALLS_MAX))
                .sessionFrameCallsMax(config.get(LimitsSettings.SESSION_FRAME_CALLS_MAX))
                .idleTimeout(Duration.ofMillis(config.get(LimitsSettings.IDLE_TIMEOUT_MS)))
                .build();
    }

    @Override
    public void close() throws InterruptedException {
        Duration shutdownTimeout = Duration.ofMillis(shutdownTimeoutMs.getAsLong());
        if (!server.shutdown(shutdownTimeout)) {
            LOG.warn(
                    "Cancelled the calls that were still running after the shutdown timeout of {} s;"
                            + " their clients must retry on another node. To wait longer, raise"
                            + " limits.shutdown-timeout-ms",
                    shutdownTimeout.toMillis() / 1_000.0);
        }
    }
}
