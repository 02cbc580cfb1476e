package io.omnirelay.cli.quorum.files;

import static io.omnirelay.transport.internal.formats.YamlWriter.plain;
import static io.omnirelay.transport.internal.formats.YamlWriter.quoted;

import io.meshkit.v1.QuorumMember;
import io.omnirelay.cli.ops.members.Addresses;
import io.omnirelay.transport.internal.formats.Inline;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.internal.formats.YamlWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Generates the {@code server.yaml} of a registry node. Paths in it are relative to the node's directory, which is a
 * subdirectory of the quorum's.
 *
 * @param members all members of a new quorum or, for a joining node, itself and the existing members
 */
record NodeYaml(String quorumId, String quorumName, NodeSpec node, List<Mapping> members) {
    /** A copy of these files that is unpacked later than this is taken for a host that has lost its disk. */
    private static final Duration FIRST_START_WITHIN = Duration.ofDays(7);

    static Mapping member(NodeSpec member) {
        return withPorts(Mapping.of("node", plain(member.node())), member);
    }

    /** Returns the {@code members} entry for an existing member, with the addresses that it reports. */
    static Mapping member(QuorumMember member) {
        return Mapping.of("node", quoted(member.getNode()))
                .with("host", quoted(Addresses.host(member.getRaftAddress())))
                .with("https-port", plain(Addresses.port(member.getHttpsAddress())))
                .with("grpc-port", plain(Addresses.port(member.getGrpcAddress())))
                .with("raft-port", plain(Addresses.port(member.getRaftAddress())))
                .with("node-port", plain(Addresses.port(member.getNodeAddress())));
    }

    static Inline listen(NodeSpec node) {
        return new Inline(withPorts(new Mapping(), node));
    }

    private static Mapping withPorts(Mapping mapping, NodeSpec node) {
        return mapping.with("host", node.host().indexOf(':') < 0 ? plain(node.host()) : quoted(node.host()))
                .with("https-port", node.httpsPort())
                .with("grpc-port", node.grpcPort())
                .with("raft-port", node.raftPort())
                .with("node-port", node.nodePort());
    }

    /** Returns the configuration of an initial node of a new quorum, which has the keys to issue certificates. */
    String renderForInitialNode() {
        Mapping issuers = Mapping.of("issuer", new Inline(keyPair("issuer")))
                .with("member-issuer", new Inline(keyPair("member-issuer")));
        // An initial node has separate key pairs for clients (tls/server.*) and for Raft (tls/raft.*).
        return render("new", "server", "raft", issuers);
    }

    /**
     * Returns the configuration of a joining node, which has one certificate for all ports and no CA keys yet.
     *
     * @param issuedOnly whether to accept a certificate of the workload CA only if the registry itself issued it
     */
    String renderForJoiningNode(boolean issuedOnly) {
        Mapping issuers =
                new Mapping().with("issuer", issuedOnly ? null : new Inline(Mapping.of("issued-only", false)));
        return render("join", "member", "member", issuers);
    }

    private String render(String initialState, String clientKeyPairName, String raftKeyPairName, Mapping issuers) {
        Mapping cluster = Mapping.of("id", plain(quorumId)).with("name", quoted(quorumName));
        Mapping nodeSection = Mapping.of("id", plain(node.node()))
                .with("data-dir", "data")
                .with("initial-state", initialState)
                .with(
                        "new-until",
                        initialState.equals("new")
                                ? quoted(Instant.now()
                                        .plus(FIRST_START_WITHIN)
                                        .truncatedTo(ChronoUnit.SECONDS)
                                        .toString())
                                : null);
        Mapping tls = Mapping.of("client", new Inline(keyPair(clientKeyPairName).with("ca", "tls/client-ca.pem")))
                .with("raft", new Inline(keyPair(raftKeyPairName).with("ca", "../tls/raft-ca.pem")));
        Mapping bootstrap = Mapping.of("server-trust", "../tls/ca.pem");
        bootstrap.putAll(issuers);
        Mapping config = Mapping.of("cluster", new Inline(cluster))
                .with("node", new Inline(nodeSection))
                .with("listen", listen(node))
                .with("members", members.stream().map(Inline::new).toList())
                .with("tls", tls)
                .with("access", new Inline(Mapping.of("file", "../access.yaml")))
                .with("bootstrap", bootstrap)
                .with("log", new Inline(Mapping.of("level", "info").with("directory", "log")));
        return "# One node of the quorum. Paths are relative to this file.\n" + YamlWriter.print(config);
    }

    private static Mapping keyPair(String name) {
        return Mapping.of("certificate", "tls/" + name + ".pem").with("key", "tls/" + name + ".key");
    }
}
