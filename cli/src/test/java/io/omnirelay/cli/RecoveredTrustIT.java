package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.server.EmbeddedNode;
import io.meshkit.storage.DurableFiles;
import io.meshkit.testing.Await;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Rotations, renewals and recoveries of a node that has only its own files. */
@Tag("nightly")
@Timeout(600)
class RecoveredTrustIT {
    @TempDir
    Path directory;

    private Cli cli;
    private EmbeddedNode node;

    private String path(String name) {
        return directory.resolve(name).toString();
    }

    @BeforeEach
    void start() throws Exception {
        int port = TestPorts.base(1);
        cli = new Cli(directory.resolve("state")).with("OMNIRELAY_CONTEXT", path("quorum"));
        assertThat(cli.ok("quorum", "init", "--data", path("quorum"), "--host", "127.0.0.1", "--base-port", "" + port))
                .contains("off site");
        deploy();
        cli.ok("mesh", "access", "grant", "web", "--as", "service", "--role", "web", "--context-out", path("token"));
        SecretFiles.write(
                directory.resolve("join"),
                cli.ok("mesh", "bootstrap", "issue-token", "--role", "web", "--secret-only"));
        cli.ok(
                "mesh",
                "bootstrap",
                "join",
                "--server",
                "127.0.0.1:" + port,
                "--token-file",
                path("join"),
                "--spiffe-id",
                "workload/web/w",
                "--out",
                path("workload"));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void rotationsAfterTheBackup_surviveTwoRecoveries_andALaterRotationAndRevocation() throws Exception {
        save();
        copy("quorum", "before");
        assertThat(cli.run("quorum", "ca", "rotate", "workload").err()).contains("off-site copy");
        renew();
        assertThat(cli.run("quorum", "ca", "rotate", "workload").exitCode()).isEqualTo(6);
        renew();
        cli.ok("quorum", "ca", "rotate", "workload");

        // Only the running node knows that this copy is out of date.
        Map<Path, String> files = modified("before");
        Cli.Result outdated = check("before", "backups");
        assertThat(outdated.exitCode()).isEqualTo(6);
        assertThat(outdated.err()).contains("out of date", "issuer.key", "lock out every workload");
        assertThat(modified("before")).isEqualTo(files);
        assertThat(check("quorum", "backups").out()).contains("1 workload(s), even if", "would succeed");

        cli.ok("quorum", "ca", "rotate", "client", "--clients-ready");
        for (int i = 0; i < 2; i++) {
            recover("backups");
            assertWork("quorum", "token", "workload");
            assertThat(whoAmI(certificateOnly("before"))).isNotZero();
            copy("workload", "unrecorded");
            renew();
        }

        cli.run("quorum", "ca", "rotate", "member");
        cli.ok("quorum", "ca", "fetch", "--context", path("token"));
        renew();
        cli.ok("quorum", "ca", "rotate", "member", "--clients-ready", "--force");
        cli.ok("quorum", "ca", "fetch", "--context", path("workload"));
        assertWork("quorum", "token", "workload");
        Files.copy(directory.resolve("quorum/tls/ca.pem"), trustOf("unrecorded"), StandardCopyOption.REPLACE_EXISTING);
        assertWork("unrecorded");
        cli.ok("mesh", "bootstrap", "revoke-certificate", "--spiffe-id", "workload/web/w", "--yes");
        assertThat(cli.run("mesh", "whoami", "--context", path("unrecorded")).err())
                .contains("revoked");
    }

    @Test
    void survivorsDataAlone_andABackup_eachKnowTheRetiredCa() throws Exception {
        copy("quorum", "before");
        cli.ok("quorum", "ca", "rotate", "raft");
        save();
        renew();
        node.close();
        copy("host/node-1/data", "copied/data");

        for (String source : List.of("copied/data", "backups")) {
            assertThat(check("before", source).err()).contains("out of date", "raft-ca.key");
        }

        recover("backups", "--lost-renewals", "none");
        assertWork("quorum", "token");
        assertThat(cli.run("mesh", "whoami", "--context", path("workload")).err())
                .contains("recovery lost the record");
    }

    @Test
    void runningQuorumWhoseMemberCaTheCopyDoesNotKnow_failsTheCheck_andIsNotRecovered() throws Exception {
        save();
        copy("quorum", "before");
        cli.ok("quorum", "ca", "rotate", "member", "--clients-ready", "--force");
        // The rotation does not wait for this, because another CA signed the node's first certificate.
        Await.until("the node has a certificate of the new CA", () -> whoAmI("before") == 3);

        Cli.Result check = check("before", "backups");
        assertThat(check.exitCode()).isEqualTo(6);
        assertThat(check.err()).contains("out of date", "node-1 is running");
        assertThat(cli.run("quorum", "recover", "--data", path("before"), "--from", path("backups"), "--no-start", "-y")
                        .err())
                .contains("has not lost its majority");
    }

    private void save() {
        cli.ok("mesh", "backup", "save", path("backups") + "/");
    }

    private void renew() {
        cli.ok("mesh", "bootstrap", "renew", path("workload"));
    }

    private Cli.Result check(String quorum, String source) {
        return cli.run("quorum", "recover", "--data", path(quorum), "--from", path(source), "--dry-run", "--strict");
    }

    private void recover(String source, String... options) throws Exception {
        node.close();
        Stream<String> command =
                Stream.of("quorum", "recover", "--data", path("quorum"), "--from", path(source), "--no-start", "--yes");
        cli.ok(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
        deploy();
    }

    private int whoAmI(String context) {
        return cli.run("mesh", "whoami", "--context", path(context), "--timeout", "2s")
                .exitCode();
    }

    private void assertWork(String... contexts) {
        for (String context : contexts) {
            cli.ok("mesh", "whoami", "--context", path(context));
        }
    }

    private Path trustOf(String context) throws IOException {
        return ClientContext.load(directory.resolve(context).resolve("client.yaml"))
                .ca();
    }

    /** A copy of that directory's context that has no token, and trusts the current CAs. */
    private String certificateOnly(String quorum) throws IOException {
        copy(quorum, "retired");
        Path yaml = directory.resolve("retired/client.yaml");
        Files.writeString(yaml, Files.readString(yaml).replaceFirst("(?m)^.*admin\\.token.*\n", ""));
        Files.copy(directory.resolve("quorum/tls/ca.pem"), trustOf("retired"), StandardCopyOption.REPLACE_EXISTING);
        return "retired";
    }

    private void deploy() throws Exception {
        for (String file : List.of("access.yaml", "tls/ca.pem", "tls/raft-ca.pem", "node-1")) {
            copy("quorum/" + file, "host/" + file);
        }
        node = new EmbeddedNode(directory.resolve("host/node-1/server.yaml"));
        Await.every(50).alias("the node is ready").until(node::isReady);
    }

    private void copy(String source, String target) throws IOException {
        Path from = directory.resolve(source);
        Path to = directory.resolve(target);
        if (Files.exists(to)) {
            DurableFiles.deleteTree(to);
        }
        Files.createDirectories(to.getParent());
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private Map<Path, String> modified(String name) throws IOException {
        Map<Path, String> times = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory.resolve(name))) {
            for (Path file : files.toList()) {
                times.put(file, Files.getLastModifiedTime(file).toString());
            }
        }
        return times;
    }
}
