package io.meshkit.server.quorum.internode;

import io.meshkit.server.quorum.internode.MemberRevocationCheck.CertificateStatus;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.transport.tls.TrustedCas;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The trust manager for member-to-member connections on the node port (the port for internal RPCs other than Raft's).
 * It accepts a certificate if a member CA signed it, it is not revoked, and its SPIFFE id names an expected node. The
 * SPIFFE id replaces host name verification, because it identifies the member at any address. Thread-safe.
 */
final class MemberTrust extends X509ExtendedTrustManager {
    private final X509TrustManager caTrustManager;
    private final Predicate<String> isExpectedId;
    private final MemberRevocationCheck revocationCheck;
    private final OutgoingConnections outgoingConnections;

    private MemberTrust(
            X509TrustManager caTrustManager,
            Predicate<String> isExpectedId,
            MemberRevocationCheck revocationCheck,
            OutgoingConnections outgoingConnections) {
        this.caTrustManager = caTrustManager;
        this.isExpectedId = isExpectedId;
        this.revocationCheck = revocationCheck;
        this.outgoingConnections = outgoingConnections;
    }

    /**
     * Creates a trust manager for the given member CAs.
     *
     * @param isExpectedId selects the acceptable SPIFFE ids
     * @param outgoingConnections tracks the connections that this node opens, so that a revocation can close them
     */
    static MemberTrust create(
            X509Certificate[] authorities,
            Predicate<String> isExpectedId,
            MemberRevocationCheck revocationCheck,
            OutgoingConnections outgoingConnections)
            throws GeneralSecurityException {
        return new MemberTrust(TrustedCas.of(List.of(authorities)), isExpectedId, revocationCheck, outgoingConnections);
    }

    private void checkMember(X509Certificate[] chain) throws CertificateException {
        String id = PeerIdentity.of(chain[0]).spiffeId().orElse("no SPIFFE id");
        if (!isExpectedId.test(id)) {
            throw new CertificateException(
                    "the certificate does not identify the expected member of this quorum: it contains " + id);
        }
        // Reject only revoked certificates here. One from before a disaster recovery passes the handshake, so that its
        // RPCs can then be rejected (by NodeGate) with an error that explains why.
        if (revocationCheck.statusOf(chain[0]) == CertificateStatus.REVOKED) {
            throw new CertificateException("the certificate of " + id + " was revoked");
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        caTrustManager.checkClientTrusted(chain, authType);
        checkMember(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        caTrustManager.checkServerTrusted(chain, authType);
        checkMember(chain);
        // Outgoing connections are stricter: this node does not call a member from before a disaster recovery.
        if (!revocationCheck.statusOf(chain[0]).mayBeCalled()) {
            throw new CertificateException(
                    revocationCheck.rejectionReason(chain[0]).orElse("the certificate is refused"));
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
            throws CertificateException {
        if (engine == null) {
            checkServerTrusted(chain, authType);
        } else {
            outgoingConnections.registerAndCheck(engine, chain[0], () -> checkServerTrusted(chain, authType));
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return caTrustManager.getAcceptedIssuers();
    }
}
