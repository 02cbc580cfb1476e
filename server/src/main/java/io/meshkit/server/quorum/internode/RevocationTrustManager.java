package io.meshkit.server.quorum.internode;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The trust manager of the Raft port. It wraps another one, and additionally rejects removed members and revoked
 * certificates. Thread-safe.
 */
final class RevocationTrustManager extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager delegate;
    private final MemberRevocationCheck revocationCheck;
    private final OutgoingConnections outgoingConnections;

    /** @param outgoingConnections is notified of the connections that this node opens */
    RevocationTrustManager(
            X509ExtendedTrustManager delegate,
            MemberRevocationCheck revocationCheck,
            OutgoingConnections outgoingConnections) {
        this.delegate = delegate;
        this.revocationCheck = revocationCheck;
        this.outgoingConnections = outgoingConnections;
    }

    private void checkRevocation(X509Certificate[] chain) throws CertificateException {
        Optional<String> rejectionReason = revocationCheck.rejectionReason(chain[0]);
        if (rejectionReason.isPresent()) {
            throw new CertificateException(rejectionReason.get());
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
            throws CertificateException {
        delegate.checkClientTrusted(chain, authType, engine);
        checkRevocation(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
            throws CertificateException {
        delegate.checkServerTrusted(chain, authType, engine);
        if (engine == null) {
            checkRevocation(chain);
        } else {
            // Register the connection, so that it can be closed if the certificate is revoked later.
            outgoingConnections.registerAndCheck(engine, chain[0], () -> checkRevocation(chain));
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
            throws CertificateException {
        delegate.checkClientTrusted(chain, authType, socket);
        checkRevocation(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
            throws CertificateException {
        delegate.checkServerTrusted(chain, authType, socket);
        checkRevocation(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        delegate.checkClientTrusted(chain, authType);
        checkRevocation(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        delegate.checkServerTrusted(chain, authType);
        checkRevocation(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.getAcceptedIssuers();
    }
}
