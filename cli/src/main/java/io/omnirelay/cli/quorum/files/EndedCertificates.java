package io.omnirelay.cli.quorum.files;

import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.CredentialFiles;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.QuorumAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;

/**
 * Certificates that ended while the quorum was off, so that no node could renew its own. They are made anew with the
 * keys of the authorities, if these are kept here.
 */
public record EndedCertificates(Layout layout) {

    /** For a node that does not run. Leaves certificates alone that others have issued. */
    public void replace(String node) throws IOException {
        if (Files.exists(layout.tls("ca.key")) && Files.exists(layout.tls("raft-ca.key"))) {
            replace(node, "raft", "raft-ca", "");
            replace(node, "server", "ca", "client-");
        }
    }

    private void replace(String node, String name, String authority, String pair) throws IOException {
        Path tls = layout.node(node).resolve("tls");
        Path file = tls.resolve(name + ".pem");
        if (!Files.exists(file)) {
            return;
        }
        X509Certificate ended;
        try {
            ended = Pem.certificate(Files.readString(file));
        } catch (CertificateException e) {
            // The node itself says what is wrong with it.
            return;
        }
        boolean ours = QuorumAuthority.FIRST_MEMBERS.hasIssued(ended)
                || QuorumAuthority.CLIENTS.hasIssued(ended)
                || QuorumAuthority.MEMBERS.hasIssued(ended);
        if (!ours || Instant.now().isBefore(ended.getNotAfter().toInstant())) {
            return;
        }
        CertificateAuthority issuer = new LostFiles(layout).authority(authority);
        PeerIdentity identity = PeerIdentity.of(ended);
        Credential next = issuer.issue(CertificateRequest.forNode(
                node, identity.hosts(), identity.spiffeId().orElse(null), QuorumFiles.VALIDITY));
        new CredentialFiles(tls, name + ".key", name + ".pem", pair)
                .replace(
                        ended.getSerialNumber().toString(16),
                        next.certificate().getSerialNumber().toString(16),
                        next.privateKeyPem(),
                        next.certificatePem());
    }
}
