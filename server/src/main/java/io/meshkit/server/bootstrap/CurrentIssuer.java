package io.meshkit.server.bootstrap;

import io.meshkit.raft.NodeId;
import io.meshkit.server.config.ServerConfig;
import io.meshkit.v1.MemberAuthorities;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The newest CA of one kind whose key a member has, and the members that sign with it. */
record CurrentIssuer(X509Certificate certificate, List<NodeId> holders) {

    /** Considers only CAs that this node trusts. */
    static Optional<CurrentIssuer> of(ServerConfig config, CaKind kind, List<MemberAuthorities> reports) {
        Map<X509Certificate, List<NodeId>> holders = new LinkedHashMap<>();
        for (MemberAuthorities report : reports) {
            kind.issuerOf(report)
                    .ifPresent(ca -> holders.computeIfAbsent(
                                    OwnAuthorities.parse(ca.getCertificate()), unused -> new ArrayList<>())
                            .add(new NodeId(report.getNode())));
        }
        Trust trust = kind.trust(config);
        return holders.keySet().stream()
                .filter(trust::hasIssued)
                .max(Comparator.comparingInt(trust::position))
                .map(ca -> new CurrentIssuer(ca, holders.getOrDefault(ca, List.of())));
    }
}
