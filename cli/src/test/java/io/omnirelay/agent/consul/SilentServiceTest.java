package io.omnirelay.agent.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.server.EmbeddedNode;
import io.meshkit.server.runtime.clock.AdjustableClock;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** What DNS, the SDK, the Consul API and the operator's commands say when all peers of a service stop renewing. */
@Timeout(180)
@Slow
class SilentServiceTest {
    private final AdjustableClock clock = new AdjustableClock(NodeClock.system());
    private EmbeddedNode node;
    private Cli admin;
    private MeshKitClient client;
    private ConsulApiTest.Agent agent;
    private SimpleResolver dns;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        Path quorum = directory.resolve("quorum");
        int dnsPort = TestPorts.base(1);
        admin = new Cli(directory).with("OMNIRELAY_CONTEXT", quorum.toString());
        admin.ok("quorum", "init", "--data", "" + quorum, "--host", "127.0.0.1", "--base-port", "" + TestPorts.base(1));
        node = new EmbeddedNode(
                quorum.resolve("node-1/server.yaml"),
                List.of("dns.port=" + dnsPort, "leases.suspect-grace-ms=300000"),
                clock);
        Await.until(node::isReady);
        client = MeshKitClient.open(ClientContext.load(quorum.resolve("client.yaml")));
        Await.until(
                "the feature level is raised", () -> client.leases().summary().hasGuardHoldMax());
        agent = ConsulApiTest.Agent.start(client, "h1", "", directory);
        dns = new SimpleResolver(new InetSocketAddress("127.0.0.1", dnsPort));
    }

    @AfterEach
    void stop() {
        agent.close();
        client.close();
        node.close();
    }

    @Test
    void suspectPeers_areTheLastResortEverywhere_andAHoldIsExplained() {
        client.leases().keepAlive(List.of(register("127.0.0.1"), register("127.0.0.2")));

        clock.advance(Duration.ofMinutes(6));
        Await.until(() -> client.leases().summary().getSuspect() == 2);
        awaitCallsGoTo("127.0.0.1", "127.0.0.2");
        admin.ok("mesh", "peers", "create", "spare", "--role", "web", "--endpoint", "http=127.0.0.3:80");
        awaitCallsGoTo("127.0.0.3");
        client.peers().cordon("spare", MutationOptions.getDefaultInstance());
        awaitCallsGoTo("127.0.0.1", "127.0.0.2");

        clock.advance(Duration.ofMinutes(6));
        Await.until(() -> client.leases().summary().getHeld() == 2);
        for (Cli.Result result : List.of(admin.run("doctor"), admin.run("mesh", "services", "status"))) {
            assertThat(result.out().replaceAll("\\s+", " "))
                    .containsPattern("holding 2 overdue peers \\(web\\) until 2\\S+Z, because no keep-alive");
        }

        clock.advance(Duration.ofHours(1));
        awaitCallsGoTo();
    }

    private long register(String host) {
        Peer peer = Peer.newBuilder()
                .setId(host)
                .setRole("web")
                .addEndpoints(PeerEndpoint.newBuilder().setTransport("http").setAddress(host + ":80"))
                .build();
        return client.peers()
                .register(peer, Duration.ofMinutes(5), MutationOptions.getDefaultInstance())
                .getPeer()
                .getLease()
                .getId();
    }

    private void awaitCallsGoTo(String... hosts) {
        Await.every(50).untilAsserted(() -> {
            Message query = Message.newQuery(
                    org.xbill.DNS.Record.newRecord(Name.fromString("web.service.mesh.internal."), Type.A, DClass.IN));
            assertThat(dns.send(query).getSection(Section.ANSWER))
                    .as("DNS")
                    .extracting(answer -> answer.rdataToString())
                    .containsExactlyInAnyOrder(hosts);
            assertThat(client.serviceCache().get("web").candidates())
                    .as("SDK")
                    .extracting(endpoint -> endpoint.getAddress().replace(":80", ""))
                    .containsExactlyInAnyOrder(hosts);
            assertThat(agent.health("web?passing"))
                    .as("Consul API")
                    .extracting(instance -> instance.service().address())
                    .containsExactlyInAnyOrder(hosts);
        });
    }
}
