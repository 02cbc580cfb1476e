package io.meshkit.server.runtime.telemetry;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.TransportMode;
import io.meshkit.client.opentelemetry.OpenTelemetryObserver;
import io.meshkit.process.ExternalPrograms;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.server.runtime.telemetry.Collector.Received;
import io.meshkit.testing.Await;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.omnirelay.transport.client.session.SessionChannel;
import io.omnirelay.transport.client.session.SessionOptions;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.proto.trace.v1.Status.StatusCode;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Traces through a quorum, as a collector receives them. */
@Order(6)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TracingIT {
    /** The last two tests make this follower a process, to examine its loaded classes and its console. */
    private static final String SPARE = "node-3";

    @TempDir
    static Path directory;

    private static Collector collector;
    private static TestQuorum quorum;
    private static OpenTelemetrySdk application;
    private static String leader;
    private static String follower;

    @BeforeAll
    static void start() throws Exception {
        collector = new Collector();
        // The tests name the leader, so a busy machine must not elect another.
        quorum = TestQuorum.inJvm(
                directory,
                3,
                Map.of(
                        "raft",
                        "{election-timeout-min-ms: 8000, election-timeout-max-ms: 10000}",
                        "tracing",
                        "{endpoint: '" + collector.address() + "'}"));
        quorum.makeLeader("node-1");
        application = OpenTelemetrySdk.builder()
                .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
                .setTracerProvider(SdkTracerProvider.builder()
                        .addSpanProcessor(SimpleSpanProcessor.create(OtlpHttpSpanExporter.builder()
                                .setEndpoint(collector.address() + "/v1/traces")
                                .build()))
                        .build())
                .build();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        application.close();
        quorum.close();
        collector.close();
    }

    @BeforeEach
    void findRoles() throws InterruptedException {
        leader = quorum.leader();
        follower = quorum.nodes().stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private static Span work() {
        return application.getTracer("test").spanBuilder("work").startSpan();
    }

    private static String trace(Span span) {
        return span.getSpanContext().getTraceId();
    }

    /** Ends the span, and gives the header of a call within it. */
    private static String traceparent(Span span) {
        span.end();
        return "00-" + trace(span) + "-" + span.getSpanContext().getSpanId() + "-01";
    }

    private static int register(String node, String token, String peer, String traceparent) throws Exception {
        try (Rest rest = new Rest(quorum, node)) {
            return rest.call(
                            token,
                            "POST",
                            "/meshkit/peers",
                            "{\"peer\": {\"id\": \"" + peer + "\"}}",
                            "traceparent",
                            traceparent,
                            "idempotency-key",
                            peer)
                    .statusCode();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "HTTP3", "HTTP2"})
    void mutationAtAFollower_isTracedFromTheSdkToApply(TransportMode transport) throws Exception {
        Span work = work();
        try (MeshKitClient client = quorum.clientBuilder(ADMIN_TOKEN, List.of(follower))
                .transport(transport)
                .observer(new OpenTelemetryObserver(application))
                .build()) {
            try (var current = work.makeCurrent()) {
                client.peers()
                        .register(Peer.newBuilder().setId(trace(work)).build(), MutationOptions.getDefaultInstance());
            }
            work.end();
        }

        assertThat(collector.path(collector.await(trace(work), "apply")))
                .containsExactly(
                        "work",
                        "RegisterPeer",
                        follower + " RegisterPeer",
                        follower + " Forward",
                        leader + " Forward",
                        leader + " apply");
    }

    @Test
    void callsOfOneSession_eachHaveTheirOwnTrace() throws Exception {
        SessionChannel session = new SessionChannel(
                quorum.channel(leader),
                SessionOptions.DEFAULT.withEager(true),
                () -> header("authorization", "Bearer " + ADMIN_TOKEN));
        List<Span> works = List.of(work(), work());
        for (Span work : works) {
            TestQuorum.as(ADMIN_TOKEN, PeerServiceGrpc.newBlockingStub(session))
                    .withInterceptors(
                            MetadataUtils.newAttachHeadersInterceptor(header("traceparent", traceparent(work))))
                    .registerPeer(RegisterPeerRequest.newBuilder()
                            .setPeer(Peer.newBuilder().setId(trace(work)))
                            .build());
            assertThat(session.isOpen()).isTrue();
        }

        for (Span work : works) {
            assertThat(collector.path(collector.await(trace(work), "apply")))
                    .containsExactly("work", leader + " RegisterPeer", leader + " apply");
        }
    }

    private static Metadata header(String name, String value) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        return headers;
    }

    @Test
    @Order(Order.DEFAULT + 2)
    @Timeout(240)
    void collectorThatRefuses_isLogged_andFailsNoCall() throws Exception {
        quorum.makeProcess(SPARE);
        collector.answerWith(403);
        try {
            assertThat(register(SPARE, ADMIN_TOKEN, "refused", traceparent(work())))
                    .isEqualTo(200);
            Await.every(50).until(() -> quorum.process(SPARE).output().contains("HTTP status code 403"));
        } finally {
            collector.answerWith(200);
        }
    }

    @Test
    void mutationAtTheLeader_namesItsEntry_whichHoldsNoTrace() throws Exception {
        Span work = work();
        assertThat(register(leader, ADMIN_TOKEN, "by-rest", traceparent(work))).isEqualTo(200);

        Received commit = collector.await(trace(work), "commit");
        Received apply = collector.await(trace(work), "apply");
        assertThat(collector.path(commit)).containsExactly("work", leader + " RegisterPeer", leader + " commit");
        assertThat(commit.span().getEndTimeUnixNano())
                .isLessThanOrEqualTo(apply.span().getStartTimeUnixNano());
        try (Rest rest = new Rest(quorum, leader)) {
            assertThat(rest.call(ADMIN_TOKEN, "GET", "/meshkit/audit?kind=peer&name=by-rest", "")
                            .body())
                    .contains("\"logIndex\":"
                            + apply.attribute("meshkit.log_index").getIntValue() + ",");
        }
        String log = raftLog(leader);
        assertThat(Stream.of("by-rest", trace(work), apply.span().getTraceId().toString(StandardCharsets.ISO_8859_1))
                        .filter(log::contains))
                .containsExactly("by-rest");
    }

    private static String raftLog(String node) throws IOException {
        StringBuilder log = new StringBuilder();
        try (Stream<Path> files = Files.walk(quorum.member(node).directory())) {
            for (Path segment : files.filter(
                            file -> file.getFileName().toString().startsWith("log_"))
                    .toList()) {
                log.append(Files.readString(segment, StandardCharsets.ISO_8859_1));
            }
        }
        return log.toString();
    }

    @Test
    void readOfNothing_showsItsBarrier_andIsNoErrorOfTheServer() throws Exception {
        Span work = work();
        try (Rest rest = new Rest(quorum, follower)) {
            rest.call(ADMIN_TOKEN, "GET", "/meshkit/peers/nobody", "", "traceparent", traceparent(work));
        }

        assertThat(collector.path(collector.await(trace(work), "read barrier")))
                .containsExactly("work", follower + " GetPeer", follower + " read barrier");
        Received call = collector.await(trace(work), "GetPeer");
        assertThat(call.attribute("meshkit.error_code").getStringValue()).isEqualTo("NOT_FOUND");
        assertThat(call.span().getStatus().getCode()).isEqualTo(StatusCode.STATUS_CODE_UNSET);
    }

    @Test
    void unsampledMalformedAndUnauthenticated_makeNoSpan() throws Exception {
        Span unwanted = work();
        String header = traceparent(unwanted);
        assertThat(register(leader, ADMIN_TOKEN, "unsampled", header.replaceFirst("01$", "00")))
                .isEqualTo(200);
        assertThat(register(leader, ADMIN_TOKEN, "malformed", header.substring(0, 40)))
                .isEqualTo(200);
        assertThat(register(leader, "mkr_wrong", "stranger", header)).isEqualTo(401);

        // A node sends its spans in order.
        Span last = work();
        register(leader, ADMIN_TOKEN, "last", traceparent(last));
        collector.await(trace(last), "RegisterPeer");
        assertThat(collector.all())
                .filteredOn(each -> each.node().equals(leader))
                .noneMatch(each -> each.trace().equals(trace(unwanted)) || isOf(each, "malformed"));
    }

    private static boolean isOf(Received span, String requestId) {
        return span.attribute("meshkit.request_id").getStringValue().equals(requestId);
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void switchedOff_nodeLoadsNoClassOfIt_switchedOn_itBeginsTraces() throws Exception {
        Path config = quorum.member(SPARE).config();
        String tracing = Files.readString(config);
        restart(tracing.replaceFirst("(?m)^tracing:.*", ""));
        assertThat(register(SPARE, ADMIN_TOKEN, "untraced", traceparent(work())))
                .isEqualTo(200);
        List<String> whileOff = classesOfOpenTelemetry();

        restart(tracing.replace("{endpoint:", "{sampled-per-million: 1000000, endpoint:"));
        assertThat(register(SPARE, ADMIN_TOKEN, "sampled", "none")).isEqualTo(200);

        assertThat(whileOff).isEmpty();
        assertThat(classesOfOpenTelemetry()).isNotEmpty();
        assertThat(collector.path(collector.await(each -> isOf(each, "sampled"))))
                .startsWith(SPARE + " RegisterPeer");
    }

    private static void restart(String config) throws Exception {
        quorum.takeDown(SPARE);
        Files.writeString(quorum.member(SPARE).config(), config);
        quorum.startProcess(SPARE);
        quorum.awaitReady(SPARE);
    }

    private static List<String> classesOfOpenTelemetry() throws IOException, InterruptedException {
        String jcmd = ExternalPrograms.run(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(quorum.process(SPARE).pid()),
                "VM.class_hierarchy");
        List<String> classes = jcmd.lines().toList();
        assertThat(classes).anyMatch(line -> line.contains("RegistryNode"));
        return classes.stream()
                .filter(line -> line.contains("-io.opentelemetry."))
                .toList();
    }
}
