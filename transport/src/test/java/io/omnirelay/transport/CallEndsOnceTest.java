package io.omnirelay.transport;

import static io.grpc.Status.Code.CANCELLED;
import static io.grpc.Status.Code.DEADLINE_EXCEEDED;
import static io.grpc.Status.Code.INTERNAL;
import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.grpc.Status.Code.OK;
import static io.grpc.Status.Code.PERMISSION_DENIED;
import static io.grpc.Status.Code.RESOURCE_EXHAUSTED;
import static io.grpc.Status.Code.UNAVAILABLE;
import static io.grpc.Status.Code.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.omnirelay.test.v1.BehaveRequest;
import io.omnirelay.transport.ProbeClient.Transport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** On every transport, a call ends exactly once and frees what it holds, whichever step fails. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CallEndsOnceTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final byte[] LARGE =
            BehaveRequest.newBuilder().setText("x".repeat(150_000)).build().toByteArray();

    /** The limits are so low that later calls fail if earlier ones keep their places or their memory. */
    private final CallProbe probe =
            new CallProbe(TransportLimits.builder().requestsInFlightMax(2).requestBodyBytesInFlightMax(1 << 20));

    private record Fault(String behaviour, List<Status.Code> statuses, String end) {}

    private static final List<Status.Code> FAILED = List.of(UNKNOWN, INTERNAL);
    private static final List<Fault> FAULTS = List.of(
            new Fault("answer", List.of(OK), "onComplete"),
            new Fault("refuse", List.of(PERMISSION_DENIED), "onComplete"),
            new Fault("exception-in-onMessage", FAILED, "onCancel"),
            new Fault("error-in-onMessage", FAILED, "onCancel"),
            new Fault("exception-in-onHalfClose", FAILED, "onCancel"),
            new Fault("error-in-onHalfClose", FAILED, "onCancel"),
            new Fault("error-in-close", List.of(OK), "onComplete"),
            new Fault("error-in-onComplete", List.of(OK), "onComplete"),
            new Fault("no-response", List.of(INTERNAL), "onCancel"),
            new Fault("two-responses", List.of(INTERNAL), "onCancel"),
            // grpc-java resets the stream if it cannot encode a response.
            new Fault("wrong-type", List.of(INTERNAL, CANCELLED), "onCancel"));

    @AfterEach
    void check() throws Exception {
        probe.rejecting = false;
        probe.assertEveryListenerEndsOnce();
    }

    @AfterAll
    void stop() {
        probe.close();
    }

    @ParameterizedTest
    @EnumSource
    void serviceFails(Transport transport) throws Exception {
        try (ProbeClient client = new ProbeClient(probe, transport)) {
            for (Fault fault : FAULTS) {
                String script = probe.script(fault.behaviour());
                // A client may report a reset instead of a refusal that comes while it is still sending.
                byte[] request = fault.behaviour().equals("refuse") ? new byte[0] : LARGE;
                assertThat(client.call(script, request)).as(script).isIn(fault.statuses());
                assertThat(probe.end(script)).as(script).isEqualTo(fault.end());
            }
            for (String behaviour : List.of("exception-in-startCall", "error-in-startCall")) {
                assertThat(client.call(probe.script(behaviour))).isIn(FAILED);
            }
            assertThat(client.call(probe.script("answer"), LARGE)).isEqualTo(OK);
        }
    }

    @ParameterizedTest
    @EnumSource
    void clientFails(Transport transport) throws Exception {
        try (ProbeClient client = new ProbeClient(probe, transport)) {
            String malformed = probe.script("answer");
            assertThat(client.call(malformed, (byte) 0xFF)).isEqualTo(INVALID_ARGUMENT);
            assertThat(probe.end(malformed)).isEqualTo("onCancel");
            assertThat(probe.events(malformed)).doesNotContain("onMessage", "onHalfClose");

            // The server's reset can reach the client before its own timer fires.
            assertThat(client.start(probe.script("hang"), Duration.ofMillis(50), LARGE)
                            .get(30, TimeUnit.SECONDS))
                    .isIn(DEADLINE_EXCEEDED, CANCELLED);
            probe.assertEveryListenerEndsOnce();

            String cancelled = probe.script("hang");
            CompletableFuture<Status.Code> call = client.start(cancelled, LONG, LARGE);
            probe.await(cancelled, "onHalfClose");
            call.cancel(true);
            assertThat(probe.end(cancelled)).isEqualTo("onCancel");

            String disconnected = probe.script("hang");
            client.start(disconnected, LONG, LARGE);
            probe.await(disconnected, "onHalfClose");
            client.close();
            assertThat(probe.end(disconnected)).isEqualTo("onCancel");
        }
    }

    @ParameterizedTest
    @EnumSource
    void executorRejects(Transport transport) throws Exception {
        try (ProbeClient client = new ProbeClient(probe, transport)) {
            String started = probe.script("hang");
            CompletableFuture<Status.Code> call = client.start(started, LONG);
            probe.await(started, "onHalfClose");
            // The gRPC port needs the executor for its handshakes, so this call reuses the connection.
            probe.rejecting = true;
            assertThat(client.call(probe.script("answer"))).isIn(UNAVAILABLE, RESOURCE_EXHAUSTED);
            call.cancel(true);
            assertThat(probe.end(started)).isEqualTo("onCancel");
        }
    }

    @Test
    void responseThatHasNoJsonForm_isAnError() throws Exception {
        try (ProbeClient client = new ProbeClient(probe, Transport.REST_HTTP2)) {
            String script = probe.script("not-utf-8");
            assertThat(client.call(script)).isEqualTo(INTERNAL);
            assertThat(probe.end(script)).isEqualTo("onCancel");
        }
    }
}
