package io.meshkit.server.quorum.certificates;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.pki.Fingerprints;
import io.omnirelay.pki.Pem;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A PEM file of trusted CA certificates, such as {@code tls.client.ca}. The file is read on each use, so that changes
 * by a CA rotation take effect at once. Thread-safe.
 */
public final class TrustFile {
    private final Path file;
    private final String setting;

    /** @param setting the name of the setting that configures the file, for error messages */
    public TrustFile(Path file, String setting) {
        this.file = file;
        this.setting = setting;
    }

    /**
     * Returns the file's certificates (its trust anchors) as PEM, without any key that the file contains.
     *
     * @throws RegistryException PRECONDITION_FAILED if the file cannot be read
     */
    public String anchorPem() {
        return certificates().stream().map(Pem::encode).collect(Collectors.joining());
    }

    /** Returns the fingerprint of these CAs. Join tokens contain it, so that a joining process can verify the CAs. */
    String anchorSha256() {
        return Fingerprints.sha256(certificates());
    }

    boolean contains(X509Certificate authority) {
        return certificates().contains(authority);
    }

    /** Returns true if the file contains the certificate, or a CA that signed it. */
    boolean trusts(X509Certificate certificate) {
        return indexOfSelfOrIssuer(certificate) >= 0;
    }

    /**
     * Returns the index of the certificate in the file or, failing that, of the CA that signed it; −1 if there is
     * neither. New CAs are appended, so a higher position means a newer CA.
     */
    int indexOfSelfOrIssuer(X509Certificate certificate) {
        List<X509Certificate> cas = certificates();
        int position = cas.indexOf(certificate);
        for (int i = 0; i < cas.size() && position < 0; i++) {
            if (hasSigned(cas.get(i), certificate)) {
                position = i;
            }
        }
        return position;
    }

    static boolean hasSigned(X509Certificate authority, X509Certificate certificate) {
        if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            SignatureChecks.verify(authority, certificate);
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    List<X509Certificate> certificates() {
        try {
            return Pem.certificates(TextFiles.read(file));
        } catch (IOException | CertificateException e) {
            throw RegistryException.of(
                    ErrorCode.PRECONDITION_FAILED,
                    "this node cannot read the CA certificates of " + setting,
                    "Check that the file exists on the node, is readable, and contains PEM certificates.",
                    e);
        }
    }
}
