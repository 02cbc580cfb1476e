package io.omnirelay.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.raft.AppliedRow;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.Table;
import io.meshkit.storage.rocksdb.RocksDbStore;
import io.omnirelay.cli.Cli;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.SecretFiles;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The quorum that a release has left, in a scratch copy. Its ports are fixed by its Raft configuration, so no other
 * test may use them: 26440 to 26539 for the first release, and 100 higher for each later one.
 */
final class ReleasedQuorum implements AutoCloseable {
    /**
     * Time passes while a directory lies in the repository, and a leader would act on it: it would compact the
     * journal, mark suspect peers as left, and remove peers that have left. It would also record refused calls. Then
     * nothing could be compared.
     */
    private static final String NOTHING_BY_ITSELF = """
            journal: {age-max-ms: 0}
            leases: {suspect-grace-ms: 86400000, remove-left-peers: false}
            denials: {flush-interval-ms: 0}
            """;

    private static final Duration VALIDITY = Duration.ofDays(30);

    private final Path scratch;
    private final Path directory;
    private final Cli cli;

    private ReleasedQuorum(Path scratch) {
        this.scratch = scratch;
        this.directory = scratch.resolve("quorum");
        this.cli = new Cli(scratch.resolve("state"));
    }

    static ReleasedQuorum unpack(Release release, String archive, Path scratch) throws Exception {
        release.unpack(archive, scratch);
        ReleasedQuorum quorum = new ReleasedQuorum(scratch);
        for (Endpoint node : quorum.context().endpoints()) {
            Files.writeString(
                    quorum.directory.resolve(node.node()).resolve("server.yaml"),
                    NOTHING_BY_ITSELF,
                    StandardOpenOption.APPEND);
        }
        if (quorum.hasAgedCertificate()) {
            quorum.renewCertificates();
        }
        return quorum;
    }

    /** Opens a node's store in an unpacked archive. That changes its files, so use a copy. */
    static OrderedStore openStore(Path unpacked, String node) throws IOException {
        Path stores = unpacked.resolve("quorum").resolve(node).resolve("data/db");
        List<Table> tables = Stream.concat(RegistryStateMachine.TABLES.stream(), Stream.of(AppliedRow.TABLE))
                .toList();
        try (Stream<Path> files = Files.list(stores)) {
            return RocksDbStore.open(files.filter(Files::isDirectory).findAny().orElseThrow(), tables);
        }
    }

    /** Runs a command about this quorum, which must succeed, and returns what it says. */
    String ok(String... args) {
        Cli.Result result = run(args);
        assertThat(result.exitCode()).as("%s: %s", List.of(args), result.err()).isZero();
        return result.out();
    }

    Cli.Result run(String... args) {
        return cli.run(args);
    }

    void up() {
        ok("quorum", "up", "--data", directory.toString(), "--wait", "180");
    }

    void down() {
        ok("quorum", "down", "--data", directory.toString());
    }

    @Override
    public void close() {
        run("quorum", "down", "--data", directory.toString());
    }

    /** As its administrator, by certificate. */
    ClientContext context() {
        return ClientContext.load(directory);
    }

    /** As whoever has the token. */
    ClientContext context(Path token) {
        ClientContext admin = context();
        return new ClientContext(admin.name(), admin.clusterId(), admin.endpoints(), admin.ca(), null, null, token);
    }

    Path adminToken() {
        return directory.resolve("admin.token");
    }

    /** What clients had of the quorum when it was stopped; of the first release there is nothing. */
    Optional<Path> handedOut(String name) {
        return Optional.of(scratch.resolve("handed-out").resolve(name)).filter(Files::exists);
    }

    /** A node renews its certificate after more than half of its lifetime, and that would change the state. */
    private boolean hasAgedCertificate() throws IOException, GeneralSecurityException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".pem")).toList()) {
                try (InputStream pem = new FileInputStream(file.toFile())) {
                    X509Certificate certificate = (X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(pem);
                    Instant start = certificate.getNotBefore().toInstant();
                    Duration lifetime =
                            Duration.between(start, certificate.getNotAfter().toInstant());
                    if (start.plus(lifetime.dividedBy(2)).isBefore(Instant.now())) {
                        return true;
                    }
                }
            }
            return false;
        }
    }

    /** As its operators do before they end: new ones, by the quorum's own authorities. */
    void renewCertificates() throws IOException, GeneralSecurityException {
        Path tls = directory.resolve("tls");
        CertificateAuthority clients = authority(tls, "ca");
        CertificateAuthority members = authority(tls, "raft-ca");
        String trustDomain = "spiffe://" + context().clusterId();
        write(
                tls,
                "admin",
                clients.issue(CertificateRequest.forClient("admin", trustDomain + "/operator/admin", VALIDITY)));
        for (Endpoint node : context().endpoints()) {
            String spiffeId = trustDomain + "/node/" + node.node();
            List<String> hosts = List.of(node.host());
            Path own = directory.resolve(node.node()).resolve("tls");
            write(own, "server", clients.issue(CertificateRequest.forServer(node.node(), hosts, spiffeId, VALIDITY)));
            write(own, "raft", members.issue(CertificateRequest.forNode(node.node(), hosts, spiffeId, VALIDITY)));
            if (Files.exists(own.resolve("link.pem"))) {
                write(
                        own,
                        "link",
                        clients.issue(CertificateRequest.forClient("link", trustDomain + "/region/link", VALIDITY)));
            }
        }
    }

    private static CertificateAuthority authority(Path tls, String name) throws IOException, GeneralSecurityException {
        return CertificateAuthority.load(
                Files.readString(tls.resolve(name + ".pem")), Files.readString(tls.resolve(name + ".key")));
    }

    private static void write(Path tls, String name, Credential credential) throws IOException {
        SecretFiles.write(tls.resolve(name + ".pem"), credential.certificatePem());
        SecretFiles.write(tls.resolve(name + ".key"), credential.privateKeyPem());
    }
}
