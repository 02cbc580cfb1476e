package io.meshkit.server.quorum.certificates;

import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;

import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.config.ServerConfig;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.pki.QuorumAuthority;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the TLS certificate of the client port in step with this member's renewed certificate. A founding member of a
 * quorum starts with separate certificates for its client and Raft ports. Once the registry has issued a new
 * certificate for the Raft port, this class installs it on the client port too, provided that clients will accept it.
 * Certificates from other issuers, such as a public CA, are never replaced. Not thread-safe.
 */
final class ClientPortCertificate {
    private static final Logger LOG = LoggerFactory.getLogger(ClientPortCertificate.class);

    private final ServerConfig config;
    private final Replica replica;
    private final TrustFile serverTrust;

    ClientPortCertificate(ServerConfig config, Replica replica) {
        this.config = config;
        this.replica = replica;
        this.serverTrust = new TrustFile(config.bootstrap().serverTrust(), "bootstrap.server-trust");
    }

    /**
     * Installs the member's certificate on the client port, if possible.
     *
     * @param memberCertificate the certificate in this member's Raft TLS files
     */
    void install(X509Certificate memberCertificate) throws IOException, GeneralSecurityException {
        X509Certificate currentCertificate = replaceableCertificate().orElse(memberCertificate);
        if (currentCertificate.equals(memberCertificate) || !canReplace(memberCertificate, currentCertificate)) {
            return;
        }
        String serial = memberCertificate.getSerialNumber().toString(16);
        MemberCredentials.ofClientPort(config)
                .replace(
                        currentCertificate,
                        TextFiles.read(config.raftTls().key()),
                        TextFiles.read(config.raftTls().certificate()));
        Instant expiry = memberCertificate.getNotAfter().toInstant();
        LOG.info("Serving this member's certificate {} to clients, valid until {}", serial, expiry);
    }

    /** Returns the client port's separate certificate, if it has one that this class may replace. */
    Optional<X509Certificate> replaceableCertificate() throws IOException, GeneralSecurityException {
        MemberCredentials files = MemberCredentials.ofClientPort(config);
        return files.certificate().equals(config.raftTls().certificate()) || !files.isReplaceable()
                ? Optional.empty()
                : Optional.of(files.readCertificate()).filter(this::isManaged);
    }

    /**
     * Returns true if the certificate names this node, and was created by the omnirelay CLI, issued by the registry, or
     * signed provisionally by this member.
     */
    private boolean isManaged(X509Certificate currentCertificate) {
        boolean namesThisNode = PeerIdentity.of(currentCertificate)
                .spiffeId()
                .filter(config.spiffeId(config.node())::equals)
                .isPresent();
        if (!namesThisNode
                || QuorumAuthority.CLIENTS.hasIssued(currentCertificate)
                || QuorumAuthority.MEMBERS.hasIssued(currentCertificate)
                || ProvisionalCertificate.isProvisional(currentCertificate)) {
            return namesThisNode;
        }
        String serial = currentCertificate.getSerialNumber().toString(16);
        return replica.read(view -> CERTIFICATE.exists(view, CERTIFICATE.ref(serial)));
    }

    /** Returns true if clients that accept the current certificate will also accept the issued one. */
    private boolean canReplace(X509Certificate memberCertificate, X509Certificate currentCertificate) {
        return PeerIdentity.of(memberCertificate)
                        .hosts()
                        .containsAll(PeerIdentity.of(currentCertificate).hosts())
                && serverTrust.trusts(memberCertificate);
    }
}
