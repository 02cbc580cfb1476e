package io.meshkit.server.quorum.certificates;

import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.raft.NodeId;
import io.meshkit.v1.MemberIdentity;
import io.meshkit.v1.WorkloadCertificate;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.pki.QuorumAuthority;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Recognizes the initial certificates with which a quorum's founding members start. They are created before the
 * registry runs, so it has no record of them; the first renewal stores the record that this class builds. The same
 * applies to a {@link ProvisionalCertificate}, which a member with an expired certificate signs for itself in order to
 * rejoin.
 */
public final class FirstCertificates {
    /** Loopback names, which every member's certificate contains anyway. */
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1", "::1");

    private FirstCertificates() {}

    /** Returns true for an initial or provisional certificate. The caller must have verified its signature. */
    public static boolean isInitialCertificate(X509Certificate certificate) {
        return QuorumAuthority.FIRST_MEMBERS.hasIssued(certificate)
                || ProvisionalCertificate.isProvisional(certificate);
    }

    /** Builds the record for an initial certificate, or returns empty for any other certificate. */
    static Optional<WorkloadCertificate> toRecord(NodeId node, X509Certificate certificate) {
        Optional<String> spiffeId = PeerIdentity.of(certificate).spiffeId();
        if (!isInitialCertificate(certificate) || spiffeId.isEmpty()) {
            return Optional.empty();
        }
        long endMs = certificate.getNotAfter().getTime();
        // The renewed certificate gets the same lifetime as this record, so compute the start time that gives the right
        // lifetime. A certificate's notBefore is backdated by BEGINS_BEFORE, which is undone here.
        long beginMs = ProvisionalCertificate.isProvisional(certificate)
                ? endMs - ProvisionalCertificate.RENEWED_LIFETIME.toMillis()
                : certificate.getNotBefore().getTime() + CertificateRequest.BEGINS_BEFORE.toMillis();
        return Optional.of(WorkloadCertificate.newBuilder()
                .setSerial(certificate.getSerialNumber().toString(16))
                .setSpiffeId(spiffeId.get())
                .setMember(MemberIdentity.newBuilder().setNode(node.value()).addAllHosts(hosts(certificate)))
                .setIssuedAt(Times.timestamp(Math.min(beginMs, endMs - DomainLimits.CERTIFICATE_LIFETIME_MS_MIN)))
                .setExpiresAt(Times.timestamp(endMs))
                .build());
    }

    static List<String> hosts(X509Certificate certificate) {
        List<String> hosts = new ArrayList<>(PeerIdentity.of(certificate).hosts());
        hosts.removeIf(LOOPBACK::contains);
        return hosts.isEmpty() ? List.of("127.0.0.1") : hosts;
    }
}
