package io.meshkit.server;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static io.meshkit.server.process.QuorumFiles.READER_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.SharedQuorum;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.client.OmniRelayChannel;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One node, asked by a REST client that knows nothing of ours. */
class RestTest {

    private static TestQuorum quorum;
    private static Rest rest;

    @BeforeAll
    static void start(@SharedQuorum(nodes = 1) TestQuorum shared) throws Exception {
        quorum = shared;
        rest = new Rest(quorum, "node-1");
    }

    @AfterAll
    static void stop() {
        if (rest != null) {
            rest.close();
        }
    }

    private static HttpResponse<String> admin(String method, String path, String body, String... headers)
            throws Exception {
        return rest.call(ADMIN_TOKEN, method, path, body, headers);
    }

    private static void assertProblem(HttpResponse<String> response, int status, String code) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.headers().firstValue("content-type")).contains("application/problem+json");
        assertThat(response.body()).contains("\"code\":\"" + code + "\"");
    }

    @Test
    void record_registeredReadChangedAndRead_showsEachChange() throws Exception {
        HttpResponse<String> created = admin(
                "POST",
                "/meshkit/peers",
                "{\"peer\":{\"id\":\"gw-1\",\"role\":\"gateway\"}}",
                "idempotency-key",
                "create-gw-1");
        assertThat(created.statusCode()).as(created.body()).isEqualTo(200);
        String etag = created.headers().firstValue("etag").orElseThrow();

        HttpResponse<String> read = rest.call(READER_TOKEN, "GET", "/meshkit/peers/gw-1", "");
        assertThat(read.statusCode()).isEqualTo(200);
        assertThat(read.body())
                .contains("\"role\":\"gateway\"")
                .containsPattern("\"updatedBy\":\"spiffe://[^\"]+/operator/admin\"");
        assertThat(read.headers().firstValue("etag")).contains(etag);
        assertThat(read.headers().firstValue("x-meshkit-node")).contains("node-1");
        assertThat(read.headers().firstValue("x-meshkit-role")).contains("leader");

        HttpResponse<String> unchanged =
                rest.call(READER_TOKEN, "GET", "/meshkit/peers/gw-1", "", "if-none-match", etag);
        assertThat(unchanged.statusCode()).isEqualTo(304);

        HttpResponse<String> cordoned = admin("POST", "/meshkit/peers/gw-1:cordon", "{}", "if-match", etag);
        assertThat(cordoned.statusCode()).as(cordoned.body()).isEqualTo(200);
        assertProblem(admin("POST", "/meshkit/peers/gw-1:uncordon", "{}", "if-match", etag), 412, "REVISION_MISMATCH");
    }

    @Test
    void put_ifNoneMatch_createsOnly() throws Exception {
        String quota = "{\"shardsMax\":5}";
        HttpResponse<String> created = admin("PUT", "/meshkit/quotas/once", quota, "if-none-match", "*");
        assertThat(created.statusCode()).as(created.body()).isEqualTo(200);
        assertProblem(admin("PUT", "/meshkit/quotas/once", quota, "if-none-match", "*"), 412, "ALREADY_EXISTS");
        String etag = created.headers().firstValue("etag").orElseThrow();
        assertProblem(admin("PUT", "/meshkit/quotas/once", quota, "if-none-match", etag), 412, "ALREADY_EXISTS");
        assertThat(admin("PUT", "/meshkit/quotas/once", quota, "if-match", etag).statusCode())
                .isEqualTo(200);
    }

    @Test
    void mergePatch_mergesLabels_andRemovesByNull() throws Exception {
        String labels = "{\"meta\":{\"labels\":{\"tier\":\"edge\",\"team\":\"a\"}}";
        admin("POST", "/meshkit/peers", "{\"peer\":" + labels + ",\"id\":\"merged\",\"zone\":\"z\"}}");
        HttpResponse<String> patched = admin(
                "PATCH",
                "/meshkit/peers/merged",
                "{\"zone\":null,\"meta\":{\"labels\":{\"tier\":null,\"new\":\"1\"}}}",
                "content-type",
                "application/merge-patch+json");
        assertThat(patched.statusCode()).as(patched.body()).isEqualTo(200);
        assertThat(patched.body())
                .contains("\"labels\":{\"new\":\"1\",\"team\":\"a\"}")
                .contains("\"zone\":\"\"");
        HttpResponse<String> nothing =
                admin("PATCH", "/meshkit/peers/merged", "{}", "content-type", "application/merge-patch+json");
        assertThat(nothing.body()).contains("\"changed\":false");

        assertThat(admin("PATCH", "/meshkit/peers/merged", labels + "}").body())
                .as("plain JSON merges too")
                .contains("\"new\":\"1\"");
        HttpResponse<String> replaced = admin("PATCH", "/meshkit/peers/merged?updateMask=meta.labels", labels + "}");
        assertThat(replaced.body()).contains("\"labels\":{\"team\":\"a\",\"tier\":\"edge\"}");
    }

    @Test
    void sameIdempotencyKey_again_isAnsweredOnce() throws Exception {
        String body = "{\"peer\":{\"id\":\"once\",\"role\":\"worker\"}}";
        HttpResponse<String> first = admin("POST", "/meshkit/peers", body, "idempotency-key", "once-1");
        HttpResponse<String> second = admin("POST", "/meshkit/peers", body, "idempotency-key", "once-1");

        assertThat(second.statusCode()).isEqualTo(200);
        assertThat(second.headers().firstValue("x-meshkit-revision"))
                .isEqualTo(first.headers().firstValue("x-meshkit-revision"));
        assertThat(second.body()).contains("\"replayed\":true");
    }

    @Test
    void credential_missingWrongOrTooNarrow_isRefused() throws Exception {
        assertProblem(rest.call("", "GET", "/meshkit/peers", ""), 401, "UNAUTHENTICATED");
        assertProblem(rest.call("mkr_wrong", "GET", "/meshkit/peers", ""), 401, "UNAUTHENTICATED");
        assertProblem(rest.call(READER_TOKEN, "POST", "/meshkit/peers/gw-1:cordon", "{}"), 403, "FORBIDDEN");
    }

    @Test
    void record_unknown_isNotFound() throws Exception {
        assertProblem(admin("GET", "/meshkit/peers/nobody", ""), 404, "NOT_FOUND");
        assertProblem(admin("POST", "/meshkit/peers/nobody:cordon", "{}"), 404, "NOT_FOUND");
        assertProblem(admin("GET", "/meshkit/nothing", ""), 404, "NOT_FOUND");
    }

    @Test
    void body_malformedUnknownFieldOrOversized_isRefused() throws Exception {
        assertProblem(admin("POST", "/meshkit/peers", "{\"peer\":"), 400, "INVALID_REQUEST");
        HttpResponse<String> unknown = admin("POST", "/meshkit/peers", "{\"peer\":{\"id\":\"a\",\"rolle\":\"x\"}}");
        assertProblem(unknown, 400, "INVALID_REQUEST");
        assertThat(unknown.body()).contains("rolle");
        HttpResponse<String> large =
                admin("POST", "/meshkit/peers", "{\"peer\":{\"id\":\"" + "x".repeat(2 << 20) + "\"}}");
        assertProblem(large, 413, "LIMIT_EXCEEDED");
    }

    @Test
    void plainResources_openOnesTellNothing_othersNeedObserve() throws Exception {
        assertThat(rest.call("", "GET", "/", "").body())
                .contains("\"openapi\":\"/openapi.json\"")
                .contains("\"/meshkit/peers\"");
        assertThat(rest.call("", "GET", "/livez", "").body()).isEqualTo("ok\n");
        assertThat(rest.call("", "GET", "/readyz", "").statusCode()).isEqualTo(200);
        assertThat(rest.call("", "GET", "/healthz", "").body()).isEqualTo("ok\n");
        assertThat(rest.call(READER_TOKEN, "GET", "/healthz", "").body()).contains("\"role\":\"leader\"");
        assertProblem(rest.call("", "GET", "/metrics", ""), 401, "UNAUTHENTICATED");
        assertProblem(rest.call("mkr_wrong", "GET", "/healthz", ""), 401, "UNAUTHENTICATED");
        assertThat(rest.call(READER_TOKEN, "GET", "/openapi.json", "").body()).contains("/meshkit/peers/{id}:cordon");
    }

    @Test
    void metrics_afterACall_countIt() throws Exception {
        admin("GET", "/meshkit/peers", "");

        // A call is counted after its response has been sent.
        Await.every(50)
                .untilAsserted(() -> assertThat(
                                rest.call(READER_TOKEN, "GET", "/metrics", "").body())
                        .containsPattern(
                                "meshkit_requests_total\\{code=\"OK\",transport=\"http2\",verb=\"ListPeers\"} [1-9]")
                        .containsPattern("meshkit_request_duration_seconds_count\\{verb=\"ListPeers\"} [1-9]")
                        .contains("meshkit_raft_role{role=\"leader\"} 1")
                        .containsPattern("meshkit_raft_applied_index \\d")
                        .containsPattern("omnirelay_requests_total\\{.*method=\"meshkit.v1.PeerService/ListPeers\"")
                        .contains("meshkit_raft_read_rounds_total"));
    }

    @ParameterizedTest
    @CsvSource({"grpc, v1", "grpc, v1alpha", "https, v1", "https, v1alpha"})
    void reflection_needsACredential_butHealthIsOpen(String port, String version) throws Exception {
        QuorumFiles.Member member = quorum.member("node-1");
        ManagedChannel channel = OmniRelayChannel.builder(
                        "127.0.0.1", port.equals("grpc") ? member.grpc() : member.https())
                .tls(TlsMaterial.trusting(quorum.files().clientCaPem()))
                .build();
        try {
            var anonymous = ServerReflectionGrpc.newStub(channel);
            var reader = TestQuorum.as(READER_TOKEN, anonymous);
            var list = ServerReflectionRequest.newBuilder().setListServices("");

            assertThatThrownBy(() -> reflect(anonymous, version, list)).hasMessageContaining("UNAUTHENTICATED");
            assertThat(reflect(reader, version, list).getListServicesResponse().getServiceList())
                    .extracting(ServiceResponse::getName)
                    .contains("meshkit.v1.PeerService", "grpc.reflection." + version + ".ServerReflection");
            assertThat(reflect(
                                    reader,
                                    version,
                                    ServerReflectionRequest.newBuilder().setFileContainingSymbol("meshkit.v1.Peer"))
                            .hasFileDescriptorResponse())
                    .isTrue();
            assertThat(HealthGrpc.newBlockingStub(channel)
                            .check(HealthCheckRequest.getDefaultInstance())
                            .getStatus())
                    .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        } finally {
            channel.shutdownNow();
        }
    }

    /** Both versions have the same messages. */
    private static ServerReflectionResponse reflect(
            ServerReflectionGrpc.ServerReflectionStub stub, String version, ServerReflectionRequest.Builder request) {
        var method = ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
                .setFullMethodName("grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo")
                .build();
        return ClientCalls.blockingUnaryCall(stub.getChannel(), method, stub.getCallOptions(), request.build());
    }
}
