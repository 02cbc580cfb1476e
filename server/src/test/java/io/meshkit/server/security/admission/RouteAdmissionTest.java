package io.meshkit.server.security.admission;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static io.meshkit.server.process.QuorumFiles.READER_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.ClientCalls;
import io.meshkit.server.node.RouteTable;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegisterPeerRequest;
import io.omnirelay.transport.Route;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class RouteAdmissionTest {
    @TempDir
    Path directory;

    @Test
    void routeWithoutARule_stopsTheNodeFromStarting() {
        List<Route> routes = List.of(new Route("/new", request -> Route.Response.text(200, "")));

        assertThatThrownBy(() -> RouteAdmission.requireMatch(routes, List.of())).hasMessageContaining("GET /new");
    }

    @Test
    void everyRoute_countsAgainstTheRate_butHealthChecksAreAnswered() throws Exception {
        Map<String, String> settings = Map.of("admission", "{identity-ops-per-second: 1, identity-burst-ops: 20}");
        try (TestQuorum quorum = TestQuorum.inJvm(directory, 1, settings);
                Rest rest = new Rest(quorum, "node-1")) {
            for (RouteRule route : RouteTable.all()) {
                if (!route.kind().hasPriority()) {
                    Await.every(1)
                            .alias(route.path())
                            .until(() -> rest.call(READER_TOKEN, route.method(), route.path(), "")
                                            .statusCode()
                                    == 429);
                }
            }
            var reflection = TestQuorum.as(READER_TOKEN, ServerReflectionGrpc.newStub(quorum.channel("node-1")));
            Await.every(1)
                    .untilAsserted(() -> assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(
                                    reflection.getChannel(),
                                    ServerReflectionGrpc.getServerReflectionInfoMethod(),
                                    reflection.getCallOptions(),
                                    ServerReflectionRequest.newBuilder()
                                            .setListServices("")
                                            .build()))
                            .hasMessageContaining("calls per second"));

            for (int i = 0; i < 25; i++) {
                assertThat(rest.call("", "GET", "/livez", "").statusCode()).isEqualTo(200);
                assertThat(rest.call(READER_TOKEN, "GET", "/healthz", "").body())
                        .contains("appliedIndex");
                assertThat(HealthGrpc.newBlockingStub(quorum.channel("node-1"))
                                .check(HealthCheckRequest.getDefaultInstance())
                                .getStatus()
                                .name())
                        .isEqualTo("SERVING");
            }
        }
    }

    @Test
    void targets_areBoundedInWhatTheyReadAndReturn_andAllChargesAreReturned() throws Exception {
        Map<String, String> settings = Map.of("admission", "{unsent-bytes-max: 1048576}");
        try (TestQuorum quorum = TestQuorum.inJvm(directory, 1, settings);
                Rest rest = new Rest(quorum, "node-1")) {
            for (int i = 0; i < 80; i++) {
                register(
                        quorum,
                        "large",
                        i,
                        RecordMeta.newBuilder()
                                .putAllAnnotations(entries(60, 4_000))
                                .putLabels("team", "a"));
            }
            for (int i = 0; i < 200; i++) {
                register(quorum, "many", i, RecordMeta.newBuilder().putAllLabels(entries(60, 30)));
            }
            register(quorum, "other", 0, RecordMeta.newBuilder().putLabels("team", "b"));

            assertThat(rest.call(READER_TOKEN, "GET", "/prometheus/targets?service=large&service=other", "")
                            .body())
                    .contains("large-79", "peer_labels_truncated", "peer_label_team\":\"b");
            assertThat(rest.call(READER_TOKEN, "GET", "/prometheus/targets", "").body())
                    .contains("524288 bytes", "service=NAME");
            for (String gauge : List.of("calls", "memory_bytes", "unsent_bytes")) {
                Await.until(() -> rest.metric("meshkit_admission_" + gauge) == 0);
            }
        }
    }

    private static Map<String, String> entries(int count, int valueChars) {
        return IntStream.range(0, count).boxed().collect(Collectors.toMap(i -> "k" + i, i -> "v".repeat(valueChars)));
    }

    private static void register(TestQuorum quorum, String role, int number, RecordMeta.Builder meta) {
        Peer.Builder peer = Peer.newBuilder()
                .setId(role + "-" + number)
                .setRole(role)
                .setMeta(meta)
                .addEndpoints(PeerEndpoint.newBuilder().setTransport("http").setAddress("192.0.2.1:" + (number + 1)));
        var unused = TestQuorum.as(ADMIN_TOKEN, PeerServiceGrpc.newBlockingStub(quorum.channel("node-1")))
                .registerPeer(RegisterPeerRequest.newBuilder().setPeer(peer).build());
    }
}
