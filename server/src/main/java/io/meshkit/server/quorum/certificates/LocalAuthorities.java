package io.meshkit.server.quorum.certificates;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.Times;
import io.meshkit.internal.v1.IssuingKey;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.Authority;
import io.meshkit.v1.MemberAuthorities;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.AuthorityFile;
import io.omnirelay.pki.Pem;
import io.omnirelay.transport.tls.TlsWatcher;
import io.omnirelay.transport.tls.WatchedTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the local files that hold this node's trusted certificate authorities (CAs) and CA signing keys. It describes
 * them in a report for other members, and applies the steps of a CA rotation: trusting a new generation of a CA,
 * storing its key, and retiring old generations.
 *
 * <p>Nodes hold signing keys only for the WORKLOAD and MEMBER kinds of CA ({@code isOnNodes}), which issue certificates
 * to applications and to quorum members. Thread-safe; changes are serialized.
 */
record LocalAuthorities(ServerConfig config, MemberAuthority memberAuthority, TlsWatcher tls) {
    private static final Logger LOG = LoggerFactory.getLogger(LocalAuthorities.class);

    /**
     * Parses a CA certificate.
     *
     * @throws RegistryException INVALID_REQUEST if the PEM text is invalid
     */
    static X509Certificate parse(String pem) {
        try {
            return Pem.certificate(pem);
        } catch (CertificateException e) {
            throw RegistryException.invalidField(
                    "certificate",
                    "the CA certificate is not a valid X.509 certificate",
                    "Send the certificate in PEM format.");
        }
    }

