package io.meshkit.server.quorum.certificates;

import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.QuorumAuthority;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a founding member of the cluster that has lost its disk start from an old copy of its files, such as a
 * Kubernetes secret. If the certificates in that copy have expired, or their CA was retired, the member cannot connect
 * to request new ones. If the copy has the key of the member CA (which signs the certificates of Raft members), the
 * member signs itself a short-lived "provisional" certificate for the same names, and renews it as soon as it has
 * rejoined.
 *
 * <p>The new certificate keeps the old one's notBefore time. A revocation or recovery that rejects all certificates
 * issued before some time therefore rejects both, and a local clock that runs ahead cannot produce a certificate that
 * is not yet valid.
 */
public final class ProvisionalCertificate {
    /** The lifetime of the certificate that replaces a provisional one, the same as that of initial certificates. */
    static final Duration RENEWED_LIFETIME = Duration.ofDays(825);

    private static final Logger LOG = LoggerFactory.getLogger(ProvisionalCertificate.class);
    private static final String NAME = "MeshKit provisional member certificate";
    private static final Duration LIFETIME = Duration.ofDays(30);
    private static final int SERIAL_BITS = 127;

    private ProvisionalCertificate() {}

    static boolean isProvisional(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName().equals("CN=" + NAME);
    }

    /** Replaces unusable certificates at start-up, before they are loaded. A failure is only logged. */
    public static void issueIfNeeded(ServerConfig config, Instant now) {
        try {
            issue(config, now);
        } catch (RegistryException | IOException | GeneralSecurityException e) {
            LOG.warn(
                    "Failed to replace this member's unusable certificates, so it may be unable to"
                            + " rejoin: {}. Fix the cause and restart the node",
                    FileErrors.describe(e));
        }
    }

    private static void issue(ServerConfig config, Instant now) throws IOException, GeneralSecurityException {
        X509Certificate raftCertificate = MemberCredentials.ofRaftPort(config).readCertificate();
        boolean hasData = Files.exists(config.dataDirectory().resolve("identity"));
        // Replaces only a certificate from the cluster's creation on a node that has lost its data, or an earlier
        // provisional one.
        if (!FirstCertificates.isInitialCertificate(raftCertificate) || (hasData && !isProvisional(raftCertificate))) {
            return;
        }
        X509Certificate clientPortCertificate =
                MemberCredentials.ofClientPort(config).readCertificate();
        // The client port's certificate is replaced only if the cluster issued it, and not if the operator supplied it.
        boolean isClientPortManaged =
                QuorumAuthority.CLIENTS.hasIssued(clientPortCertificate) || isProvisional(clientPortCertificate);
        TrustFile serverTrust = new TrustFile(config.bootstrap().serverTrust(), "bootstrap.server-trust");
        if (isUsable(raftCertificate, CaKind.MEMBER.trustFile(config), now)
                && (!isClientPortManaged || isUsable(clientPortCertificate, serverTrust, now))) {
            return;
        }
        Issuer.SigningKey issuer = Issuer.of(config, CaKind.MEMBER).signingKey();
        List<String> hosts = new ArrayList<>(FirstCertificates.hosts(raftCertificate));
        if (isClientPortManaged) {
            hosts.addAll(FirstCertificates.hosts(clientPortCertificate));
        }
        KeyPair keys = CertificateAuthority.newKeys();
        // The serial number is random, with its top bit set for a fixed length. certify() backdates the start time by
        // BEGINS_BEFORE, so adding that amount keeps the old notBefore.
        X509Certificate provisionalCertificate = issuer.authority()
                .certify(
                        keys.getPublic(),
                        CertificateRequest.forNode(
                                NAME,
                                hosts,
                                PeerIdentity.of(raftCertificate).spiffeId().orElse(null),
                                LIFETIME),
                        new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS - 1),
                        raftCertificate.getNotBefore().toInstant().plus(CertificateRequest.BEGINS_BEFORE),
                        now.plus(LIFETIME));
        String key = Pem.encode(keys.getPrivate());
        MemberCredentials.ofRaftPort(config).replace(raftCertificate, key, Pem.encode(provisionalCertificate));
        if (isClientPortManaged
                && !config.clientTls().certificate().equals(config.raftTls().certificate())) {
            MemberCredentials.ofClientPort(config)
                    .replace(clientPortCertificate, key, Pem.encode(provisionalCertificate));
        }
        LOG.warn("This member's certificates have expired or are no longer trusted; using a provisional"
                + " certificate until the member has rejoined the quorum, when it renews them automatically");
    }

    private static boolean isUsable(X509Certificate certificate, TrustFile trust, Instant now) {
        return now.isBefore(certificate.getNotAfter().toInstant()) && trust.trusts(certificate);
    }
}
