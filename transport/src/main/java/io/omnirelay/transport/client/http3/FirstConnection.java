package io.omnirelay.transport.client.http3;

import io.omnirelay.transport.TlsMaterial;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;

/**
 * Preloads what the first TLS connection of a process needs: the native libraries, the elliptic curve tables and the
 * JDK's trust store. A short-lived program, such as the command line, can call it on a background thread to shorten its
 * startup.
 */
public final class FirstConnection {
    /** A dummy certificate for warming up validation. Its private key was discarded. */
    private static final String CERTIFICATE = """
            -----BEGIN CERTIFICATE-----
            MIIBdTCCARugAwIBAgIUXxSZo2KWOAWIPlO4JC7UJUA1wZUwCgYIKoZIzj0EAwIw
            DzENMAsGA1UEAwwEbm9uZTAgFw0yNjEyMTgxMzM1MzhaGA8yMTI2MTEyNDEzMzUz
            OFowDzENMAsGA1UEAwwEbm9uZTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABPHy
            MuO18X27qzNkNkp7xUl0iECp3ExQPOTvcTSppSDaLWtLMp/W9H1sp0u0vdGdUBEG
            FnY2XcwwSwQ11QJYPhKjUzBRMB0GA1UdDgQWBBREuR38uTkUCWfHGOfWPTXdBMMH
            mTAfBgNVHSMEGDAWgBREuR38uTkUCWfHGOfWPTXdBMMHmTAPBgNVHRMBAf8EBTAD
            AQH/MAoGCCqGSM49BAMCA0gAMEUCIGJN2OidkM7py6JBxGIHgAPt1EibA2x1tYEl
            Y2z9xcRpAiEAkiVoSGRBuFt6HB4QMbNGw7DiUTTt+6AT0Smt9kg2v/U=
            -----END CERTIFICATE-----
            """;

    private FirstConnection() {}

    /**
     * Loads everything without opening a connection. Returns false on a failure, which the first real connection would
     * hit again and report.
     */
    public static boolean prepare() {
        try {
            warmUpCertificateValidation();
            // Building a channel loads the QUIC library. It never connects, so the address is arbitrary.
            Http3Channel.builder("localhost", 1)
                    .tls(TlsMaterial.trusting(CERTIFICATE))
                    .build()
                    .shutdownNow();
            return true;
        } catch (GeneralSecurityException | RuntimeException | LinkageError e) {
            return false;
        }
    }

    private static void warmUpCertificateValidation() throws GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        X509Certificate certificate = (X509Certificate)
                factory.generateCertificate(new ByteArrayInputStream(CERTIFICATE.getBytes(StandardCharsets.US_ASCII)));
        PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(certificate, null)));
        parameters.setRevocationEnabled(false);
        parameters.setDate(certificate.getNotBefore());
        CertPathValidator.getInstance("PKIX").validate(factory.generateCertPath(List.of(certificate)), parameters);
    }
}
