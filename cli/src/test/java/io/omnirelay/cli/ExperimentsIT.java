package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.process.BackgroundProcess;
import io.meshkit.process.Omnirelay;
import io.meshkit.testing.Await;
import io.omnirelay.cli.report.Inbox;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Agent and experiments on a quorum of real processes. The shipped scenarios, with every fault, run nightly. */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Order(2)
@Tag("nightly")
class ExperimentsIT {
    private static final int BASE_PORT = TestPorts.base(3);

    @TempDir
    static Path directory;

    private static final List<BackgroundProcess> CHILDREN = new ArrayList<>();
    private static Cli cli;
    private static MeshKitClient client;

    @BeforeAll
    static void start() {
        cli = new Cli(directory);
        ok("quorum up --chaos --base-port " + BASE_PORT);
        ok("mesh access grant agent --as reader --context-out", path("reader"));
        client = MeshKitClient.open(ClientContext.load(directory.resolve("quorum/client.yaml")));
    }

    @AfterEach
    void endChildren() throws InterruptedException {
        for (BackgroundProcess child : CHILDREN) {
            child.kill();
        }
    }

    @AfterAll
    static void stop() {
        ok("quorum down");
        client.close();
    }

    private static String path(String name) {
        return directory.resolve(name).toString();
    }

    private static String[] words(String line, String... more) {
        return Stream.concat(Stream.of(line.split(" ")), Stream.of(more)).toArray(String[]::new);
    }

    private static String ok(String line, String... more) {
        Cli.Result result = cli.run(words(line, more));
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.out();
    }

    /** All that it prints, with single blanks. */
    private static String said(String line, String... more) {
        Cli.Result result = cli.run(words(line, more));
        return (result.out() + result.err()).replaceAll("\\s+", " ");
    }

    private static void await(String part, String line, String... more) throws InterruptedException {
        Await.every(200).alias(line).until(() -> said(line, more), said -> said.contains(part));
    }

    /** Waits until the quorum bears it: the machine may be busy. */
    private static String experiment(String plan) throws InterruptedException {
        String line = "mesh experiments start " + plan + " --reason test --yes";
        await("dry run, would change", line + " --dry-run");
        return line;
    }

    private static void spawn(String line, String... more) throws IOException {
        CHILDREN.add(Omnirelay.launcherIn(Path.of(System.getProperty("omnirelay.home")))
                .withStateDirectory(directory)
                .start(directory.resolve("children.log"), words(line, more)));
    }

    private static void awaitFault(String node, boolean active) throws InterruptedException {
        while (true) {
            try {
                if (client.quorum()
                                .status(node, Duration.ofSeconds(5))
                                .getChaos()
                                .getActive()
                        == active) {
                    return;
                }
            } catch (RegistryException e) {
                assertThat(e.code().retryable()).isTrue();
            }
            Thread.sleep(50);
        }
    }

    private static void kill(String node) throws IOException {
        ProcessHandle process = ProcessHandle.of(
                        Long.parseLong(Files.readString(directory.resolve("quorum/" + node + "/pid"))
                                .strip()))
                .orElseThrow();
        process.destroyForcibly();
        process.onExit().join();
    }

