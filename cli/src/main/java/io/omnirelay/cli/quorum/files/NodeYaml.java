package io.omnirelay.cli.quorum.files;

import io.meshkit.v1.QuorumMember;
import io.omnirelay.cli.ops.members.Addresses;
import io.omnirelay.cli.output.Json;
import java.util.List;
import java.util.Locale;

/**
 * The configuration of a node as text. Its paths are relative to the file, in the node's directory below the quorum's.
 *
 * @param members as flow mappings: all members of a new quorum, or the node itself and those by which it finds the
 *     quorum
 */
record NodeYaml(String quorumId, String quorumName, NodeSpec node, List<String> members) {

    static String member(NodeSpec member) {
        return "{node: " + member.node() + ", " + ports(member) + "}";
    }

    /** A member at the address that it reports. */
    static String member(QuorumMember member) {
        return String.format(
                Locale.ROOT,
                "{node: %s, host: %s, https-port: %s, grpc-port: %s, raft-port: %s, node-port: %s}",
                Json.quote(member.getNode()),
                Json.quote(Addresses.host(member.getRaftAddress())),
                Addresses.port(member.getHttpsAddress()),
                Addresses.port(member.getGrpcAddress()),
                Addresses.port(member.getRaftAddress()),
                Addresses.port(member.getNodeAddress()));
    }

    static String ports(NodeSpec node) {
        return "host: " + (node.host().indexOf(':') < 0 ? node.host() : Json.quote(node.host())) + ", https-port: "
                + node.httpsPort() + ", grpc-port: " + node.grpcPort() + ", raft-port: " + node.raftPort()
                + ", node-port: " + node.nodePort();
    }

    /** For a node of a new quorum, which issues certificates. */
    String ofFounder() {
        return top("new", "server", "raft") + """
                  issuer: {certificate: tls/issuer.pem, key: tls/issuer.key, issued-only: true}
                  member-issuer: {certificate: tls/member-issuer.pem, key: tls/member-issuer.key}
                """ + log();
    }

    /** For a node that joins. It has one certificate for all its ports, and gets issuing keys from the members. */
    String ofJoiner(boolean issuedOnly) {
        return top("join", "member", "member") + (issuedOnly ? "  issuer: {issued-only: true}\n" : "") + log();
    }

    private String top(String initialState, String client, String raft) {
        StringBuilder list = new StringBuilder();
        members.forEach(member -> list.append("  - ").append(member).append('\n'));
        return String.format(
                Locale.ROOT,
                """
                # One node of the quorum. Paths are relative to this file.
                cluster: {id: %s, name: %s}
                node: {id: %s, data-dir: data, initial-state: %s}
                listen: {%s}
                members:
                %stls:
                  client: {certificate: tls/%s.pem, key: tls/%s.key, ca: tls/client-ca.pem}
                  raft: {certificate: tls/%s.pem, key: tls/%s.key, ca: ../tls/raft-ca.pem}
                access: {file: ../access.yaml}
                bootstrap:
                  server-trust: ../tls/ca.pem
                """,
                quorumId,
                Json.quote(quorumName),
                node.node(),
                initialState,
                ports(node),
                list,
                client,
                client,
                raft,
                raft);
    }

    private static String log() {
        return "log: {level: info, directory: log}\n";
    }
}
