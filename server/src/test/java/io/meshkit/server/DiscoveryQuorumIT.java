package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.meshkit.server.discovery.xds.AdsClient;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestPorts;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What real nodes give out when they cannot know that it is current. */
@Timeout(300)
@Order(10)
class DiscoveryQuorumIT {
    private static final String ORDERS = "orders.service.mesh.internal";

    @Test
    void nodeWithoutAMajority_sendsXdsClientsAway_andKeepsAnsweringDns(@TempDir Path directory) throws Exception {
        try (TestQuorum quorum = TestQuorum.start(QuorumFiles.create(directory, 3, Map.of()), List.of("node-2"))) {
            RegisterPeerRequest peer = RegisterPeerRequest.newBuilder()
                    .setPeer(Peer.newBuilder()
                            .setId("a")
                            .setRole("orders")
                            .addEndpoints(PeerEndpoint.newBuilder()
                                    .setTransport("grpc")
                                    .setAddress("10.0.0.1:80")))
                    .build();
            quorum.stop("node-1");
            TestQuorum.eventually(() -> TestQuorum.as(
                            QuorumFiles.ADMIN_TOKEN, PeerServiceGrpc.newBlockingStub(quorum.channel("node-2")))
                    .registerPeer(peer));
            quorum.stop("node-3");
            quorum.process("node-2").pause();

            // It has missed the peer, and must not say that there is no such name.
            Dig dig = new Dig(TestPorts.find(1).getFirst());
            quorum.startInJvm("node-1", "dns.port=" + dig.port());
            dig.await(ORDERS, "status: ");
            assertThat(dig.ask(ORDERS)).contains("SERVFAIL");

            quorum.process("node-2").resume();
            quorum.awaitReady("node-1");
            dig.await(ORDERS, "10.0.0.1");
            AdsClient ads = new AdsClient(quorum.channel("node-1"), QuorumFiles.READER_TOKEN, false);
            assertThat(ads.want("endpoints", "orders").next("endpoints").ports("orders"))
                    .isEqualTo("{0=[80]}");
            ads.answer("endpoints", "no");
            ads.want("listener").accept("listener");
            try (Rest rest = new Rest(quorum, "node-1")) {
                assertThat(rest.call(QuorumFiles.READER_TOKEN, "GET", "/metrics", "")
                                .body())
                        .contains(
                                "meshkit_xds_streams 1",
                                "meshkit_xds_refusals_total{type=\"endpoints\"} 1",
                                "meshkit_service_findings{kind=\"refused\"} 1",
                                "meshkit_dns_queries_total{code=\"SERVFAIL\"}");
            }

            quorum.kill("node-2");
            assertThat(ads.end()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(dig.answers(ORDERS)).containsExactly("10.0.0.1");
        }
    }
}
