package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code omnirelay doctor} before a quorum exists, while it serves, and when it is down. */
class DoctorIT {
    private static final int BASE_PORT = TestPorts.base(1);

    @TempDir
    Path directory;

    private Cli.Result run(String... args) {
        return new Cli(directory).run(args);
    }

    @AfterEach
    void down() {
        run("quorum", "down");
    }

    /** Result and subject of each finding of a check. */
    private static List<String> found(Cli.Result json, String check) {
        List<String> found = new ArrayList<>();
        json.out()
                .lines()
                .filter(line -> line.contains("\"check\": \"" + check + "\""))
                .forEach(line ->
                        found.add(line.replaceAll(".*\"subject\": \"([^\"]*)\", \"result\": \"(\\w+)\".*", "$2 $1")));
        return found;
    }

    private Cli.Result mesh(String line) {
        return run(("mesh " + line).split(" "));
    }

    private void checkOpenService() {
        mesh("peers create pay-1 --role payments --label app=pay --endpoint http=10.0.0.7:80");
        assertThat(mesh("services put pay --selector app=pay --port 81").err()).contains("any role can join");
        assertThat(run("doctor", "--json").out()).contains("mesh services restrict pay --role payments");
        String grant = "access bindings create --principal shop --role mesh.operate --peer-role shop";
        assertThat(mesh(grant).exitCode()).isNotZero();

        assertThat(mesh("services restrict pay --role payments").exitCode()).isZero();
        assertThat(mesh(grant).exitCode()).isZero();
        assertThat(mesh("services resolve pay").out()).contains("10.0.0.7:81");

        String locks = "access bindings create --id cron --principal cron --rpc Campaign,KeepAlive";
        assertThat(mesh(locks + " --role mesh.operate").exitCode()).isZero();
        assertThat(run("doctor", "--json").out()).contains(locks + " --lock NAME");
        assertThat(mesh(locks + " --lock report").exitCode()).isZero();
        assertThat(found(run("doctor", "--json"), "isolation")).containsExactly("well quorum");
    }

    private void checkApplicationCredential() {
        String web = directory.resolve("web").toString();
        Cli.Result grant =
                run("mesh", "access", "grant", "web", "--as", "service", "--role", "web", "--context-out", web);
        assertThat(grant.exitCode()).as(grant.err()).isZero();

        Cli.Result report = run("doctor", "--json", "--context", web);
        assertThat(report.exitCode()).as(report.out()).isZero();
        assertThat(found(report, "majority")).containsExactly("unknown quorum");
        assertThat(found(report, "udp")).containsExactly("well node-1");
        assertThat(run("quorum", "status", "--context", web).exitCode()).isEqualTo(3);
        assertThat(run("top", "--context", web).exitCode()).isEqualTo(3);
        Cli.Result restart = run("quorum", "restart", "--exec", "true", "--context", web);
        assertThat(restart.exitCode()).as(restart.err()).isEqualTo(3);
    }

    /** A running node answers for itself, and gives the findings that the installed server gives without its help. */
    private void checkEditedSettings() throws IOException {
        Path file = directory.resolve("quorum/node-1/server.yaml");
        String text = Files.readString(file);
        Path reader = directory.resolve("reader");
        new Cli(directory).ok("mesh", "access", "grant", "ada", "--as", "reader", "--context-out", reader.toString());
        for (String name : List.of("node-1", "tls", "access.yaml")) {
            Files.createSymbolicLink(
                    reader.resolve(name), directory.resolve("quorum").resolve(name));
        }

        Files.writeString(file, text + "limits: {leader-wait-ms: never}\n");
        assertThat(configurationFindings(reader)).singleElement().asString().contains("warning", "'never' is not");

        Files.writeString(
                file, text.replace("tls/raft.key", "tls/server.key") + "raft: {election-timeout-min-ms: 400}\n");
        assertThat(String.join("\n", configurationFindings(reader)))
                .contains("tls.raft: ", "raft.election-timeout-min-ms is 400");

        Path moved = Files.move(file, directory.resolve("moved.yaml"));
        Cli.Result missing = run("doctor", "--json");
        Files.move(moved, file);
        assertThat(missing.exitCode()).isEqualTo(1);
        assertThat(found(missing, "settings")).containsExactly("warning node-1");
        Files.writeString(file, text);
    }

