package io.meshkit.jepsen.cluster;

import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Writes the certificates and the {@code server.yaml} of a node that a fault test adds to a running cluster. The
 * cluster must have been created by {@code omnirelay quorum init}, whose CAs and directory layout are reused.
 */
final class JoiningNodeFiles {
    private static final Duration VALIDITY = Duration.ofDays(30);

    /** A member that {@code quorum init} created. New nodes use its copy of the CA for client certificates. */
    private static final String FIRST_NODE = "node-1";

    private JoiningNodeFiles() {}

    /**
     * Writes the files to {@code <clusterDirectory>/<node id>/}.
     *
     * @param node must have an id that no member has had, and the same ports as the others
     * @param existingMembers the members that the new node contacts
     */
    static void write(Path clusterDirectory, ClientContext context, Endpoint node, List<Endpoint> existingMembers)
            throws IOException {
        Path directory = clusterDirectory.resolve(node.node());
        Path tls = Files.createDirectories(directory.resolve("tls"));
        String spiffeId = "spiffe://" + context.clusterId() + "/node/" + node.node();
        List<String> hosts = List.of(node.host());
        write(
                tls,
                "server",
                loadAuthority(clusterDirectory, "ca")
                        .issue(CertificateRequest.forServer(node.node(), hosts, spiffeId, VALIDITY)));
        write(
                tls,
                "raft",
                loadAuthority(clusterDirectory, "raft-ca")
                        .issue(CertificateRequest.forNode(node.node(), hosts, spiffeId, VALIDITY)));
        Files.writeString(directory.resolve("server.yaml"), formatServerYaml(context, node, existingMembers));
    }

    static void writeClientCertificate(Path clusterDirectory, Path outputDirectory, String name, String spiffeId)
            throws IOException {
        write(
                outputDirectory,
                name,
                loadAuthority(clusterDirectory, "ca").issue(CertificateRequest.forClient(name, spiffeId, VALIDITY)));
    }

    private static CertificateAuthority loadAuthority(Path clusterDirectory, String name) throws IOException {
        try {
            return CertificateAuthority.load(
                    Files.readString(clusterDirectory.resolve("tls").resolve(name + ".pem")),
                    Files.readString(clusterDirectory.resolve("tls").resolve(name + ".key")));
        } catch (GeneralSecurityException e) {
            throw new IOException("the quorum's certificate authority " + name + " cannot be used", e);
        }
    }

    private static void write(Path directory, String name, Credential credential) throws IOException {
        Files.writeString(directory.resolve(name + ".pem"), credential.certificatePem());
        Files.writeString(directory.resolve(name + ".key"), credential.privateKeyPem());
    }

    private static String formatServerYaml(ClientContext context, Endpoint self, List<Endpoint> existingMembers) {
        List<Endpoint> allMembers = new ArrayList<>(existingMembers);
        allMembers.add(self);
        StringBuilder members = new StringBuilder();
        for (Endpoint member : allMembers) {
            members.append("  - {node: ")
                    .append(member.node())
                    .append(", ")
                    .append(formatAddress(member))
                    .append("}\n");
        }
        return String.format(
                Locale.ROOT, """
                cluster: {id: %s, name: local}
                node: {id: %s, data-dir: data}
                listen: {%s}
                members:
                %stls:
                  client: {certificate: tls/server.pem, key: tls/server.key, ca: ../%s/tls/client-ca.pem}
                  raft: {certificate: tls/raft.pem, key: tls/raft.key, ca: ../tls/raft-ca.pem}
                access: {file: ../access.yaml}
                bootstrap: {server-trust: ../tls/ca.pem}
                log: {level: info, directory: log}
                """, context.clusterId(), self.node(), formatAddress(self), members, FIRST_NODE);
    }

    /** Formats the node's host and ports as YAML. The ports are consecutive, as with {@code quorum init}. */
    private static String formatAddress(Endpoint node) {
        return "host: " + node.host() + ", https-port: " + node.httpsPort() + ", grpc-port: " + node.grpcPort()
                + ", raft-port: " + raftPort(node) + ", node-port: " + nodePort(node);
    }

    static int raftPort(Endpoint node) {
        return node.grpcPort() + 1;
    }

    /** Returns the port for calls between members other than Raft's. */
    static int nodePort(Endpoint node) {
        return node.grpcPort() + 2;
    }
}
