package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.testing.Await;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionOperation;
import io.meshkit.v1.TransactionServiceGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Releases and purges on three processes, with a node that is killed. */
@Timeout(600)
class ConfigReleaseIT {
    @TempDir
    Path directory;

    private Cli cli;

    @BeforeEach
    void up() {
        cli = new Cli(directory);
        cli.ok("quorum", "up", "--base-port", Integer.toString(TestPorts.base(3)), "--wait", "180");
    }

    @AfterEach
    void down() {
        cli.ok("quorum", "down");
    }

    private String config(String command) {
        return cli.ok(("mesh config " + command + " --timeout 60s").split(" "));
    }

    private void write(String command, String content) throws IOException {
        config(command + " -f " + Files.writeString(directory.resolve("new.conf"), content));
    }

    /** Returns the directory of the node. */
    private Path killLeader() throws IOException {
        Path quorum = directory.resolve("quorum");
        try (MeshKitClient client = MeshKitClient.open(ClientContext.load(quorum))) {
            Path pid = quorum.resolve(client.quorum().status().getLeader()).resolve("pid");
            ProcessHandle process = ProcessHandle.of(
                            Long.parseLong(Files.readString(pid).strip()))
                    .orElseThrow();
            assertThat(process.destroyForcibly()).isTrue();
            process.onExit().join();
            return pid.getParent();
        }
    }

    private static List<Path> filesWith(Path directory, String text) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            }
        } catch (NoSuchFileException | UncheckedIOException e) {
            if (!(e instanceof NoSuchFileException || e.getCause() instanceof NoSuchFileException)) {
                throw e;
            }
            // A node has removed a file meanwhile.
            return filesWith(directory, text);
        }
        return found;
    }

    private static long purgedNodes(Path quorum) throws IOException {
        return filesWith(quorum, "Removed purged content").stream()
                .filter(file -> file.endsWith("console.log"))
                .count();
    }

    @Test
    void purgedValue_leavesTheFilesOfAllNodes_alsoOfOneThatWasDown() throws Exception {
        String secret = "8fK2qLx7Zp3WvN5t";
        Path quorum = directory.resolve("quorum");
        write("put db", secret);
        cli.ok("quorum", "snapshot");
        Path backups = Files.createDirectory(directory.resolve("backups"));
        cli.ok("mesh", "backup", "save", backups.toString());
        Path leaked = filesWith(backups, "").getFirst();
        write("put db", "clean");
        assertThat(filesWith(quorum, secret))
                .anyMatch(file -> file.toString().endsWith(".sst"))
                .anyMatch(file -> file.toString().contains("log_"));
        // The others' padding does not fill this node's log file.
        Files.writeString(
                killLeader().resolve("server.yaml"),
                "raft: {log-segment-bytes-max: 33554432}\n",
                StandardOpenOption.APPEND);

        Cli.Result purge = cli.run("mesh config purge db --all --reason leak --yes".split(" "));
        assertThat(purge.err()).contains(": finished", ": no answer", "may still have the content");
        assertThat(purge.exitCode()).isEqualTo(6);
        assertThat(purgedNodes(quorum)).isEqualTo(2);
        cli.ok("quorum", "up", "--wait", "180");
        Await.until(() -> purgedNodes(quorum) == 3);

        // A refused write must not reach the Raft log.
        assertThatThrownBy(() -> write("put db", secret)).hasMessageContaining("was purged");
        write("put db --request-id used", "clean");
        assertThatThrownBy(() -> write("put db --request-id used", secret)).hasMessageContaining("request id");
        write("release db --steps 50", "candidate");
        assertThatThrownBy(() -> write("put db", secret)).hasMessageContaining("is being released");
        assertThatThrownBy(() -> write("release db", secret)).hasMessageContaining("is being released");
        cli.ok("mesh", "config", "abort", "db");
        cli.ok("mesh policies put tickets --rpc PutConfig --config db --require-ticket".split(" "));
        assertThatThrownBy(() -> write("put db --allow-purged", secret)).hasMessageContaining("policy tickets");
        cli.ok("mesh policies delete tickets --yes".split(" "));
        try (MeshKitClient client = MeshKitClient.open(ClientContext.load(quorum))) {
            TransactRequest transaction = TransactRequest.newBuilder()
                    .addOperations(TransactionOperation.newBuilder()
                            .setPutConfig(PutConfigRequest.newBuilder()
                                    .setName("db")
                                    .setText(client.config().get("db").getText().toBuilder()
                                            .setContent(secret))))
                    .build();
            assertThatThrownBy(() ->
                            client.call(TransactionServiceGrpc.getTransactMethod(), transaction, CallSettings.DEFAULT))
                    .hasMessageContaining("was purged");
        }
        assertThat(filesWith(quorum, secret)).isEmpty();
        assertThat(cli.ok("mesh", "audit", "verify")).contains("content was purged from 2");
        cli.ok("quorum", "hash");

        cli.ok("mesh", "backup", "save", backups.toString());
        assertThat(cli.run("quorum", "recover", "--from", leaked.toString(), "--dry-run")
                        .err())
                .contains("purged version of config db");
        cli.ok("quorum", "recover", "--from", leaked.toString(), "--dry-run", "--restore-purged");
    }

    @Test
    @Tag("nightly")
    void badVersion_reachesOnlyTheFirstStepOf20Instances_andIsWithdrawn_afterTheLeaderIsKilled() throws Exception {
        write("put web", "good");
        Path outputs = Files.createDirectory(directory.resolve("instances"));
        Path seen = Files.createDirectory(directory.resolve("seen"));
        Path leaderKilled = directory.resolve("killed");
        // The instance takes the bad version, and its reload fails only once the leader is dead.
        String reload = "grep -q good \"$CONFIG_FILE\" || { cp \"$CONFIG_FILE\" " + seen + "; until test -e "
                + leaderKilled + "; do sleep 0.1; done; false; }";
        List<Thread> instances = IntStream.range(0, 20)
                .mapToObj(i -> Thread.ofPlatform()
                        .start(() -> cli.run(
                                "mesh",
                                "config",
                                "sync",
                                "web",
                                "--out",
                                outputs + "/" + i,
                                "--exec",
                                reload,
                                "--exec-timeout",
                                "5m")))
                .toList();
        try {
            Await.until(() -> config("status web").contains("20 of 20"));
            write("release web --wait 1s", "bad");
            Await.until(() -> !filesWith(seen, "bad").isEmpty());
            killLeader();
            Files.createFile(leaderKilled);

            Await.until(() -> config("status web").contains("Version 2 was aborted")
                    && filesWith(outputs, "good").size() == 20);
            assertThat(filesWith(seen, "bad")).hasSize(1);
        } finally {
            for (Thread instance : instances) {
                instance.interrupt();
                instance.join();
            }
        }
    }
}