    private List<String> configurationFindings(Path reader) {
        Cli.Result asked = run("doctor", "--json", "-v");
        Cli.Result notAsked = run("doctor", "--json", "-v", "--context", reader.toString());
        assertThat(asked.err()).contains("CheckSettings: node=node-1");
        assertThat(notAsked.err()).doesNotContain("CheckSettings");
        assertThat(configurationLines(notAsked, reader))
                .isEqualTo(configurationLines(asked, directory.resolve("quorum")));
        return configurationLines(asked, directory.resolve("quorum"));
    }

    private static List<String> configurationLines(Cli.Result json, Path context) {
        return json.out()
                .lines()
                .filter(line -> line.matches(".*\"check\": \"(settings|tls)\".*"))
                .map(line -> line.replace(context.toString(), "DIR"))
                .toList();
    }

    @Test
    void doctor_reportsWhatIsWrong_whateverRuns() throws Exception {
        Cli.Result before = run("doctor", "--json");
        assertThat(before.exitCode()).as(before.out() + before.err()).isIn(0, 1);
        assertThat(found(before, "majority")).containsExactly("unknown quorum");
        assertThat(found(before, "disk-speed")).singleElement().asString().doesNotStartWith("unknown");
        assertThat(directory).as("it changes nothing").isEmptyDirectory();

        Cli.Result up = run("quorum", "up", "--nodes", "1", "--base-port", "" + BASE_PORT, "--wait", "180");
        assertThat(up.exitCode()).as(up.err()).isZero();
        Cli.Result running = run("doctor", "--json");
        assertThat(running.out()).contains("\"serves\": true");
        for (String check : List.of("lag", "settings", "tls", "udp")) {
            assertThat(found(running, check)).as(check).containsExactly("well node-1");
        }
        for (String check : List.of("majority", "clock", "version", "authority", "capacity", "isolation")) {
            assertThat(found(running, check)).as(check).containsExactly("well quorum");
        }
        assertThat(found(running, "certificate"))
                .containsExactly("well node-1", "well " + directory.resolve("quorum/client.yaml"));
        assertThat(run("doctor").out().lines()).noneMatch(line -> line.length() > 80);

        checkOpenService();
        checkApplicationCredential();
        checkEditedSettings();

        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Path context = Files.writeString(
                elsewhere.resolve("client.yaml"),
                Files.readString(directory.resolve("quorum/client.yaml"))
                        .replace("\"tls/", "\"../quorum/tls/")
                        .replace("\"admin.token", "\"../quorum/admin.token"));
        Cli.Result remote = run("doctor", "--json", "--context", context.toString());
        assertThat(found(remote, "lag")).containsExactly("well node-1");
        assertThat(found(remote, "disk-speed")).containsExactly("unknown node-1");

        // An administrator's directory has the files of a node that runs from another directory on this machine.
        Path copy = directory.resolve("copy");
        Files.createDirectories(copy.resolve("node-1"));
        for (String name : List.of("client.yaml", "admin.token", "access.yaml", "node-1/server.yaml")) {
            Files.copy(directory.resolve("quorum").resolve(name), copy.resolve(name));
        }
        for (String name : List.of("tls", "node-1/tls")) {
            Files.createSymbolicLink(
                    copy.resolve(name), directory.resolve("quorum").resolve(name));
        }
        Cli.Result fromCopy = run("doctor", "--json", "--context", copy.toString());
        assertThat(found(fromCopy, "settings")).containsExactly("well node-1");
        assertThat(found(fromCopy, "ports")).isEmpty();

        run("quorum", "down");
        try (ServerSocket other = new ServerSocket(BASE_PORT + 2, 1, InetAddress.getByName("127.0.0.1"))) {
            Cli.Result down = run("doctor", "--json");
            assertThat(down.exitCode()).isEqualTo(9);
            assertThat(found(down, "member")).containsExactly("warning node-1");
            assertThat(found(down, "tls")).containsExactly("well node-1");
            assertThat(found(down, "ports")).containsExactly("warning node-1");
            assertThat(down.out()).contains("another program is using port " + other.getLocalPort());
            assertThat(found(down, "certificate")).contains("well node-1");
        }
    }
}
