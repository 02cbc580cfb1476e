package io.meshkit.server.quorum.certificates;

import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.MemberAuthorities;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The certificate authority (CA) that currently issues certificates of one kind, such as those for workloads. During a
 * CA rotation the cluster's members may hold different CA keys, and each reports the CA with which it signs; the
 * current issuer is the newest of these. A node uses it to decide from which member to fetch the key, and which members
 * can renew a certificate.
 *
 * @param holders the members that sign with this CA
 */
record CurrentIssuer(X509Certificate certificate, List<NodeId> holders) {

    /** Finds the current issuer among the CAs that this node trusts. */
    static Optional<CurrentIssuer> findNewest(ServerConfig config, CaKind kind, List<MemberAuthorities> reports) {
        Map<X509Certificate, List<NodeId>> holders = new LinkedHashMap<>();
        for (MemberAuthorities report : reports) {
            kind.issuerOf(report)
                    .ifPresent(ca -> holders.computeIfAbsent(
                                    LocalAuthorities.parse(ca.getCertificate()), unused -> new ArrayList<>())
                            .add(new NodeId(report.getNode())));
        }
        TrustFile trust = kind.trustFile(config);
        // A later position in the trust file means a newer CA.
        return holders.keySet().stream()
                .filter(trust::trusts)
                .max(Comparator.comparingInt(trust::indexOfSelfOrIssuer))
                .map(ca -> new CurrentIssuer(ca, holders.getOrDefault(ca, List.of())));
    }
}
