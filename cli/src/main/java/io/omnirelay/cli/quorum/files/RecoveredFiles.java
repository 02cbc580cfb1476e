package io.omnirelay.cli.quorum.files;

import io.meshkit.client.ClientContext;
import io.meshkit.v1.AuthorityRecord;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.QuorumAuthority;
import io.omnirelay.pki.SecretFiles;
import io.omnirelay.transport.internal.formats.Inline;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.internal.formats.YamlWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the certificates and configuration of a recovered quorum for {@code quorum recover}. They are prepared in a
 * staging directory and then replace the lost quorum's files, which are moved aside and not deleted.
 */
public final class RecoveredFiles {
    private static final Pattern MEMBERS = Pattern.compile("(?m)^members:\n(?:  - .*\n)++");

    private final Layout layout;
    private final Layout staging;
    private final ClientContext context;
    private final List<NodeSpec> nodes;

    /** The directories of former nodes from which settings and keys are copied, in order of preference. */
    private final List<Path> templateDirectories = new ArrayList<>();

    private final List<String> warnings = new ArrayList<>();

    /**
     * Creates a builder.
     *
     * @param layout the paths in the quorum's directory
     * @param staging the paths in the staging directory
     * @param context the client.yaml of the recovered quorum
     * @param survivor the surviving node's data directory, or null when recovering from a backup
     */
    public RecoveredFiles(Layout layout, Layout staging, ClientContext context, @Nullable Path survivor)
            throws IOException {
        this.layout = layout;
        this.staging = staging;
        this.context = context;
        this.nodes = context.endpoints().stream().map(NodeSpec::of).toList();
        if (survivor != null) {
            templateDirectories.add(Layout.directoryOf(survivor));
        }
        new NodeMarks(layout).nodes().stream().map(layout::node).forEach(templateDirectories::add);
    }

    /** Returns the CAs that the surviving files mention. */
    public List<AuthorityRecord> foundAuthorities() throws IOException {
        return survivingAuthorities().records();
    }

    private FoundAuthorities survivingAuthorities() {
        return new FoundAuthorities(layout, templateDirectories, context.clusterId());
    }

    /** Returns a warning for each former configuration that could not be carried over. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns true if {@code quorum link} has prepared the lost quorum for replication with other regions. */
    public boolean hasRegionLink() {
        return templateDirectories.stream().anyMatch(node -> Files.exists(node.resolve("tls/link.pem")));
    }

    /** Creates the node's directory, and returns the path for its data. */
    public Path createDataPath(String node) throws IOException {
        SecretFiles.createDirectories(staging.node(node));
        return Layout.directoryOf(staging.identity(node));
    }

    /**
     * A summary of the recovered CAs for the operator.
     *
     * @param authorities one line for each kind of CA
     * @param problems why some credentials would stop working, as full sentences
     */
    public record TrustSummary(List<String> authorities, List<String> problems) {}

    /**
     * Prepares everything but the data directories.
     *
     * @param authorities the current and the retired CAs
     * @throws io.meshkit.api.RegistryException PRECONDITION_FAILED if the surviving keys are out of date
     */
    public TrustSummary prepare(List<String> sharedHosts, List<AuthorityRecord> authorities) throws IOException {
        RecoveredTrust trust = new RecoveredTrust(survivingAuthorities(), authorities);
        trust.writeShared(staging);
        List<String> sharedHostNames = sharedHosts.isEmpty() ? formerSharedHosts() : sharedHosts;
        for (NodeSpec node : nodes) {
            Path tls = staging.node(node.node()).resolve("tls");
            SecretFiles.createDirectories(tls);
            Optional<Path> template = templatesFor(node)
                    .map(item -> item.resolve("tls"))
                    .filter(item -> Files.exists(item.resolve("client-ca.pem")))
                    .findFirst();
            if (template.isPresent()) {
                // Copies the files that all nodes share: trusted certificates and issuing CAs.
                LostFiles.copyShared(template.get(), tls);
            }
            trust.writeNode(tls);
            QuorumFiles.issueNodeCertificates(
                    tls,
                    node,
                    sharedHostNames,
                    context.clusterId(),
                    trust.serverSigner(),
                    trust.signer(QuorumAuthority.FIRST_MEMBERS));
            // If the member CA's key was lost, remove the member-issuer setting, which would keep the node from
            // accepting a new key from a later CA rotation.
            QuorumFiles.write(
                    staging.config(node.node()),
                    trust.canSign(QuorumAuthority.MEMBERS)
                            ? buildConfig(node)
                            : buildConfig(node).replaceFirst("(?m)^  member-issuer: .*\n", ""));
        }
        if (!Files.exists(layout.accessYaml())) {
            QuorumFiles.write(staging.accessYaml(), QuorumFiles.renderAccessYaml(context.clusterId()));
        }
        if (!Files.exists(layout.clientYaml())
                || !ClientContext.load(layout.clientYaml()).equals(context)) {
            QuorumFiles.write(staging.clientYaml(), context.toYaml(layout.directory()));
        }
        // This marker says that all nodes have run before, so that an empty data directory is treated as data loss.
        QuorumFiles.write(staging.servedMarker(), "");
        return new TrustSummary(trust.describe(), trust.problems());
    }

