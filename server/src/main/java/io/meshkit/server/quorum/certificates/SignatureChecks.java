package io.meshkit.server.quorum.certificates;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.omnirelay.pki.CertificateAuthority;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;

/**
 * Caches successful cryptographic checks of CA keys and certificate signatures, keyed by their content. Members compare
 * their CAs every few seconds, and repeating these checks would block a thread that serves calls for tens of
 * milliseconds each time. Thread-safe.
 */
final class SignatureChecks {
    private static final Cache<KeyFiles, CertificateAuthority> AUTHORITIES = newCache();
    private static final Cache<Signature, Boolean> SIGNATURES = newCache();

    private record KeyFiles(String certificatePem, String keyPem) {}

    private record Signature(X509Certificate authority, X509Certificate certificate) {}

    private SignatureChecks() {}

    /** Creates a cache whose entries expire, so that the private key of a retired CA does not stay in memory. */
    private static <K, V> Cache<K, V> newCache() {
        return CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumSize(64)
                .expireAfterAccess(Duration.ofMinutes(2))
                .build();
    }

    /** A cached {@link CertificateAuthority#load}, which verifies that the key belongs to the certificate. */
    static CertificateAuthority loadAuthority(String certificatePem, String keyPem) throws GeneralSecurityException {
        KeyFiles files = new KeyFiles(certificatePem, keyPem);
        CertificateAuthority authority = AUTHORITIES.getIfPresent(files);
        if (authority == null) {
            authority = CertificateAuthority.load(certificatePem, keyPem);
            AUTHORITIES.put(files, authority);
        }
        return authority;
    }

    /**
     * Verifies, with caching, that the CA signed the certificate.
     *
     * @throws GeneralSecurityException if it did not
     */
    static void verify(X509Certificate authority, X509Certificate certificate) throws GeneralSecurityException {
        Signature signature = new Signature(authority, certificate);
        if (SIGNATURES.getIfPresent(signature) == null) {
            certificate.verify(authority.getPublicKey());
            SIGNATURES.put(signature, true);
        }
    }
}
