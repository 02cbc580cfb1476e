package io.meshkit.server.bootstrap;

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
 * The certificates that a quorum's first members begin with. They are older than the registry, which has no record of
 * them; the first renewal makes one. The same goes for a {@link ProvisionalCertificate}, which stands in for one.
 */
public final class FirstCertificates {
    /** In every member's certificate anyway. */
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1", "::1");

    private FirstCertificates() {}

    /** Whether it is of this kind. The caller has verified it. */
    public static boolean isOne(X509Certificate certificate) {
        return QuorumAuthority.FIRST_MEMBERS.hasIssued(certificate) || ProvisionalCertificate.isOne(certificate);
    }

    /** What a record would say of the certificate; empty if it is of another kind. */
    static Optional<WorkloadCertificate> describe(NodeId node, X509Certificate shown) {
        Optional<String> spiffeId = PeerIdentity.of(shown).spiffeId();
        if (!isOne(shown) || spiffeId.isEmpty()) {
            return Optional.empty();
        }
        long endMs = shown.getNotAfter().getTime();
        long beginMs = ProvisionalCertificate.isOne(shown)
                ? endMs - ProvisionalCertificate.RENEWED_LIFETIME.toMillis()
                : shown.getNotBefore().getTime() + CertificateRequest.BEGINS_BEFORE.toMillis();
        return Optional.of(WorkloadCertificate.newBuilder()
                .setSerial(shown.getSerialNumber().toString(16))
                .setSpiffeId(spiffeId.get())
                .setMember(MemberIdentity.newBuilder().setNode(node.value()).addAllHosts(hosts(shown)))
                .setIssuedAt(Times.timestamp(Math.min(beginMs, endMs - DomainLimits.CERTIFICATE_LIFETIME_MS_MIN)))
                .setExpiresAt(Times.timestamp(endMs))
                .build());
    }

    static List<String> hosts(X509Certificate shown) {
        List<String> hosts = new ArrayList<>(PeerIdentity.of(shown).hosts());
        hosts.removeIf(LOOPBACK::contains);
        return hosts.isEmpty() ? List.of("127.0.0.1") : hosts;
    }
}
