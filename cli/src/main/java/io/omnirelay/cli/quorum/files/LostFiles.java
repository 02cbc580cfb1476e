package io.omnirelay.cli.quorum.files;

import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.SecretFiles;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.internal.formats.YamlWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recreates the directory of a local node that was deleted entirely, so that {@code quorum up} can start it again. It
 * issues new certificates with the CA keys in the quorum's directory, and uses a remaining node's configuration as the
 * template.
 */
public record LostFiles(Layout layout) {
    /** These patterns match lines of a generated server.yaml. */
    private static final Pattern MEMBER =
            Pattern.compile("(?m)^  - \\{node: ([A-Za-z0-9._-]+), host: ([^,\"]+), https-port: (\\d+), .*}$");

    private static final Pattern NODE = Pattern.compile("(?m)^node: \\{id: [^,]+, data-dir: data, ");
    private static final Pattern LISTEN = Pattern.compile("(?m)^listen: \\{.*}$");
    private static final Pattern CLUSTER = Pattern.compile("(?m)^cluster: \\{id: ([^,]+), ");

    /** Returns the members whose files are missing. Returns none if a CA key or a usable template is missing. */
    public List<NodeSpec> find() throws IOException {
        // The ids of the nodes that still have a configuration file.
        List<String> existingNodes = new NodeMarks(layout).nodes();
        if (existingNodes.isEmpty()
                || !Files.exists(layout.tls("ca.key"))
                || !Files.exists(layout.tls("raft-ca.key"))) {
            return List.of();
        }
        String templateText = Files.readString(layout.config(existingNodes.get(0)));
        if (!isUsableTemplate(templateText)) {
            return List.of();
        }
        return MEMBER.matcher(templateText)
                .results()
                .map(LostFiles::parseMember)
                .filter(node -> !existingNodes.contains(node.node()))
                .toList();
    }

    /** Whether the configuration still has the lines that {@link #buildConfig} replaces. */
    static boolean isUsableTemplate(String config) {
        return Stream.of(NODE, LISTEN, CLUSTER)
                .allMatch(line -> line.matcher(config).find());
    }

    /** Returns the template with the node's id and ports. */
    static String buildConfig(NodeSpec node, String template) {
        String configWithId = NODE.matcher(template).replaceFirst("node: {id: " + node.node() + ", data-dir: data, ");
        String listen = YamlWriter.print(Mapping.of("listen", NodeYaml.listen(node)));
        return LISTEN.matcher(configWithId).replaceFirst(listen.stripTrailing());
    }

    private static NodeSpec parseMember(MatchResult member) {
        return new NodeSpec(member.group(1), member.group(2), Integer.parseInt(member.group(3)));
    }

    /** Creates all files atomically. The node creates its data directory itself. */
    public void recreate(NodeSpec node) throws IOException {
        String template = new NodeMarks(layout).nodes().get(0);
        Path directory = layout.node(node.node());
        Path stagingDirectory = directory.resolveSibling("." + node.node() + ".new");
        Path tls = stagingDirectory.resolve("tls");
        SecretFiles.createDirectories(tls);
        SecretFiles.createDirectories(stagingDirectory.resolve("log"));
        copyShared(layout.node(template).resolve("tls"), tls);
        String templateText = Files.readString(layout.config(template));
        QuorumFiles.issueNodeCertificates(
                tls, node, List.of(), clusterId(templateText), Issuers.forServers(layout), loadAuthority("raft-ca"));
        SecretFiles.write(stagingDirectory.resolve("server.yaml"), buildConfig(node, templateText));
        Files.move(stagingDirectory, directory, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Copies the files that all nodes share: trusted certificates, and the authorities that issue new ones. */
    static void copyShared(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                // Skip the template node's own certificates, including the dot files that their renewal creates.
                if (!file.getFileName().toString().matches("(server|raft|member)\\.(pem|key)|\\..*")) {
                    SecretFiles.write(to.resolve(file.getFileName()), Files.readString(file));
                }
            }
        }
    }

    private static String clusterId(String templateText) {
        Matcher cluster = CLUSTER.matcher(templateText);
        if (!cluster.find()) {
            throw new IllegalStateException(
                    "server.yaml changed while a node's files were being recreated; repeat the command");
        }
        return cluster.group(1);
    }

    /** Loads a CA with its key from the quorum's directory, such as {@code ca} or {@code raft-ca}. */
    CertificateAuthority loadAuthority(String name) throws IOException {
        return Issuers.loadAuthority(layout.tls(), name);
    }
}
