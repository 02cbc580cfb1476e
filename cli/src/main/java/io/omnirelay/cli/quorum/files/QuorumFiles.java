package io.omnirelay.cli.quorum.files;

import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.omnirelay.internal.files.TemporaryFile;
import io.omnirelay.internal.secrets.Sha256;
import io.omnirelay.internal.secrets.Tokens;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.QuorumAuthority;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Creates the files of a new quorum (a cluster of registry servers): its id, the nodes' certificates and configuration,
 * one administrator's credential, and four CAs. The client CA signs the administrator's and the initial servers'
 * certificates, the Raft CA those for Raft traffic between the initial nodes, the member CA those of nodes that join
 * later, and the workload CA those of applications.
 *
 * <p>The files are written to a temporary directory first, so that an interrupted run leaves no partial quorum.
 */
public final class QuorumFiles {
    static final Duration CA_VALIDITY = Duration.ofDays(3650);
    /** The lifetime of certificates; members renew theirs before they expire. */
    static final Duration VALIDITY = Duration.ofDays(825);

    private final Layout layout;
    private final String clusterId;
    private final String quorumName;
    private final List<NodeSpec> nodes;
    private final List<String> sharedHosts;

    private QuorumFiles(
            Layout layout, String clusterId, String quorumName, List<NodeSpec> nodes, List<String> sharedHosts) {
        this.layout = layout;
        this.clusterId = clusterId;
        this.quorumName = quorumName;
        this.nodes = nodes;
        this.sharedHosts = sharedHosts;
    }

    /** Whether the files of a quorum exist. */
    public static boolean exist(Layout layout) {
        return Files.exists(layout.clientYaml()) && Files.exists(layout.accessYaml());
    }

    /**
     * Checks that the directory is absent or empty, apart from hidden files and {@code lost+found}.
     *
     * @throws RegistryException PRECONDITION_FAILED if it is not
     */
    public static void checkUsable(Layout layout) throws IOException {
        Path directory = layout.directory();
        if (!Files.exists(directory)) {
            return;
        }
        boolean hasOtherContent = !Files.isDirectory(directory);
        if (!hasOtherContent) {
            try (Stream<Path> files = Files.list(directory)) {
                hasOtherContent = files.map(file -> file.getFileName().toString())
                        .anyMatch(name -> !name.equals("lost+found") && !name.startsWith("."));
            }
        }
        if (hasOtherContent) {
            throw RegistryException.precondition(
                    directory + " is not empty and does not hold a quorum",
                    "Specify an empty or new directory with --data.");
        }
    }

    /**
     * Creates all files.
     *
     * @return the administrator's bearer token
     */
    public static String create(Layout layout, List<NodeSpec> nodes) throws IOException {
        return create(layout, nodes, List.of());
    }

    /**
     * Creates all files.
     *
     * @param sharedHosts extra names for the certificates, such as a load balancer's
     */
    public static String create(Layout layout, List<NodeSpec> nodes, List<String> sharedHosts) throws IOException {
        return create(layout, "local", nodes, sharedHosts);
    }

    public static String create(Layout layout, String quorumName, List<NodeSpec> nodes, List<String> sharedHosts)
            throws IOException {
        Path directory = layout.directory();
        // An existing empty directory is filled instead of replaced: it may be a symlink or a mount point, or its
        // parent may not be writable.
        boolean directoryExists = Files.isDirectory(directory);
        if (!directoryExists) {
            SecretFiles.createDirectories(Layout.directoryOf(directory));
        }
        Path stagingDirectory =
                TemporaryFile.createDirectory(directoryExists ? directory : Layout.directoryOf(directory), ".new-");
        QuorumFiles files = new QuorumFiles(
                new Layout(stagingDirectory), UUID.randomUUID().toString(), quorumName, nodes, sharedHosts);
        try {
            String token = files.writeAll();
            if (directoryExists) {
                // A former quorum in this directory may have left the hidden marker file that says its nodes have run
                // before.
                Files.deleteIfExists(layout.servedMarker());
                moveInto(stagingDirectory, directory, List.of(layout.accessYaml(), layout.clientYaml()));
            } else {
                Files.move(stagingDirectory, directory, StandardCopyOption.ATOMIC_MOVE);
            }
            return token;
        } finally {
            delete(stagingDirectory);
        }
    }

