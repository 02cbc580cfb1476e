package io.meshkit.server.security.admission;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.WatchServiceGrpc;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.json.ProtoJson;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnsentResponsesTest {
    private static final int MIB = 1 << 20;

    private long nowNanos;
    private final AdmissionLimits limits = new AdmissionLimits(0, 1, 99, 99, 0, 1, 99, 99, 4 * MIB, 8 * MIB, 4 * MIB);
    private final Admission admission = new Admission(() -> limits, () -> nowNanos, new MetricRegistry());
    private final StalledStreams stalled = new StalledStreams(() -> nowNanos);

    /** gRPC's side of a call whose client reads only when the test says so. */
    private static final class Client extends ServerCall<Message, Message> {
        private final MethodDescriptor<Message, Message> method;
        boolean hasRead = true;
        ErrorCode error;

        @SuppressWarnings("unchecked")
        Client(MethodDescriptor<?, ?> method) {
            this.method = (MethodDescriptor<Message, Message>) method;
        }

        @Override
        public void sendMessage(Message message) {
            hasRead = false;
        }

        @Override
        public boolean isReady() {
            return hasRead;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            error = status.isOk() ? null : GrpcErrors.of(status, trailers).code();
        }

        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<Message, Message> getMethodDescriptor() {
            return method;
        }
    }

    private static Message of(int bytes) {
        return StringValue.of("x".repeat(bytes - 4));
    }

    /** Answers a call whose client does not read, and returns its error or null. */
    private ErrorCode answer(String identity, MethodDescriptor<?, ?> method, int bytes) {
        Client client = new Client(method);
        Permit permit = admission.admit(identity, () -> false, "", CallKind.of(method, Map.of()));
        ChargedUnaryCall<Message, Message> call = new ChargedUnaryCall<>(client, permit, stalled);
        call.sendMessage(of(bytes));
        call.close(Status.OK, new Metadata());
        return client.error;
    }

    private ChargedStream<Message, Message> watch(String identity, Client client) {
        return new ChargedStream<>(client, admission.admit(identity, () -> false, "", CallKind.WATCH), stalled, 1);
    }

    private void fillWithUnreadResponses(String identity) {
        for (int i = 0; i < 8; i++) {
            assertThat(answer(identity, ConfigServiceGrpc.getGetConfigMethod(), MIB))
                    .isNull();
        }
    }

    @Test
    void unreadResponses_blockOnlyFurtherLargeReadsOfTheirIdentity() {
        fillWithUnreadResponses("slow");

        assertThat(answer("slow", ConfigServiceGrpc.getGetConfigMethod(), MIB)).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(answer("slow", ConfigServiceGrpc.getGetConfigMethod(), 10_000))
                .isNull();
        assertThat(answer("other", ConfigServiceGrpc.getGetConfigMethod(), MIB)).isNull();
        assertThat(admission.total(Resource.CALLS)).isZero();
    }

    @Test
    void estimateOfJson_coversControlCharacters() {
        for (String character : List.of("x", "\"", "\u0001")) {
            Message text = StringValue.of(character.repeat(100_000));

            assertThat(MessageSizes.inJson(text)).isGreaterThanOrEqualTo(ProtoJson.print(text).length);
        }
    }

    @Test
    void lists_haveALimitOfTheirOwn() {
        assertThat(answer("slow", ConfigServiceGrpc.getListConfigMethod(), 3 * MIB))
                .isNull();

        assertThat(answer("slow", ConfigServiceGrpc.getListConfigMethod(), 2 * MIB))
                .isEqualTo(ErrorCode.OVERLOADED);
        assertThat(answer("slow", ConfigServiceGrpc.getGetConfigMethod(), 2 * MIB))
                .isNull();
    }

    @Test
    void responseOfAMutation_isDroppedLast_andNeverReportedAsNotApplied() {
        fillWithUnreadResponses("slow");

        assertThat(answer("slow", ConfigServiceGrpc.getPutConfigMethod(), 3 * MIB))
                .isNull();
        assertThat(answer("slow", ConfigServiceGrpc.getPutConfigMethod(), 3 * MIB))
                .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    }

    @Test
    void stream_isChargedUntilItsClientHasRead() {
        Client client = new Client(WatchServiceGrpc.getWatchMethod());
        ChargedStream<Message, Message> stream = watch("a", client);

        stream.sendMessage(of(MIB));
        assertThat(admission.total(Resource.RESPONSES)).isEqualTo(MIB);
        client.hasRead = true;
        stream.onTransportReady();

        assertThat(admission.total(Resource.RESPONSES)).isZero();
    }

    @Test
    void frozenInstance_pausesItsFleet_onlyUntilItsStreamIsEnded() {
        Client frozenClient = new Client(WatchServiceGrpc.getWatchMethod());
        Client healthyClient = new Client(WatchServiceGrpc.getWatchMethod());
        ChargedStream<Message, Message> frozen = watch("fleet", frozenClient);
        ChargedStream<Message, Message> healthy = watch("fleet", healthyClient);
        frozen.sendMessage(of(7 * MIB));
        nowNanos += 10 * StalledStreams.STALLED_NANOS;
        assertThat(healthy.isReady()).isTrue();
        assertThat(frozenClient.error).as("nobody needs its memory yet").isNull();

        frozen.sendMessage(of(MIB));

        assertThat(watch("other", new Client(WatchServiceGrpc.getWatchMethod())).isReady())
                .isTrue();
        assertThat(healthy.isReady()).isFalse();
        assertThat(frozenClient.error).isEqualTo(ErrorCode.OVERLOADED);
        frozen.onEnded();
        assertThat(healthy.isReady()).isTrue();
        assertThat(healthyClient.error).isNull();
    }
}
