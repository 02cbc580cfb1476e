package io.omnirelay.agent.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.meshkit.api.DownReasons;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.server.EmbeddedNode;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.ProbeSpec;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The reasons that a real node stores, for a monitor with the credential of a service. */
@Timeout(120)
@Slow
class ServiceMonitorTest {
    private static EmbeddedNode node;
    private static Cli admin;
    private static MeshKitClient client;
    private static MeshKitClient operator;

    @BeforeAll
    static void startNode(@TempDir Path state) throws Exception {
        Path quorum = state.resolve("quorum");
        Path web = state.resolve("web");
        admin = new Cli(state).with("OMNIRELAY_CONTEXT", quorum.toString());
        admin.ok("quorum", "init", "--data", "" + quorum, "--host", "127.0.0.1", "--base-port", "" + TestPorts.base(1));
        node = new EmbeddedNode(quorum.resolve("node-1/server.yaml"));
        Await.until(node::isReady);
        // It is refused until the new quorum has raised its feature level.
        String[] grant = {"mesh", "access", "grant", "web", "--as=service", "--role=web", "--context-out", "" + web};
        Await.until(() -> admin.run(grant).exitCode() == 0);
        operator = MeshKitClient.open(ClientContext.load(quorum.resolve("client.yaml")));
        client = MeshKitClient.open(ClientContext.load(web.resolve("client.yaml")));
    }

    @AfterAll
    static void stopNode() {
        client.close();
        operator.close();
        node.close();
    }

    @Test
    void reason_followsTheChecks_untilACleanStop(@TempDir Path directory) throws Exception {
        Path problem = Files.writeString(directory.resolve("problem"), "\033[31mno\ndisk");
        try (ServiceMonitor monitor = monitor("a", "! cat '" + problem + "' 2>/dev/null")) {
            Await.until(() -> peer("a").hasDown());
            assertThat(why("a"))
                    .startsWith("check failed: command: exit code 1: ")
                    .endsWith("no disk");

            Files.delete(problem);
            Await.until(() -> peer("a").getStatus() == PeerStatus.PEER_STATUS_ALIVE);
            assertThat(peer("a").hasDown()).isFalse();

            Files.move(Files.writeString(directory.resolve("next"), "no database"), problem);
            Await.until(() -> peer("a").hasDown());
            assertThat(admin.ok("mesh", "peers", "get", "a")).contains("check_failed", "no database", "since");
            assertThat(admin.ok("mesh", "audit", "list", "--kind", "peer")).contains("check failed");

            monitor.stop(Duration.ZERO).join();
            assertThat(why("a")).isEqualTo("stopped");
        }
    }

    @Test
    void commandThatNeverBecameHealthy_isRecordedOnlyIfItCrashed() {
        try (ServiceMonitor crashed = monitor("b", "false");
                ServiceMonitor finished = monitor("c", "false")) {
            crashed.exited(3).join();
            finished.exited(0).join();
        }

        assertThat(why("b")).isEqualTo("process exited: exit code 3");
        assertThat(peer("c")).matches(peer -> peer.getId().isEmpty() || DownReasons.isCleanStop(peer));
    }

    @Test
    void crash_leavesAnotherProcessWithTheSameIdAlone() {
        Peer working = client.peers().register(description("d")).getPeer();

        try (ServiceMonitor crashed = monitor("d", "false")) {
            crashed.exited(3).join();
        }

        assertThat(peer("d")).isEqualTo(working);
    }

    @Test
    void unusableAddress_isAcceptedWithAWarning() {
        Peer.Builder peer = description("e").toBuilder();
        for (String address : List.of("0.0.0.0:80", "[::]:80", "127.0.0.256:80", "127.0.0.1:80", "localhost:80")) {
            peer.addEndpointsBuilder().setTransport("http").setAddress(address);
        }
        List<String> log = new ArrayList<>();

        LocalService.verify(
                List.of(new LocalService(peer.build(), Duration.ofMinutes(1), List.of())), client, log::add);

        assertThat(log)
                .filteredOn(line -> line.contains("gets no calls"))
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("e: warning: the endpoint 0.0.0.0:80"),
                        line -> assertThat(line).contains("[::]:80"),
                        line -> assertThat(line).contains("127.0.0.256:80"));
    }

    private static ServiceMonitor monitor(String id, String command) {
        ProbeSpec timing = ProbeSpec.newBuilder()
                .setInterval(Durations.fromMillis(200))
                .setTimeout(Durations.fromSeconds(60))
                .build();
        List<ProbeSpec> checks = List.of(HealthChecks.parse("command:" + command));
        return ServiceMonitor.start(
                client, LocalService.of(description(id), Duration.ofMinutes(1), checks, timing), _ -> {});
    }

    private static Peer description(String id) {
        return Peer.newBuilder().setId(id).setRole("web").build();
    }

    private static String why(String id) {
        return DownReasons.describe(peer(id).getDown());
    }

    private static Peer peer(String id) {
        return operator.peers()
                .list(ListPeersRequest.getDefaultInstance())
                .filter(peer -> peer.getId().equals(id))
                .findFirst()
                .orElse(Peer.getDefaultInstance());
    }
}