    private Stream<Path> templatesFor(NodeSpec node) {
        return Stream.concat(Stream.of(layout.node(node.node())), templateDirectories.stream());
    }

    /** Returns the host names in a former certificate that are not a node's own, such as a load balancer's. */
    private List<String> formerSharedHosts() throws IOException {
        for (Path template : templateDirectories) {
            Path file = template.resolve("tls/server.pem");
            if (Files.exists(file) && Files.exists(template.resolve("server.yaml"))) {
                String config = Files.readString(template.resolve("server.yaml"));
                return PeerIdentity.of(certificate(file)).hosts().stream()
                        .filter(host -> !config.contains("host: " + host + ","))
                        .toList();
            }
        }
        return List.of();
    }

    public static X509Certificate certificate(Path file) throws IOException {
        try {
            return Pem.certificate(Files.readString(file));
        } catch (CertificateException e) {
            throw new IOException(file + " cannot be used: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the node's configuration: a former one with the new member list, or a default one if every former one was
     * edited so that it cannot be adapted.
     */
    private String buildConfig(NodeSpec node) throws IOException {
        List<Mapping> members = nodes.stream().map(NodeYaml::member).toList();
        String config = new NodeYaml(context.clusterId(), context.name(), node, members).renderForInitialNode();
        for (Path file : templatesFor(node)
                .map(template -> template.resolve("server.yaml"))
                .filter(Files::exists)
                .toList()) {
            String template = Files.readString(file).replace("\r\n", "\n");
            Matcher membersMatcher = MEMBERS.matcher(template);
            if (LostFiles.isUsableTemplate(template) && template.contains("tls/raft.pem") && membersMatcher.find()) {
                String section = YamlWriter.print(
                        Mapping.of("members", members.stream().map(Inline::new).toList()));
                config = LostFiles.buildConfig(node, membersMatcher.replaceFirst(Matcher.quoteReplacement(section)));
                break;
            }
            String warning = "The settings in " + file
                    + " are not carried over, because the file differs from the layout that quorum init"
                    + " generates. Copy any custom settings to the new server.yaml.";
            if (!warnings.contains(warning)) {
                warnings.add(warning);
            }
        }
        return config.replaceFirst("initial-state: \\w+", "initial-state: existing");
    }

    /** Moves the former files to the given directory and the staged ones into place. Rolls back on failure. */
    public void install(Path oldFilesDirectory) throws IOException {
        List<Path> obsoletePaths = new ArrayList<>();
        List<Path> stagedFiles = new ArrayList<>();
        for (String node : new NodeMarks(layout).nodes()) {
            // Move a former node's whole directory aside if it is not in the new quorum, and otherwise only its
            // "removed" marker, if any.
            boolean isStillMember = nodes.stream().anyMatch(item -> item.node().equals(node));
            obsoletePaths.add(isStillMember ? layout.removedMarker(node) : layout.node(node));
        }
        try (Stream<Path> files = Files.walk(staging.directory(), 2)) {
            // Replace only the staged entries within a node's directory, so that its logs and other files stay.
            files.filter(file -> Files.isRegularFile(file)
                            || staging.directory().relativize(file).getNameCount() == 2)
                    .sorted()
                    .forEach(stagedFiles::add);
        }
        stagedFiles.forEach(file ->
                obsoletePaths.add(layout.directory().resolve(staging.directory().relativize(file))));
        Deque<Map.Entry<Path, Path>> undoLog = new ArrayDeque<>();
        try {
            for (Path file : obsoletePaths) {
                Path name = layout.directory().relativize(file);
                if (Files.isRegularFile(file)
                        && Files.isRegularFile(staging.directory().resolve(name))) {
                    // Copy instead of moving, so that a recovery that is killed here can be repeated.
                    SecretFiles.createDirectories(Layout.directoryOf(oldFilesDirectory.resolve(name)));
                    Files.copy(
                            file,
                            oldFilesDirectory.resolve(name),
                            StandardCopyOption.COPY_ATTRIBUTES,
                            LinkOption.NOFOLLOW_LINKS);
                    undoLog.push(Map.entry(file, oldFilesDirectory.resolve(name)));
                } else {
                    move(file, oldFilesDirectory.resolve(name), undoLog);
                }
            }
            for (Path file : stagedFiles) {
                move(file, layout.directory().resolve(staging.directory().relativize(file)), undoLog);
            }
        } catch (IOException e) {
            for (Map.Entry<Path, Path> move : undoLog) {
                Files.move(move.getValue(), move.getKey(), StandardCopyOption.ATOMIC_MOVE);
            }
            throw e;
        }
    }

    private static void move(Path from, Path to, Deque<Map.Entry<Path, Path>> undoLog) throws IOException {
        if (Files.exists(from, LinkOption.NOFOLLOW_LINKS)) {
            SecretFiles.createDirectories(Layout.directoryOf(to));
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            undoLog.push(Map.entry(from, to));
        }
    }
}
