package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshkit.process.BackgroundProcess;
import io.meshkit.testing.Await;
import io.omnirelay.cli.installation.Installation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Nodes on hosts whose addresses change, that have a proxy for the internet, or that are hardened. */
@Tag("nightly")
class HostsIT {
    private final int port = TestPorts.base(1);
    private final Map<Integer, BackgroundProcess> nodes = new HashMap<>();

    @TempDir
    Path directory;

    private Cli cli;
    private int starts;

    @BeforeEach
    void cli() {
        cli = new Cli(directory).with("OMNIRELAY_CONTEXT", quorum().toString());
    }

    @AfterEach
    void stop() throws Exception {
        for (BackgroundProcess node : nodes.values()) {
            node.kill();
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void memberWithANewAddress_startsWhileDnsHasTheOldOne_andIsFoundWithoutTheProxy() throws Exception {
        Path hosts =
                Files.writeString(directory.resolve("hosts"), "127.0.1.1 pod-1\n127.0.1.2 pod-2\n127.0.1.3 pod-3\n");
        init("pod-1,pod-2,pod-3");
        // The proxy never answers, so members that used it would not become ready.
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<String> flags = List.of(
                    "-Djdk.net.hosts.file=" + hosts,
                    "-Dhttps.proxyHost=127.0.0.1",
                    "-Dhttps.proxyPort=" + proxy.getLocalPort());
            start(1, server(1, flags, "--set", "listen.host=127.0.1.1"));
            start(2, server(2, flags, "--set", "listen.host=127.0.1.2"));
            awaitLog(2, "StartSequence: Ready");

            nodes.get(2).kill();
            start(2, server(2, flags, "--set", "listen.host=127.0.2.2"));
            awaitLog(2, "StartSequence: Started");
            Files.writeString(hosts, Files.readString(hosts).replace("127.0.1.2", "127.0.2.2"));

            awaitLog(2, "StartSequence: Ready");
        }
    }

    @Test
    void changedAddress_isReportedByTheCheckAndByDoctor() throws Exception {
        init("127.0.0.1");
        start(1, server(1, List.of()));
        awaitLog(1, "StartSequence: Ready");
        assertThat(check()).doesNotContain("stored at");
        nodes.get(1).kill();

        Files.writeString(config(1), Files.readString(config(1)).replace("" + (port + 2), "" + (port + 7)));

        String difference = "configured at 127.0.0.1:" + (port + 7) + " but stored at 127.0.0.1:" + (port + 2);
        assertThat(check()).contains(difference, "quorum recover --from DIR --host");
        assertThat(cli.run("doctor", "--json").out()).contains(difference);

        // Now the check fails, because the certificate lacks the new host.
        Files.writeString(config(1), Files.readString(config(1)).replace("127.0.0.1", "127.0.0.31"));
        assertThat(cli.run("doctor", "--json").out()).contains("configured at 127.0.0.31:");
    }

    @Test
    void temporaryDirectoryWithNoexec_doesNotKeepANodeFromStarting() throws Exception {
        assumeTrue(
                new ProcessBuilder("sh", "-c", "unshare -rm true").start().waitFor() == 0,
                "this machine does not allow mount namespaces");
        init("127.0.0.1");
        Path temporary = Files.createDirectory(directory.resolve("noexec"));
        List<String> command = new ArrayList<>(List.of(
                "unshare",
                "-rm",
                "sh",
                "-c",
                "mount -t tmpfs -o noexec none \"$0\" && exec \"$@\"",
                temporary.toString()));
        command.addAll(server(1, List.of("-Djava.io.tmpdir=" + temporary)));

        start(1, command);

        awaitLog(1, "StartSequence: Ready");
    }

    private Path quorum() {
        return directory.resolve("quorum");
    }

    private Path config(int node) {
        return quorum().resolve("node-" + node).resolve("server.yaml");
    }

    private void init(String hosts) {
        cli.ok("quorum", "init", "--data", quorum().toString(), "--host", hosts, "--base-port", "" + port);
    }

    private List<String> server(int node, List<String> flags, String... arguments) {
        return Installation.ofProcess()
                .command(
                        Installation.SERVER,
                        Stream.concat(Stream.of("--config", config(node).toString()), Stream.of(arguments))
                                .toList(),
                        flags,
                        "OPTIONS",
                        Map.of("OPTIONS", Cli.NODE_OPTIONS));
    }

    private String check() throws Exception {
        Process check = new ProcessBuilder(server(1, List.of(), "--check"))
                .redirectErrorStream(true)
                .start();
        String printed = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(check.waitFor()).as(printed).isZero();
        return printed;
    }

    private void start(int node, List<String> command) throws IOException {
        Path log = directory.resolve("start-" + ++starts + ".log");
        nodes.put(node, BackgroundProcess.start(new BackgroundProcess.Spec(command, directory, log, Map.of())));
    }

    private void awaitLog(int node, String text) {
        Await.every(100)
                .untilAsserted(() ->
                        assertThat(nodes.get(node).lastLines(200)).asString().contains(text));
    }
}
