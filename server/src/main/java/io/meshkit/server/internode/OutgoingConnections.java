package io.meshkit.server.internode;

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
 * The connections that this node has opened to others, with the certificates presented on them. Answers on them count
 * as votes and acknowledgements, and do not pass {@link NodeGate}. So when a certificate is no longer valid, the TLS
 * connection itself is closed.
 *
 * <p>Only the TLS engine is closed, because the connections belong to the library. From then on it passes no data, and
 * the next write closes the connection. Thread: any number.
 */
final class OutgoingConnections {
    private static final Logger LOG = LoggerFactory.getLogger(OutgoingConnections.class);

    private final Map<SSLEngine, X509Certificate> open = new WeakHashMap<>();

    /** Checks a certificate. */
    interface Check {
        void run() throws CertificateException;
    }

    /**
     * Called in the handshake. The connection is registered before its certificate is checked, so that a change in the
     * meantime is noticed either here or by {@link #cut}.
     *
     * @throws CertificateException if the certificate is not valid; then there is no connection
     */
    void admit(SSLEngine engine, X509Certificate shown, Check check) throws CertificateException {
        put(engine, shown);
        try {
            check.run();
        } catch (CertificateException | RuntimeException e) {
            remove(engine);
            throw e;
        }
    }

    private synchronized void put(SSLEngine engine, X509Certificate shown) {
        open.put(engine, shown);
    }

    private synchronized void remove(SSLEngine engine) {
        open.remove(engine);
    }

    /** Ends the connections whose certificate is no longer valid, and returns those certificates. */
    synchronized Set<X509Certificate> cut(Predicate<X509Certificate> isOut) {
        Set<X509Certificate> out = new HashSet<>();
        open.entrySet().removeIf(connection -> {
            boolean ends = isOut.test(connection.getValue());
            if (ends) {
                end(connection.getKey());
                out.add(connection.getValue());
            }
            return ends;
        });
        return out;
    }

    private static void end(SSLEngine engine) {
        engine.closeOutbound();
        try {
            engine.closeInbound();
        } catch (SSLException e) {
            LOG.debug("closed a connection that the remote side had not closed: {}", e.getMessage());
        }
    }
}
