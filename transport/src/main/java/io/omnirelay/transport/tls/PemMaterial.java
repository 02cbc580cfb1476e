package io.omnirelay.transport.tls;

import io.omnirelay.pki.Pem;
import io.omnirelay.transport.internal.KeyTypes;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/**
 * Reads PEM text with the JDK alone. Netty, given text, would look for BouncyCastle first and load hundreds of classes of
 * a signed jar to read one key.
 */
public final class PemMaterial {
    private PemMaterial() {}

    /** @throws IllegalArgumentException if there is none, or one does not parse */
    public static X509Certificate[] certificates(String pem) {
        try {
            return Pem.certificates(pem).toArray(new X509Certificate[0]);
        } catch (CertificateException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** @throws IllegalArgumentException if there is no unencrypted key that TLS can use */
    static PrivateKey privateKey(String pem) {
        try {
            PrivateKey key = Pem.anyPrivateKey(pem, "FILE");
            if (!KeyTypes.canServe(key)) {
                // Not left to the handshake: with some types of key, QUIC's library crashes the process.
                throw new IllegalArgumentException(KeyTypes.objection(key).orElseThrow());
            }
            return key;
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
