package io.meshkit.server.access;

import io.omnirelay.pki.Pem;
import io.omnirelay.pki.QuorumAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Accepts a certificate of the workload CA only if the registry has issued it. The CA's key is on every node that
 * issues certificates: without this check, anyone who copied it could sign a certificate with an administrator's name.
 * Thread: any number.
 */
public final class IssuedCertificates {
    /** When more are known, all are checked again. */
    private static final int KNOWN_MAX = 10_000;

    private final String quorumId;
    private final @Nullable Path authority;
    private final BiPredicate<String, String> recorded;
    private final Set<X509Certificate> good = ConcurrentHashMap.newKeySet();

    /**
     * @param authority PEM of the workload CA, read for each certificate that is new, so that it can be replaced;
     *                  null if none is configured
     * @param recorded  whether the registry has issued a certificate with this serial number to this SPIFFE id
     */
    public IssuedCertificates(String quorumId, @Nullable Path authority, BiPredicate<String, String> recorded) {
        this.quorumId = quorumId;
        this.authority = authority;
        this.recorded = recorded;
    }

    /** Whether the certificate is of another CA, or is recorded as issued to that SPIFFE id. */
    boolean allows(X509Certificate certificate, String spiffeId) {
        if (good.contains(certificate)) {
            return true;
        }
        if (isOfAuthority(certificate)
                && !recorded.test(certificate.getSerialNumber().toString(16), spiffeId)) {
            return false;
        }
        if (good.size() >= KNOWN_MAX) {
            good.clear();
        }
        good.add(certificate);
        return true;
    }

    private boolean isOfAuthority(X509Certificate certificate) {
        // Rotations and shared keys bring workload CAs that are not in the configured file. The name is enough,
        // because the handshake has verified the signature, and a match only adds a requirement.
        if (QuorumAuthority.WORKLOADS.quorumId(certificate).equals(Optional.of(quorumId))) {
            return true;
        }
        if (authority == null) {
            return false;
        }
        try {
            List<X509Certificate> chain = Pem.certificates(Files.readString(authority));
            if (!chain.get(0).getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
                return false;
            }
            certificate.verify(chain.get(0).getPublicKey());
            return true;
        } catch (IOException e) {
            // Nobody can tell, so it has to be recorded.
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
