package io.omnirelay.pki;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/**
 * Reads and writes X.509 certificates and private keys as PEM (RFC 7468). A text may hold both, in any order, and
 * comments around them. Keys are read as PKCS#8, PKCS#1 or SEC1, and written as PKCS#8. Thread-safe.
 */
public final class Pem {
    private static final Base64.Encoder BASE64 = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII));

    private static final Set<String> CERTIFICATE_LABELS = Set.of("CERTIFICATE", "X509 CERTIFICATE", "PKCS7");

    static final String SIGNING_REQUEST_LABEL = "CERTIFICATE REQUEST";

    private Pem() {}

    public static String encode(X509Certificate certificate) {
        try {
            return wrap("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalArgumentException("the certificate cannot be encoded", e);
        }
    }

    /** Encodes the key as unencrypted PKCS#8. */
    public static String encode(PrivateKey key) {
        return wrap("PRIVATE KEY", key.getEncoded());
    }

    /**
     * Returns the first certificate in the text.
     *
     * @throws CertificateException if there is none
     */
    public static X509Certificate certificate(String pem) throws CertificateException {
        return certificates(pem).getFirst();
    }

    /**
     * Returns all certificates in the text, in order.
     *
     * @throws CertificateException if there is none, or one does not parse
     */
    public static List<X509Certificate> certificates(String pem) throws CertificateException {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (PemBlock block : PemBlock.parseAll(pem)) {
                if (CERTIFICATE_LABELS.contains(block.label())) {
                    for (Certificate each : factory.generateCertificates(new ByteArrayInputStream(block.der()))) {
                        certificates.add((X509Certificate) each);
                    }
                }
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw new CertificateException("failed to parse a certificate: " + e.getMessage(), e);
        }
        if (certificates.isEmpty()) {
            throw new CertificateException("there is no certificate in the PEM text");
        }
        return List.copyOf(certificates);
    }

    /**
     * Returns the first private key in the text, which must not be encrypted.
     *
     * @param algorithm the required KeyFactory algorithm, such as EC, RSA or Ed25519
     * @throws GeneralSecurityException if the text holds no such key
     */
    public static PrivateKey privateKey(String pem, String algorithm) throws GeneralSecurityException {
        // "FILE" is a placeholder for the file name in error messages.
        PrivateKey key = PrivateKeys.read(pem, "FILE");
        try {
            return (PrivateKey) KeyFactory.getInstance(algorithm).translateKey(key);
        } catch (InvalidKeyException e) {
            throw new GeneralSecurityException(
                    "the private key is of type " + key.getAlgorithm() + ", but " + algorithm + " is required", e);
        }
    }

    /**
     * Returns the first private key in the text, whatever its algorithm.
     *
     * @param file the file name to use in error messages
     * @throws GeneralSecurityException with the reason and the remedy, if the text holds no unencrypted key
     */
    public static PrivateKey anyPrivateKey(String pem, String file) throws GeneralSecurityException {
        return PrivateKeys.read(pem, file);
    }

    /** Encodes a PKCS #10 certificate signing request. */
    public static String encodeSigningRequest(byte[] der) {
        return wrap(SIGNING_REQUEST_LABEL, der);
    }

    private static String wrap(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + BASE64.encodeToString(der) + "\n-----END " + label + "-----\n";
    }
}
