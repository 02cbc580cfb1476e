package io.meshkit.server.quorum.certificates;

import io.meshkit.server.runtime.config.ServerConfig;
import io.omnirelay.pki.Fingerprints;
import io.omnirelay.pki.PeerIdentity;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether this quorum member must renew its TLS certificate ahead of schedule. There are three reasons. The
 * certificate may be a short-lived provisional one. A CA rotation may have produced a newer CA than the one that signed
 * it. Or it is meant to replace the client port's separate certificate, but lacks some of that one's host names.
 *
 * <p>Each rotation creates a new generation of a CA, and the original is generation 1. The RAFT CA signs the founding
 * members' initial certificates, the CLIENT CA the client port's, and the MEMBER CA the renewed ones.
 */
record EarlyRenewal(ServerConfig config) {

    /**
     * Returns the reason to renew early, if any. The text stays the same until the CAs change.
     *
     * @param memberCertificate the member's certificate
     * @param clientPortCertificate the client port's certificate, if that is a separate one that the registry will
     *     replace
     * @param currentCa the newest CA for member certificates whose signing key some member holds
     */
    Optional<String> reason(
            X509Certificate memberCertificate,
            Optional<X509Certificate> clientPortCertificate,
            Optional<X509Certificate> currentCa) {
        boolean isFoundingCertificate = FirstCertificates.isInitialCertificate(memberCertificate);
        if (ProvisionalCertificate.isProvisional(memberCertificate)) {
            return Optional.of("it is provisional");
        }
        TrustFile memberTrust = CaKind.MEMBER.trustFile(config);
        // A later position in the trust file means a newer CA. Founding members keep their initial certificates until
        // the member CA is first rotated, that is, past generation 1.
        Optional<X509Certificate> newerCa = currentCa
                .filter(ca -> memberTrust.indexOfSelfOrIssuer(memberCertificate) < memberTrust.indexOfSelfOrIssuer(ca))
                .filter(ca -> !isFoundingCertificate || CaKind.MEMBER.generation(config, ca) != 1)
                .or(() -> newerCaThanSigner(CaKind.RAFT, memberCertificate))
                .or(() -> clientPortCertificate.flatMap(certificate -> newerCaThanSigner(CaKind.CLIENT, certificate)));
        if (newerCa.isPresent()) {
            return Optional.of("there is a newer CA, "
                    + newerCa.get().getSubjectX500Principal().getName() + " ("
                    + Fingerprints.sha256(List.of(newerCa.get()))
                    + ")");
        }
        return clientPortCertificate
                .filter(certificate -> !isFoundingCertificate && hasExtraHostNames(certificate, memberCertificate))
                .map(certificate -> "it lacks host names of the client port's certificate, which it must replace");
    }

    static boolean hasExtraHostNames(X509Certificate clientPortCertificate, X509Certificate memberCertificate) {
        return !PeerIdentity.of(memberCertificate)
                .hosts()
                .containsAll(PeerIdentity.of(clientPortCertificate).hosts());
    }

    /** Returns the newest CA of the kind, if an older generation signed the certificate. */
    private Optional<X509Certificate> newerCaThanSigner(CaKind kind, X509Certificate certificate) {
        if (!kind.authority.hasIssued(certificate)) {
            return Optional.empty();
        }
        return kind.trustFile(config).certificates().stream()
                .filter(ca -> kind.generation(config, ca) > 1)
                .max(Comparator.comparingInt(ca -> kind.generation(config, ca)))
                .filter(ca -> !TrustFile.hasSigned(ca, certificate));
    }
}