    private static String page(String address) throws Exception {
        try (InputStream in = URI.create("http://" + address).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    @Order(1)
    void shippedProbes_passWithTheRightsOfAReader() throws Exception {
        await("written", "mesh probes run canary");
        Path patient = Files.writeString(
                directory.resolve("all.yaml"),
                Files.readString(Path.of("../deploy/chaos/probes.yaml"))
                        .replace(", timeout: 30s", "")
                        .replace("latencyMax: 1s", "latencyMax: 1m")
                        .replace("kind:", "timeout: 2m, kind:"));

        assertThat(ok("probe run --once --output wide --config", patient.toString(), "--context", path("reader")))
                .contains(
                        "RPCs answer",
                        "6 streams open",
                        "negotiated http3",
                        "negotiated http2",
                        "3 nodes reported a change");
    }

    @Test
    @Order(2)
    void agent_alertsOnAnExperiment_andOnItsOwnFile() throws Exception {
        try (Inbox inbox = new Inbox()) {
            String probes = "notify: " + inbox.yaml()
                    + "\nprobes: [{name: tls, kind: transport, interval: 500ms, params: {node: node-2, transport: http2}}]";
            Path file = Files.writeString(directory.resolve("probes.yaml"), probes);
            String address = "127.0.0.1:" + (BASE_PORT + 9);
            spawn(
                    "probe run --listen " + address + " --config",
                    file.toString(),
                    "--data",
                    path("agent"),
                    "--context",
                    path("reader"));
            ok(experiment("certificate --target node-2 --for 10m --tolerance 30s --no-wait"));
            assertThat(inbox.mails.take()).contains("tls is failing");
            assertThat(page(address + "/omnirelay/control/probes"))
                    .contains("\"tls\"")
                    .containsIgnoringCase("failing");
            assertThat(page(address + "/metrics")).contains("# TYPE meshkit_probe_", "probe=\"tls\"");

            Files.writeString(file, "probes: [{kind: nothing}]");
            ok("mesh experiments stop");

            assertThat(inbox.webhook.posts.take()).contains("tls is failing");
            assertThat(inbox.mails.take()).contains("tls is healthy");
            assertThat(directory.resolve("children.log"))
                    .content()
                    .contains("the probes are unchanged", "probe 'nothing'");
            assertThat(Path.of(ok("probe report --data", path("agent")).strip()))
                    .content()
                    .contains("<td>tls</td>");
        }
    }

    @Test
    @Order(3)
    void experimenterAgentAndTarget_areKilled_andTheFaultDoesNotComeBack() throws Exception {
        spawn("probe run --config ../deploy/chaos/probes.yaml --data", path("agent"), "--context", path("reader"));
        spawn(experiment("latency --delay 20ms --target node-3 --for 20s --tolerance 30s"));
        awaitFault("node-3", true);

        endChildren();
        kill("node-3");
        ok("quorum up");

        await("completed", "mesh experiments status");
        assertThat(client.quorum()
                        .status("node-3", Duration.ofMinutes(1))
                        .getChaos()
                        .getExperiment())
                .isZero();
        assertThat(said("mesh audit list --kind experiment --output wide"))
                .contains("StartExperiment", "StopExperiment", "EndExperiment");
    }

    @Test
    @Order(4)
    void guards_holdInADryRunToo_andTheSettingIsAudited() throws Exception {
        String dryRun = "mesh experiments start restart --reason test --dry-run";
        assertThat(said(dryRun + " --target leader,follower")).contains("not a minority");
        assertThat(said(dryRun + " --context", path("reader"))).contains("mesh.admin");
        assertThat(said(experiment("restart").replace(" --yes", ""))).contains("not confirmed");

        String follower = client.quorum().status().getLeader().equals("node-1") ? "node-2" : "node-1";
        Path config = directory.resolve("quorum/" + follower + "/server.yaml");
        String enabled = Files.readString(config);
        Files.writeString(config, enabled.replace("enabled: true", "enabled: false"));
        ok("server reload");
        await("chaos.enabled is off on " + follower, dryRun);
        await("chaos.enabled", "mesh audit list --rpc NoteReload --json");
        Files.writeString(config, enabled);
        ok("server reload");
    }

    @Test
    @Order(5)
    void anotherMemberDies_andTheTargetLiftsItsFaultWithoutAMajority() throws Exception {
        String leader = client.quorum().status().getLeader();
        String target = leader.equals("node-1") ? "node-2" : "node-1";
        ok(experiment("loss --percent 100 --for 15m --no-wait --target " + target));
        await("refused by chaos experiment", "mesh probes list --timeout 1s --node " + target);

        kill(leader);

        await("the steady-state check failed", "mesh experiments status");
        awaitFault(target, false);
        assertThat(said("mesh experiments start restart --reason test --yes --target " + target))
                .contains(leader + " does not answer");
    }
}
