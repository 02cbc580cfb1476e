package io.meshkit.server.quorum.internode;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the TLS connections that this node has opened to other members, so that they can be closed when the remote
 * certificate is revoked. Responses on them count as Raft votes and acknowledgements, and are not checked by
 * {@link NodeGate}.
 *
 * <p>Only the TLS engine is closed, because the connections belong to gRPC or Ratis. From then on it passes no data,
 * and the next write closes the connection. Thread-safe.
 */
final class OutgoingConnections {
    private static final Logger LOG = LoggerFactory.getLogger(OutgoingConnections.class);

    private final Map<SSLEngine, X509Certificate> certificatesByEngine = new WeakHashMap<>();

    /** Checks a certificate. */
    interface Check {
        void run() throws CertificateException;
    }

    /**
     * Registers the connection during its handshake, and then checks its certificate. In this order, a concurrent
     * revocation is noticed either here or by {@link #closeMatching}.
     *
     * @throws CertificateException if the certificate is invalid
     */
    void registerAndCheck(SSLEngine engine, X509Certificate certificate, Check check) throws CertificateException {
        put(engine, certificate);
        try {
            check.run();
        } catch (CertificateException | RuntimeException e) {
            remove(engine);
            throw e;
        }
    }

    private synchronized void put(SSLEngine engine, X509Certificate certificate) {
        certificatesByEngine.put(engine, certificate);
    }

    private synchronized void remove(SSLEngine engine) {
        certificatesByEngine.remove(engine);
    }

    /** Closes the connections whose certificate matches the predicate, and returns those certificates. */
    synchronized Set<X509Certificate> closeMatching(Predicate<X509Certificate> isRejected) {
        Set<X509Certificate> closedCertificates = new HashSet<>();
        certificatesByEngine.entrySet().removeIf(connection -> {
            boolean shouldClose = isRejected.test(connection.getValue());
            if (shouldClose) {
                closeEngine(connection.getKey());
                closedCertificates.add(connection.getValue());
            }
            return shouldClose;
        });
        return closedCertificates;
    }

    private static void closeEngine(SSLEngine engine) {
        engine.closeOutbound();
        try {
            engine.closeInbound();
        } catch (SSLException e) {
            LOG.debug("Closed a connection that the remote side had not closed: {}", e.getMessage());
        }
    }
}
