package io.omnirelay.transport.tls;

import io.omnirelay.pki.Fingerprints;
import io.omnirelay.pki.KeyUsagePeriod;
import io.omnirelay.pki.PeerIdentity;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A summary of a certificate that a server uses or trusts, for status reports and expiry monitoring.
 *
 * @param use {@code main} for the default certificate, {@code named} for one selected by SNI, or {@code ca}
 * @param names its DNS names and SPIFFE id
 * @param serial its serial number in hex
 * @param lifetimeStart later than notBefore if the certificate has inherited that from an earlier one
 * @param sha256 its fingerprint in hex
 */
public record CertificateState(
        String use,
        String subject,
        List<String> names,
        String serial,
        Instant notBefore,
        Instant lifetimeStart,
        Instant notAfter,
        String sha256) {
    public CertificateState {
        names = List.copyOf(names);
    }

    static CertificateState of(String use, X509Certificate certificate) {
        PeerIdentity identity = PeerIdentity.of(certificate);
        List<String> names = new ArrayList<>(identity.dnsNames());
        identity.spiffeId().ifPresent(names::add);
        return new CertificateState(
                use,
                certificate.getSubjectX500Principal().getName(),
                names,
                certificate.getSerialNumber().toString(16),
                certificate.getNotBefore().toInstant(),
                KeyUsagePeriod.startOf(certificate),
                certificate.getNotAfter().toInstant(),
                Fingerprints.sha256(List.of(certificate)));
    }
}
