package io.meshkit.server.internode;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Adds a check for removed nodes and revoked certificates to another trust manager, for the Raft port. Thread: any. */
final class StandingTrust extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager trust;
    private final MemberRevocationCheck standing;
    private final OutgoingConnections outgoing;

    /** @param outgoing is told about the connections that this node opens */
    StandingTrust(X509ExtendedTrustManager trust, MemberRevocationCheck standing, OutgoingConnections outgoing) {
        this.trust = trust;
        this.standing = standing;
        this.outgoing = outgoing;
    }

    private void checkStanding(X509Certificate[] chain) throws CertificateException {
        Optional<String> objection = standing.objection(chain[0]);
        if (objection.isPresent()) {
            throw new CertificateException(objection.get());
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
            throws CertificateException {
        trust.checkClientTrusted(chain, authType, engine);
        checkStanding(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
            throws CertificateException {
        trust.checkServerTrusted(chain, authType, engine);
        if (engine == null) {
            checkStanding(chain);
        } else {
            outgoing.admit(engine, chain[0], () -> checkStanding(chain));
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
            throws CertificateException {
        trust.checkClientTrusted(chain, authType, socket);
        checkStanding(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
            throws CertificateException {
        trust.checkServerTrusted(chain, authType, socket);
        checkStanding(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        trust.checkClientTrusted(chain, authType);
        checkStanding(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        trust.checkServerTrusted(chain, authType);
        checkStanding(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return trust.getAcceptedIssuers();
    }
}