    /**
     * Moves files into a directory that exists.
     *
     * @param movedLast the files that mark the set as complete; moved last, in this order
     */
    static void moveInto(Path stagingDirectory, Path directory, List<Path> movedLast) throws IOException {
        try (Stream<Path> files = Files.list(stagingDirectory)) {
            List<Path> targets = files.map(file -> directory.resolve(file.getFileName()))
                    .sorted(Comparator.comparing(movedLast::indexOf))
                    .toList();
            for (Path target : targets) {
                Files.move(stagingDirectory.resolve(target.getFileName()), target, StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    public static void delete(Path tree) throws IOException {
        if (!Files.exists(tree)) {
            return;
        }
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private String writeAll() throws IOException {
        CertificateAuthority clientCa = QuorumAuthority.CLIENTS.create(clusterId, CA_VALIDITY);
        CertificateAuthority raftCa = QuorumAuthority.FIRST_MEMBERS.create(clusterId, CA_VALIDITY);
        // Creates the workload CA and the member CA, with which the nodes themselves issue certificates.
        Issuers issuers = Issuers.create(clusterId);
        CertificateAuthority memberCa = issuers.memberCa();
        // The member CA signs nodes that join later. It is trusted for servers and Raft peers, but never for clients.
        write(
                layout.tls("ca.pem"),
                clientCa.root().certificatePem() + memberCa.root().certificatePem());
        write(layout.tls("ca.key"), clientCa.root().privateKeyPem());
        write(
                layout.tls("raft-ca.pem"),
                raftCa.root().certificatePem() + memberCa.root().certificatePem());
        write(layout.tls("raft-ca.key"), raftCa.root().privateKeyPem());
        // Keeps a copy of these two CAs outside the nodes' directories, for a recovery after all nodes are lost.
        issuers.writeForOperator(layout);
        for (NodeSpec node : nodes) {
            writeNode(node, clientCa, raftCa);
            issuers.writeForNode(layout.node(node.node()).resolve("tls"), clientCa);
        }
        return writeAdmin(clientCa);
    }

    private void writeNode(NodeSpec node, CertificateAuthority clientCa, CertificateAuthority raftCa)
            throws IOException {
        issueNodeCertificates(layout.node(node.node()).resolve("tls"), node, sharedHosts, clusterId, clientCa, raftCa);
        SecretFiles.createDirectories(Layout.directoryOf(layout.consoleLog(node.node())));
        write(
                layout.config(node.node()),
                new NodeYaml(
                                clusterId,
                                quorumName,
                                node,
                                nodes.stream().map(NodeYaml::member).toList())
                        .renderForInitialNode());
    }

    /** Writes the node's certificates for its client port and for Raft, with new keys. */
    static void issueNodeCertificates(
            Path tls,
            NodeSpec node,
            List<String> sharedHosts,
            String clusterId,
            CertificateAuthority serverCa,
            CertificateAuthority raftCa)
            throws IOException {
        String spiffeId = "spiffe://" + clusterId + "/node/" + node.node();
        List<String> hosts = List.of(node.host());
        List<String> names = Stream.concat(hosts.stream(), sharedHosts.stream()).toList();
        Credential server = serverCa.issue(CertificateRequest.forServer(node.node(), names, spiffeId, VALIDITY));
        Credential raft = raftCa.issue(CertificateRequest.forNode(node.node(), hosts, spiffeId, VALIDITY));
        write(tls.resolve("server.pem"), server.certificatePem());
        write(tls.resolve("server.key"), server.privateKeyPem());
        write(tls.resolve("raft.pem"), raft.certificatePem());
        write(tls.resolve("raft.key"), raft.privateKeyPem());
    }

    /** Returns the SPIFFE id of a quorum's first administrator. */
    public static String administratorSpiffeId(String clusterId) {
        return "spiffe://" + clusterId + "/operator/admin";
    }

    /** Returns the text of an access.yaml that identifies the first administrator by certificate. */
    static String renderAccessYaml(String clusterId) {
        return "# Who may do what. A token is kept only as the SHA-256 of its text.\nprincipals:\n"
                + "  - name: admin\n    scopes: [mesh.admin]\n    spiffe: \"" + administratorSpiffeId(clusterId)
                + "\"\n";
    }

    private String writeAdmin(CertificateAuthority clientCa) throws IOException {
        String spiffeId = administratorSpiffeId(clusterId);
        Credential admin = clientCa.issue(CertificateRequest.forClient("admin", spiffeId, VALIDITY));
        write(layout.tls("admin.pem"), admin.certificatePem());
        write(layout.tls("admin.key"), admin.privateKeyPem());
        String token = Tokens.generateStaticToken();
        write(layout.adminToken(), token + "\n");
        write(layout.accessYaml(), renderAccessYaml(clusterId) + "    token-sha256: " + Sha256.hex(token) + "\n");
        ClientContext context = new ClientContext(
                quorumName,
                clusterId,
                nodes.stream().map(NodeSpec::endpoint).toList(),
                layout.tls("ca.pem"),
                layout.tls("admin.pem"),
                layout.tls("admin.key"),
                layout.adminToken());
        write(layout.clientYaml(), context.toYaml(layout.directory()));
        return token;
    }

    static void write(Path file, String text) throws IOException {
        SecretFiles.createDirectories(Layout.directoryOf(file));
        SecretFiles.write(file, text);
    }
}
