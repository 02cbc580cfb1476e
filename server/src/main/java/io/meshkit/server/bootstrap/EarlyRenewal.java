package io.meshkit.server.bootstrap;

import io.meshkit.server.config.ServerConfig;
import io.omnirelay.pki.Fingerprints;
import io.omnirelay.pki.PeerIdentity;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides whether a member must renew its certificate before it is due, because a CA has changed. */
record EarlyRenewal(ServerConfig config) {

    /**
     * @param held    the member's certificate
     * @param served  that of its client port, if it has another one that the registry replaces
     * @param current the newest member CA whose key a member has
     * @return the reason, which stays the same for as long as the CAs do
     */
    Optional<String> reason(X509Certificate held, Optional<X509Certificate> served, Optional<X509Certificate> current) {
        boolean first = FirstCertificates.isOne(held);
        if (ProvisionalCertificate.isOne(held)) {
            return Optional.of("it is provisional");
        }
        Trust members = CaKind.MEMBER.trust(config);
        // The first members keep their certificates while the member CA is the one that the quorum was created with.
        Optional<X509Certificate> newer = current.filter(ca -> members.position(held) < members.position(ca))
                .filter(ca -> !first || CaKind.MEMBER.generation(config, ca) != 1)
                .or(() -> successor(CaKind.RAFT, held))
                .or(() -> served.flatMap(certificate -> successor(CaKind.CLIENT, certificate)));
        if (newer.isPresent()) {
            return Optional.of("there is a newer CA, "
                    + newer.get().getSubjectX500Principal().getName() + " (" + Fingerprints.sha256(List.of(newer.get()))
                    + ")");
        }
        return served.filter(certificate -> !first && hasMoreNames(certificate, held))
                .map(certificate -> "it lacks names of the client port's certificate, which it must replace");
    }

    static boolean hasMoreNames(X509Certificate served, X509Certificate held) {
        return !PeerIdentity.of(held)
                .hosts()
                .containsAll(PeerIdentity.of(served).hosts());
    }

    /** The newest CA of the kind, if an earlier one has signed the certificate. */
    private Optional<X509Certificate> successor(CaKind kind, X509Certificate certificate) {
        if (!kind.authority.hasIssued(certificate)) {
            return Optional.empty();
        }
        return kind.trust(config).certificates().stream()
                .filter(ca -> kind.generation(config, ca) > 1)
                .max(Comparator.comparingInt(ca -> kind.generation(config, ca)))
                .filter(ca -> !Trust.hasSigned(ca, certificate));
    }
}
