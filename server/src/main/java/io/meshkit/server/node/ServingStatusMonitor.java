package io.meshkit.server.node;

import com.google.common.collect.MapMaker;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.status.Readiness;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.security.access.Authenticator;
import io.omnirelay.transport.internal.HealthProtocol;
import io.omnirelay.transport.server.OmniRelayServer;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A periodic task that steers clients away from a node that cannot serve them. It sets the gRPC health status to
 * NOT_SERVING while the node is starting, stopping, partitioned from the quorum or blocked by its disk. It also sends
 * GOAWAY on all connections when the node becomes partitioned, and on those whose client certificate has expired or
 * was revoked, so that the client reconnects with its current one.
 */
final class ServingStatusMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServingStatusMonitor.class);
    private static final long INTERVAL_MS = 100;
    private static final int CHECKS_PER_CERTIFICATE_CHECK = 50;

    private final OmniRelayServer server;
    private final Replica replica;
    private final Readiness readiness;
    private final Authenticator authenticator;
    private final NodeClock clock;
    private final long partitionedAfterMs;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("serving").daemon().factory());

    /**
     * Whether the certificate of each open connection is revoked. The I/O threads add the certificates, and the timer
     * looks them up, because that may read the disk.
     */
    private final Map<X509Certificate, Boolean> revoked =
            new MapMaker().weakKeys().makeMap();

    private long checkCount;
    private long leaderlessMs;
    private boolean partitioned;

    /**
     * Creates the task.
     *
     * @param partitionedAfterMs the time without a leader after which the node counts as partitioned; longer than an
     *     election
     */
    ServingStatusMonitor(
            OmniRelayServer server,
            Replica replica,
            Readiness readiness,
            Authenticator authenticator,
            NodeClock clock,
            long partitionedAfterMs) {
        this.server = server;
        this.replica = replica;
        this.readiness = readiness;
        this.authenticator = authenticator;
        this.clock = clock;
        this.partitionedAfterMs = partitionedAfterMs;
    }

    ServingStatusMonitor start() {
        server.health().setStatus(HealthProtocol.SERVICE, ServingStatus.NOT_SERVING);
        var unused = timer.scheduleWithFixedDelay(this::checkSafely, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
        return this;
    }

    private void checkSafely() {
        try {
            check();
        } catch (RuntimeException e) {
            if (!timer.isShutdown()) {
                LOG.warn(
                        "Failed to update this node's gRPC health status; will retry. Health checks may"
                                + " report an outdated status meanwhile. If this repeats, report it as a bug",
                        e);
            }
        }
    }

    private void check() {
        boolean accepting = readiness.acceptsCalls();
        leaderlessMs = accepting && replica.leader().isEmpty() ? leaderlessMs + INTERVAL_MS : 0;
        boolean wasPartitioned = partitioned;
        partitioned = leaderlessMs > partitionedAfterMs;
        boolean serving = accepting && !partitioned && readiness.isUsable();
        server.health().setStatus(HealthProtocol.SERVICE, serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
        if (partitioned && !wasPartitioned) {
            LOG.warn(
                    "No leader has been known for {} s; draining client connections so that clients move"
                            + " to another node. Check that a majority of the members are running, and that this"
                            + " node can reach them",
                    partitionedAfterMs / 1_000.0);
            // Send GOAWAY on every connection.
            server.drainConnections(session -> true);
        }
        if (++checkCount % CHECKS_PER_CERTIFICATE_CHECK == 0) {
            Instant now = clock.instant();
            revoked.replaceAll((certificate, unused) -> authenticator.isRevoked(certificate));
            server.drainConnections(session -> isExpiredOrRevoked(session, now));
        }
    }

    private boolean isExpiredOrRevoked(SSLSession session, Instant now) {
        try {
            return session.getPeerCertificates()[0] instanceof X509Certificate certificate
                    && (certificate.getNotAfter().toInstant().isBefore(now)
                            || revoked.computeIfAbsent(certificate, unused -> false));
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        timer.close();
    }
}
