package io.meshkit.server.quorum.certificates;

import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.Authority;
import io.meshkit.v1.AuthorityKind;
import io.meshkit.v1.MemberAuthorities;
import io.omnirelay.pki.AuthorityFile;
import io.omnirelay.pki.QuorumAuthority;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The four certificate authorities (CAs) of a quorum, and the trust files of a node that must contain each. The client
 * and Raft CAs sign the certificates that a quorum is created with. The workload and member CAs sign those that the
 * registry issues to applications and members, so their keys are on the nodes. Each rotation of a CA creates a new
 * generation, numbered from 1.
 */
enum CaKind {
    CLIENT(AuthorityKind.AUTHORITY_KIND_CLIENT, QuorumAuthority.CLIENTS, "client CA"),
    WORKLOAD(AuthorityKind.AUTHORITY_KIND_WORKLOAD, QuorumAuthority.WORKLOADS, "workload CA"),
    MEMBER(AuthorityKind.AUTHORITY_KIND_MEMBER, QuorumAuthority.MEMBERS, "member CA"),
    RAFT(AuthorityKind.AUTHORITY_KIND_RAFT, QuorumAuthority.FIRST_MEMBERS, "Raft CA");

    /** The kinds whose keys are on nodes. */
    static final List<CaKind> ISSUING = List.of(WORKLOAD, MEMBER);

    final AuthorityKind proto;
    final QuorumAuthority authority;
    final String displayName;

    CaKind(AuthorityKind proto, QuorumAuthority authority, String displayName) {
        this.proto = proto;
        this.authority = authority;
        this.displayName = displayName;
    }

    /**
     * Converts the protobuf enum.
     *
     * @throws RegistryException INVALID_REQUEST if it is unset or unknown
     */
    static CaKind of(AuthorityKind proto) {
        return Stream.of(values())
                .filter(kind -> kind.proto == proto)
                .findFirst()
                .orElseThrow(() -> RegistryException.invalidField(
                        "kind",
                        "the kind of CA is missing or unknown",
                        "Use AUTHORITY_KIND_CLIENT, AUTHORITY_KIND_WORKLOAD, AUTHORITY_KIND_MEMBER or"
                                + " AUTHORITY_KIND_RAFT."));
    }

    /** Returns the name used by the command line and in metrics. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the trust file with which the node verifies certificates of this kind. */
    TrustFile trustFile(ServerConfig config) {
        return switch (this) {
            case CLIENT, WORKLOAD -> new TrustFile(config.clientTls().ca(), "tls.client.ca");
            case MEMBER, RAFT -> new TrustFile(config.raftTls().ca(), "tls.raft.ca");
        };
    }

    /**
     * Returns all trust files that must contain this CA, in update order: first the file that is handed to joining
     * processes to verify servers, if it applies, and then the node's own.
     */
    List<AuthorityFile> files(ServerConfig config) {
        Path serverTrustPath = config.bootstrap().serverTrust();
        List<Path> paths = switch (this) {
            case CLIENT -> List.of(serverTrustPath, config.clientTls().ca());
            case WORKLOAD -> List.of(config.clientTls().ca());
            case MEMBER -> List.of(serverTrustPath, config.raftTls().ca());
            case RAFT -> List.of(config.raftTls().ca());
        };
        return paths.stream()
                .map(path ->
                        new AuthorityFile(path, authority, config.clusterId().toString()))
                .toList();
    }

    /** Returns the certificate's generation, or 0 if omnirelay did not create it as this quorum's CA of this kind. */
    int generation(ServerConfig config, X509Certificate certificate) {
        return authority.generation(config.clusterId().toString(), certificate);
    }

    /** Returns the CAs of this kind in a member's report. */
    Stream<Authority> casIn(MemberAuthorities report) {
        return report.getAuthoritiesList().stream().filter(ca -> ca.getKind() == proto);
    }

    /** Returns the CA with which the reporting member signs certificates of this kind. */
    Optional<Authority> issuerOf(MemberAuthorities report) {
        return casIn(report).filter(Authority::getIssues).findFirst();
    }
}
