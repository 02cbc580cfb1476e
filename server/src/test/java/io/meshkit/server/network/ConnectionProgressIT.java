package io.meshkit.server.network;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.client.CallSettings;
import io.meshkit.client.Endpoint;
import io.meshkit.client.Informer;
import io.meshkit.client.LiveConfig;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.RetryPolicy;
import io.meshkit.client.TransportMode;
import io.meshkit.server.process.SharedQuorum;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WhoAmIRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An SDK client whose only endpoint is a TCP load balancer, behind which connections fall silent or are slow. */
@Timeout(180)
class ConnectionProgressIT {
    private static final String NODE = "node-1";

    /** Three seconds for each large document, which is longer than all limits on silence. */
    private static final int BYTES_PER_SECOND = 150_000;

    private static final int DOCUMENT_CHARS = 450_000;

    private static TestQuorum quorum;
    private static MeshKitClient admin;

    private final List<Integer> attempts = new CopyOnWriteArrayList<>();
    private TcpRelay relay;

    @BeforeAll
    static void start(@SharedQuorum(nodes = 1) TestQuorum shared) {
        quorum = shared;
        admin = quorum.clientBuilder(ADMIN_TOKEN).build();
        admin.config().put("random", randomDocument());
        admin.config().put("uniform", document("x".repeat(DOCUMENT_CHARS)));
    }

    @AfterAll
    static void stop() {
        admin.close();
    }

    @AfterEach
    void closeRelay() throws IOException {
        relay.close();
    }

    private static Struct randomDocument() {
        byte[] bytes = new byte[DOCUMENT_CHARS / 4 * 3];
        new Random(1).nextBytes(bytes);
        return document(Base64.getEncoder().encodeToString(bytes));
    }

    private static Struct document(String text) {
        return Struct.newBuilder()
                .putFields("text", Value.newBuilder().setStringValue(text).build())
                .build();
    }

    /** Returns a client that has made enough calls to know the node's usual speed. */
    private MeshKitClient client(TransportMode transport, Duration attemptTimeout) throws IOException {
        relay = new TcpRelay(
                transport == TransportMode.GRPC
                        ? quorum.member(NODE).grpc()
                        : quorum.member(NODE).https());
        MeshKitClient client = MeshKitClient.builder()
                .ca(quorum.member(NODE).directory().resolve("tls/server-ca.pem"))
                .bearerToken(() -> ADMIN_TOKEN)
                .settings(admin.settings())
                .endpoints(List.of(new Endpoint("balancer", "127.0.0.1", relay.port(), relay.port())))
                .transport(transport)
                .retryPolicy(new RetryPolicy(Duration.ofMillis(20), Duration.ofSeconds(1), attemptTimeout))
                .onCall(call -> {
                    if (call.method().endsWith("Config") && call.info() != null) {
                        attempts.add(call.info().attempts());
                    }
                })
                .build();
        for (int i = 0; i < 30; i++) {
            whoAmI(client, client.settings());
        }
        return client;
    }

    private static void whoAmI(MeshKitClient client, CallSettings settings) {
        client.call(QuorumServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance(), settings);
    }

    private static long list(MeshKitClient client, String name) {
        return client.config()
                .list(ListConfigRequest.newBuilder().setSearch(name).build())
                .count();
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "AUTO"})
    void silentConnection_isReplaced_forCallsAndWatches(TransportMode transport) throws Exception {
        String id = "after-silence-" + transport;
        try (MeshKitClient client = client(transport, Duration.ofHours(1));
                Informer<Peer> peers =
                        client.informer(WatchPeersRequest.getDefaultInstance()).start()) {
            Await.until(peers::hasSynced);

            relay.silence();
            admin.peers().register(Peer.newBuilder().setId(id).build());

            // gRPC's own keep-alive would end the connection only after this deadline.
            whoAmI(client, CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(18)));
            Await.until(() -> peers.get(id).isPresent());
            assertThat(relay.connections()).isGreaterThan(1);
        }
    }

    @Test
    void slowTransfers_areNeitherRepeatedNorCutShort() throws Exception {
        try (MeshKitClient client = client(TransportMode.GRPC, Duration.ofSeconds(2))) {
            relay.limit(BYTES_PER_SECOND);

            assertThat(list(client, "random")).isOne();
            client.config().put("uploaded", randomDocument());
            try (LiveConfig<Object> watched = client.config().watch("random", Object.class)) {
                assertThat(watched.isStale()).isFalse();
            }

            assertThat(attempts).containsOnly(1);
            assertThat(relay.connections()).isOne();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "HTTP2"})
    void largeResponse_isCompressed_onceTheNetworkHasProvedSlow(TransportMode transport) throws Exception {
        try (MeshKitClient client = client(transport, Duration.ofHours(1))) {
            Await.until("the client finds the network fast", () -> bytesToList(client) > DOCUMENT_CHARS);

            relay.limit(5 * BYTES_PER_SECOND);
            bytesToList(client);

            assertThat(bytesToList(client)).isLessThan(DOCUMENT_CHARS / 10);
        }
    }

    private long bytesToList(MeshKitClient client) {
        long before = relay.responseBytes();
        assertThat(list(client, "uniform")).isOne();
        return relay.responseBytes() - before;
    }
}