    /** Returns the key with which this node signs certificates of that kind, if it has one. */
    Optional<Issuer.SigningKey> signingKey(CaKind kind) {
        try {
            return switch (kind) {
                case WORKLOAD -> Optional.of(Issuer.of(config, kind).signingKey());
                case MEMBER -> Optional.of(memberAuthority.signingKey());
                case CLIENT, RAFT -> Optional.empty();
            };
        } catch (RegistryException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns true if this node fetches keys of that kind from other members. It does not if the operator has withheld
     * the key, by deleting its configured file.
     */
    boolean fetchesKeys(CaKind kind) {
        return config.bootstrap().sharesKeys() && !Issuer.of(config, kind).isWithheld();
    }

    /** Returns true if this node stores a rotation's new key: it either fetches keys or already signs with one. */
    private boolean acceptsKeys(CaKind kind) {
        return kind.authority.isOnNodes()
                && (fetchesKeys(kind) || signingKey(kind).isPresent());
    }

    /**
     * Describes this node's CAs.
     *
     * @param reloadFirst whether to reload changed TLS files first, so that the report applies to new connections
     */
    MemberAuthorities report(boolean reloadFirst) {
        MemberAuthorities.Builder report = MemberAuthorities.newBuilder().setNode(config.node());
        try {
            List<X509Certificate> nodeCertificates = List.of(
                    MemberCredentials.ofRaftPort(config).readCertificate(),
                    MemberCredentials.ofClientPort(config).readCertificate());
            for (CaKind kind : CaKind.values()) {
                report.addAllAuthorities(describe(kind, nodeCertificates));
                if (acceptsKeys(kind)) {
                    report.addAcceptsKeys(kind.proto);
                }
            }
        } catch (IOException | CertificateException e) {
            report.addProblems("a TLS file cannot be read: " + FileErrors.describe(e));
        }
        for (WatchedTls.Status status : reloadFirst ? tls.reload() : tls.status()) {
            if (status.problem() != null) {
                report.addProblems("the TLS files for " + status.name() + " are not usable: " + status.problem());
            }
        }
        return report.build();
    }

    private List<Authority> describe(CaKind kind, List<X509Certificate> nodeCertificates) throws IOException {
        // The last of the kind's files is this node's own trust file.
        Set<X509Certificate> cas =
                new LinkedHashSet<>(kind.files(config).getLast().authorities());
        Optional<X509Certificate> issuingCa =
                signingKey(kind).map(signingKey -> signingKey.authority().root().certificate());
        issuingCa.ifPresent(cas::add);
        return cas.stream()
                .map(ca -> Authority.newBuilder()
                        .setKind(kind.proto)
                        .setCertificate(Pem.encode(ca))
                        .setSubject(ca.getSubjectX500Principal().getName())
                        .setGeneration(kind.generation(config, ca))
                        .setExpiresAt(Times.timestamp(ca.getNotAfter().getTime()))
                        .setIssues(issuingCa.equals(Optional.of(ca)))
                        .setInUse(
                                nodeCertificates.stream().anyMatch(certificate -> TrustFile.hasSigned(ca, certificate)))
                        .build())
                .toList();
    }

    /** Adds the CA to every file that must contain it. */
    synchronized void trust(CaKind kind, X509Certificate authority) throws IOException {
        requireSeparateFiles(kind);
        boolean changed = false;
        for (AuthorityFile file : kind.files(config)) {
            changed |= file.add(authority);
        }
        if (changed) {
            LOG.info("Now trusting {}", authority.getSubjectX500Principal().getName());
            // Reload now. A reload that keeps none of the loaded CAs is rejected, which would happen if the old CA were
            // retired before the new one had been loaded.
            var unused = tls.reload();
        }
    }

    /**
     * Rejects a client trust file that is also the members' or servers' trust file. A workload certificate could
     * otherwise pass as a member's, or the reverse.
     */
    private void requireSeparateFiles(CaKind kind) throws IOException {
        Path clientTrustPath = config.clientTls().ca();
        if (kind.authority.isOnNodes()
                && (Files.isSameFile(clientTrustPath, config.raftTls().ca())
                        || Files.isSameFile(clientTrustPath, config.bootstrap().serverTrust()))) {
            String setting =
                    Files.isSameFile(clientTrustPath, config.raftTls().ca()) ? "tls.raft.ca" : "bootstrap.server-trust";
            throw new IOException("tls.client.ca is also the file of " + setting + "; the " + kind.displayName
                    + " needs separate files");
        }
    }

    /** Stops trusting the CAs before that generation, and deletes the keys that were received for them. */
    synchronized void retireBefore(CaKind kind, int generation) throws IOException {
        boolean changed = false;
        for (AuthorityFile file : kind.files(config)) {
            changed |= file.retireBefore(generation);
        }
        if (changed) {
            LOG.info("No longer trusting a {} before generation {}", kind.displayName, generation);
            var unused = tls.reload();
        }
        if (kind.authority.isOnNodes()) {
            new ReceivedKeys(config, kind).deleteRetired();
        }
    }

    /**
     * Returns the signing key for another member.
     *
     * @throws RegistryException PRECONDITION_FAILED if this node does not have or does not share it
     */
    IssuingKey exportSigningKey(CaKind kind) {
        return signingKey(kind)
                .filter(signingKey -> config.bootstrap().sharesKeys())
                .map(signingKey -> IssuingKey.newBuilder()
                        .setKind(kind.proto)
                        .setCertificate(signingKey.pem())
                        .setPrivateKey(signingKey.authority().root().privateKeyPem())
                        .build())
                .orElseThrow(() -> config.bootstrap().sharesKeys()
                        ? RegistryException.precondition(
                                config.node() + " has no usable key of the " + kind.displayName
                                        + " to share with other members",
                                BootstrapErrors.CA_STATUS_HINT)
                        : RegistryException.precondition(
                                config.node() + " does not share the key of the " + kind.displayName
                                        + ": key sharing is off on that node",
                                "Set bootstrap.share-issuing-keys to true there."));
    }

    /**
     * Stores a received signing key.
     *
     * @throws RegistryException PRECONDITION_FAILED if this node does not accept the key, or cannot store it
     */
    synchronized void store(IssuingKey key) {
        CaKind kind = CaKind.of(key.getKind());
        if (!acceptsKeys(kind)) {
            throw config.bootstrap().sharesKeys()
                    ? keyWithheld(config.node(), kind)
                    : RegistryException.precondition(
                            config.node() + " cannot store the key of the " + kind.displayName
                                    + ": key sharing is off on that node",
                            "Set bootstrap.share-issuing-keys to true there. " + BootstrapErrors.CA_STATUS_HINT);
        }
        if (!kind.trustFile(config).trusts(parse(key.getCertificate()))) {
            throw RegistryException.precondition(
                    config.node() + " cannot store the key of the " + kind.displayName + ": it does not trust that CA",
                    "Retry when the CA rotation has added the new CA on every member. "
                            + BootstrapErrors.CA_STATUS_HINT);
        }
        try {
            new ReceivedKeys(config, kind).store(key.getCertificate(), key.getPrivateKey());
        } catch (IOException | GeneralSecurityException e) {
            throw RegistryException.of(
                    ErrorCode.PRECONDITION_FAILED,
                    config.node() + " cannot store the key of the " + kind.displayName + ": " + FileErrors.describe(e),
                    "Give the node write access to the directory of tls.raft.key, or set bootstrap.share-issuing-keys"
                            + " to false.",
                    e);
        }
    }

    /** Returns 1 if this node can issue such certificates, 0 if it cannot, and NaN if the quorum has no such CA. */
    double issuingGauge(CaKind kind) {
        try {
            return signingKey(kind).isPresent()
                    ? 1
                    : kind.files(config).getLast().authorities().isEmpty() ? Double.NaN : 0;
        } catch (IOException e) {
            return 0;
        }
    }

    private static RegistryException keyWithheld(String node, CaKind kind) {
        return RegistryException.precondition(
                node + " cannot store the key of the " + kind.displayName
                        + ": its configured key file was deleted, so it accepts no copy of the key",
                "Restore the file or remove its setting if the node should hold the key. "
                        + BootstrapErrors.CA_STATUS_HINT);
    }
}
