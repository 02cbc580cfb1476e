package io.omnirelay.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.ListValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.testing.Await;
import io.omnirelay.session.v1.SessionCall;
import io.omnirelay.session.v1.SessionFrame;
import io.omnirelay.session.v1.SessionHeader;
import io.omnirelay.session.v1.SessionServiceGrpc;
import io.omnirelay.test.v1.BehaveRequest;
import io.omnirelay.test.v1.LibraryServiceGrpc;
import io.omnirelay.test.v1.MergeRequest;
import io.omnirelay.transport.ProbeClient.Transport;
import io.omnirelay.transport.RawCalls.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client that sends nonsense, stops sending or stops reading loses only its own calls. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CarelessClientTest {
    private static final String INVALID_ARGUMENT = "3";
    private static final String RESOURCE_EXHAUSTED = "8";
    private static final String SESSION =
            "/" + SessionServiceGrpc.getOpenMethod().getFullMethodName();
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final byte[] LARGE =
            BehaveRequest.newBuilder().setText("x".repeat(60_000)).build().toByteArray();

    private final CallProbe small = new CallProbe(TransportLimits.builder()
            .requestsInFlightMax(4)
            .requestBodyBytesInFlightMax(1 << 20)
            .streamBytesMax(256 << 10));
    private final CallProbe impatient =
            new CallProbe(TransportLimits.builder().writeTimeout(SHORT).bodyTimeout(Duration.ofMillis(500)));

    @AfterEach
    void check() throws Exception {
        small.assertEveryListenerEndsOnce();
        impatient.assertEveryListenerEndsOnce();
    }

    @AfterAll
    void stop() {
        small.close();
        impatient.close();
    }

    private static String ok(Kind kind) {
        return kind == Kind.REST ? "200" : "0";
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC_PORT", "GRPC_OVER_HTTPS"})
    void malformedMessages_areInvalidArguments(Kind kind) throws Exception {
        try (RawCalls client = new RawCalls(small, kind)) {
            List<byte[]> bodies = List.of(
                    new byte[0],
                    new byte[10],
                    new byte[3],
                    RawCalls.framed(0, 2, (byte) 0),
                    RawCalls.framed(2, 0),
                    RawCalls.framed(1, 1, (byte) 0));
            for (byte[] body : bodies) {
                assertThat(client.finish(client.open(small.script("answer")), body))
                        .as(Arrays.toString(body))
                        .isEqualTo(INVALID_ARGUMENT);
            }
            int gzip = client.open(small.script("answer"), "grpc-encoding", "gzip");
            assertThat(client.finish(gzip, RawCalls.framed(1, 1, (byte) 0))).isEqualTo(INVALID_ARGUMENT);
            assertThat(client.finish(client.open(small.script("answer")), RawCalls.framed(0, 2 << 20)))
                    .isEqualTo(RESOURCE_EXHAUSTED);
        }
    }

    @ParameterizedTest
    @EnumSource
    void oddHeaders_endTheCallOnce(Kind kind) throws Exception {
        try (RawCalls client = new RawCalls(small, kind)) {
            for (int i = 0; i < 10; i++) {
                assertThat(client.finish(client.open(small.script("hang"), "grpc-timeout", "1n"), client.body()))
                        .isIn("4", "504", RawCalls.RESET);
            }
            assertThat(client.finish(client.open(small.script("answer"), "grpc-timeout", "soon"), client.body()))
                    .isIn(INVALID_ARGUMENT, "400", RawCalls.RESET);
            assertThat(client.finish(client.open(small.script("answer"), "-bin", "eA"), client.body()))
                    .isEqualTo(ok(kind));

            int stream = client.open(small.script("answer"));
            client.send(stream, client.body());
            client.endWithTrailers(stream);
            assertThat(client.outcome(stream)).isEqualTo(ok(kind));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC_PORT", "GRPC_OVER_HTTPS"})
    void oddHeadersInSession_endTheCallOnce(Kind kind) throws Exception {
        try (RawCalls client = new RawCalls(small, kind)) {
            String script = small.script("answer");
            SessionFrame frame = SessionFrame.newBuilder()
                    .addHeaders(header("-bin", "x"))
                    .addCalls(sessionCall(1, small.script("hang")).setTimeoutNanos(1))
                    .addCalls(sessionCall(2, script))
                    .build();
            // A session ends only when all of its calls are answered.
            assertThat(client.finish(client.openPath(SESSION, ""), client.body(frame.toByteArray())))
                    .isEqualTo("0");
            assertThat(small.end(script)).isEqualTo("onComplete");
        }
    }

    private static SessionHeader header(String name, String value) {
        return SessionHeader.newBuilder()
                .setName(name)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    private static SessionCall.Builder sessionCall(long id, String script) {
        return SessionCall.newBuilder()
                .setId(id)
                .setMethod(CallProbe.BEHAVE)
                .addHeaders(header(CallProbe.HEADER, script));
    }

    @ParameterizedTest
    @EnumSource
    void unreadResponse_doesNotComplete_andIsReset(Kind kind) throws Exception {
        try (RawCalls client = new RawCalls(impatient, kind)) {
            String script = impatient.script("large");
            assertThat(client.finish(client.open(script), client.body())).isEqualTo(RawCalls.RESET);
            assertThat(impatient.end(script)).isEqualTo("onCancel");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC_PORT", "GRPC_OVER_HTTPS"})
    void unreadResponseInSession_isReset(Kind kind) throws Exception {
        try (RawCalls client = new RawCalls(impatient, kind)) {
            int session = client.openPath(SESSION, "");
            SessionFrame frame = SessionFrame.newBuilder()
                    .addCalls(sessionCall(1, impatient.script("large")))
                    .build();
            client.send(session, client.body(frame.toByteArray()));
            assertThat(client.outcome(session)).isEqualTo(RawCalls.RESET);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC_PORT", "GRPC_OVER_HTTPS", "GRPC_OVER_HTTP3"})
    void unreadStream_isNotReady_andIsResetAfterItsClose(Transport transport) throws Exception {
        try (ProbeClient client = new ProbeClient(impatient, transport)) {
            String script = impatient.script("flood");
            client.grpc(
                    LibraryServiceGrpc.getWatchBooksMethod().getFullMethodName(),
                    script,
                    LONG.multipliedBy(9),
                    1,
                    new byte[0]);
            assertThat(impatient.end(script)).isEqualTo("onCancel");
            assertThat(impatient.events(script)).contains("ready false");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC_PORT", "GRPC_OVER_HTTPS"})
    void requestThatNeverComes_timesOut(Kind kind) throws Exception {
        try (RawCalls client = new RawCalls(impatient, kind)) {
            assertThat(client.outcome(client.open(impatient.script("answer")))).isEqualTo(INVALID_ARGUMENT);
        }
    }

    @ParameterizedTest
    @EnumSource
    void streamsWithoutRequests_areEvicted_andOthersAreServed(Kind kind) throws Exception {
        try (RawCalls careless = new RawCalls(small, kind);
                RawCalls other = new RawCalls(small, kind)) {
            for (int i = 0; i < 200; i++) {
                careless.open(small.script("answer"));
            }
            careless.sync();

            assertThat(other.finish(other.open(small.script("answer")), other.body()))
                    .isEqualTo(ok(kind));
            assertThat(careless.firstOutcome()).isIn(RESOURCE_EXHAUSTED, "429", RawCalls.RESET);
        }
    }

    @ParameterizedTest
    @EnumSource
    void partialRequestsOnManyConnections_areEvicted_andOthersAreServed(Kind kind) throws Exception {
        List<RawCalls> careless = new ArrayList<>();
        try (RawCalls other = new RawCalls(small, kind)) {
            for (int i = 0; i < 4; i++) {
                RawCalls client = new RawCalls(small, kind);
                careless.add(client);
                byte[] body = client.body(LARGE);
                for (int j = 0; j < 8; j++) {
                    client.send(client.open(small.script("answer")), Arrays.copyOf(body, body.length - 1));
                }
                client.sync();
            }

            assertThat(other.finish(other.open(small.script("answer")), other.body()))
                    .isEqualTo(ok(kind));
            Await.until(() -> other.finish(other.open(small.script("answer")), other.body(LARGE))
                    .equals(ok(kind)));
            assertThat(careless.get(0).firstOutcome()).isIn(RESOURCE_EXHAUSTED, "429", RawCalls.RESET);
        } finally {
            for (RawCalls client : careless) {
                client.close();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC_PORT", "GRPC_OVER_HTTPS"})
    void requestOfVeryManyEmptyValues_isRefusedBeforeItIsParsed(Transport transport) throws Exception {
        ListValue empty = ListValue.newBuilder()
                .addAllValues(Collections.nCopies(200_000, Value.getDefaultInstance()))
                .build();
        MergeRequest request = MergeRequest.newBuilder()
                .setPatch(Struct.newBuilder()
                        .putFields("a", Value.newBuilder().setListValue(empty).build()))
                .build();
        try (ProbeClient client = new ProbeClient(small, transport)) {
            String script = small.script("answer");
            Status.Code status = client.grpc(
                            LibraryServiceGrpc.getMergeMethod().getFullMethodName(),
                            script,
                            LONG,
                            2,
                            request.toByteArray())
                    .get(30, TimeUnit.SECONDS);
            assertThat(status.value())
                    .isEqualTo(ErrorCode.LIMIT_EXCEEDED.grpcStatus().code());
            assertThat(small.events(script)).doesNotContain("onMessage");
        }
    }
}
