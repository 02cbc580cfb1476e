package io.omnirelay.cli.quorum.files;

import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.WhoAmIRequest;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.CredentialFiles;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.pki.QuorumAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Reads and renews the administrator's client certificate, for {@code quorum ca renew-admin} and CA rotation. The new
 * certificate is signed locally with the client CA's key.
 *
 * @param layout the paths in the quorum's directory, which holds the CA's key
 * @param context the administrator's connection settings, which name the certificate and key files
 */
public record AdminCertificate(Layout layout, ClientContext context) {

    /** Returns the context's certificate, or empty if it has none from the quorum's client CA. */
    public Optional<X509Certificate> current() throws IOException {
        Path file = context.certificate();
        return file == null
                ? Optional.empty()
                : Optional.of(RecoveredFiles.certificate(file)).filter(QuorumAuthority.CLIENTS::hasIssued);
    }

    /** Replaces the key and the certificate, but only after the quorum has accepted the new ones. */
    public X509Certificate renew() throws IOException {
        Optional<X509Certificate> currentCertificate = current();
        if (currentCertificate.isEmpty()) {
            throw RegistryException.precondition(
                    "cannot renew the administrator's certificate: this context has no certificate issued by the"
                            + " quorum's client CA",
                    "Set --data to the directory that quorum init or quorum up created.");
        }
        if (!Files.exists(layout.tls("ca.key"))) {
            throw RegistryException.precondition(
                    "cannot renew the administrator's certificate: the CA key " + layout.tls("ca.key")
                            + " does not exist",
                    "Set --data to the directory that quorum init or quorum up created. If the key is lost, run:"
                            + " omnirelay quorum ca rotate client");
        }
        Path certificate = Objects.requireNonNull(context.certificate());
        Path key = Objects.requireNonNull(context.key());
        Path directory = Layout.directoryOf(certificate);
        if (!directory.equals(Layout.directoryOf(key)) || certificate.equals(key)) {
            throw new IOException(certificate + " and its key must be two files in one directory");
        }
        String spiffeId = PeerIdentity.of(currentCertificate.get())
                .spiffeId()
                .orElseThrow(() -> new IOException(certificate + " has no SPIFFE id"));
        Credential newCredential = Issuers.loadAuthority(layout.tls(), "ca")
                .issue(CertificateRequest.forClient("admin", spiffeId, QuorumFiles.VALIDITY));
        verifyAccepted(newCredential, directory.resolve(".admin-trial"));
        // Replace the key and the certificate as a pair; the serial numbers name the old and the new version.
        new CredentialFiles(
                        directory,
                        String.valueOf(key.getFileName()),
                        String.valueOf(certificate.getFileName()),
                        "admin-")
                .replace(
                        currentCertificate.get().getSerialNumber().toString(16),
                        newCredential.certificate().getSerialNumber().toString(16),
                        newCredential.privateKeyPem(),
                        newCredential.certificatePem());
        return newCredential.certificate();
    }

    private void verifyAccepted(Credential newCredential, Path trialDirectory) throws IOException {
        try {
            QuorumFiles.write(trialDirectory.resolve("admin.pem"), newCredential.certificatePem());
            QuorumFiles.write(trialDirectory.resolve("admin.key"), newCredential.privateKeyPem());
            ClientContext trialContext = new ClientContext(
                    context.name(),
                    context.clusterId(),
                    context.endpoints(),
                    context.ca(),
                    trialDirectory.resolve("admin.pem"),
                    trialDirectory.resolve("admin.key"),
                    null,
                    context.transport());
            try (MeshKitClient client =
                    // Call this quorum itself, even if another region is the primary.
                    trialContext.toBuilder().followPrimary(false).build()) {
                var unused = client.call(
                        QuorumServiceGrpc.getWhoAmIMethod(),
                        WhoAmIRequest.getDefaultInstance(),
                        new CallSettings(Duration.ofSeconds(10), null, false));
            }
        } finally {
            QuorumFiles.delete(trialDirectory);
        }
    }
}
