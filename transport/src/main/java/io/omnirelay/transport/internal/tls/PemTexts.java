package io.omnirelay.transport.internal.tls;

import io.omnirelay.pki.Pem;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.internal.KeyTypes;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and validates the PEM files of a TLS configuration. If a certificate or key cannot be used, the error names the
 * file and suggests a remedy.
 */
public final class PemTexts {
    private PemTexts() {}

    /**
     * Reads a certificate, key and CA file, and checks that they work with every transport.
     *
     * @throws IOException if a file cannot be read
     * @throws IllegalArgumentException with the file name and a remedy, if a file's content is invalid
     */
    public static TlsMaterial readValidated(@Nullable Path certificate, @Nullable Path key, @Nullable Path ca)
            throws IOException {
        return read(certificate, key, ca, KeyTypes::unsupportedReason);
    }

    /** Like {@link #readValidated}, but also accepts a key type that only some clients support. */
    public static TlsMaterial readForServer(Path certificate, Path key, @Nullable Path ca) throws IOException {
        return read(
                certificate,
                key,
                ca,
                privateKey ->
                        KeyTypes.unsupportedReason(privateKey).filter(_ -> !KeyTypes.isUsableByServer(privateKey)));
    }

    private static TlsMaterial read(
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable Path ca,
            Function<PrivateKey, Optional<String>> keyCheck)
            throws IOException {
        TlsMaterial material = TlsMaterial.fromFiles(certificate, key, ca);
        requireCertificates(certificate, material.certificateChainPem());
        requireCertificates(ca, material.trustedCaPem());
        if (material.privateKeyPem() != null) {
            try {
                Optional<String> problem =
                        keyCheck.apply(Pem.anyPrivateKey(material.privateKeyPem(), String.valueOf(key)));
                if (problem.isPresent()) {
                    throw new IllegalArgumentException(key + ": " + problem.get());
                }
            } catch (GeneralSecurityException e) {
                throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
            }
        }
        return material;
    }

    private static void requireCertificates(@Nullable Path file, @Nullable String pem) {
        if (pem == null) {
            return;
        }
        if (pem.isBlank()) {
            throw new IllegalArgumentException(file + ": there is no certificate, because the file is empty");
        }
        try {
            Pem.certificates(pem);
        } catch (CertificateException e) {
            String remedy = pem.contains("-----BEGIN ")
                    ? ""
                    : ". Convert DER with: openssl x509 -inform DER -in " + file + " -out converted.pem";
            throw new IllegalArgumentException(file + ": " + e.getMessage() + remedy, e);
        }
    }
}
