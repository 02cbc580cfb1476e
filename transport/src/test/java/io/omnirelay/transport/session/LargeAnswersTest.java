package io.omnirelay.transport.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Int32Value;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.omnirelay.session.v1.SessionCall;
import io.omnirelay.session.v1.SessionFrame;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A service can limit the memory of its responses only if their calls complete when that memory is released. */
class LargeAnswersTest {
    private static final int LARGE = 1 << 20;
    private static final int SMALL = 100;
    private static final MethodDescriptor<Int32Value, BytesValue> READ = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(Int32Value.getDefaultInstance()),
                    ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("test.Bytes/Read")
            .build();

    private final List<ServerCall<?, ?>> completed = new ArrayList<>();
    private final FakeStream stream = new FakeStream();
    private final ServerServiceDefinition service = ServerServiceDefinition.builder("test.Bytes")
            .addMethod(READ, (call, headers) -> listener(call))
            .build();
    private final ServerSession session = new ServerSession(
            new SessionService(List.of(service), TransportLimits.defaults(), new TransportEvents() {}, Runnable::run),
            stream);
    private long lastId;

    private ServerCall.Listener<Int32Value> listener(ServerCall<Int32Value, BytesValue> call) {
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Int32Value size) {
                call.sendHeaders(new Metadata());
                call.sendMessage(BytesValue.of(ByteString.copyFrom(new byte[size.getValue()])));
                call.close(Status.OK, new Metadata());
            }

            @Override
            public void onComplete() {
                completed.add(call);
            }
        };
    }

    private void read(int size) {
        session.onMessage(SessionFrame.newBuilder()
                .addCalls(SessionCall.newBuilder()
                        .setId(++lastId)
                        .setMethod(READ.getFullMethodName())
                        .setPayload(Int32Value.of(size).toByteString()))
                .build());
    }

    @Test
    void callerThatPauses_hasItsCallsCompletedWhenItReadsAgain_eachTime() {
        for (int round = 0; round < 2; round++) {
            completed.clear();
            stream.ready = false;
            read(LARGE);
            read(SMALL);
            read(LARGE);
            assertThat(completed).hasSize(1);

            stream.ready = true;
            session.onReady();
            assertThat(completed).hasSize(3).doesNotHaveDuplicates();
        }
    }

    @Test
    void answerInTheBuffersOfTheStream_doesNotCompleteItsCall() {
        stream.keepsFrames = true;
        read(10_000);
        assertThat(stream.frames).hasSize(1);
        assertThat(completed).isEmpty();

        stream.ready = true;
        session.onReady();
        assertThat(completed).hasSize(1);
    }

    @Test
    void callerThatDisconnects_hasItsCallsCompleted() {
        stream.ready = false;
        read(LARGE);
        assertThat(completed).isEmpty();

        session.onCancel();
        assertThat(completed).hasSize(1);
    }

    @Test
    void completedCall_doesNotReferToItsResponse() {
        read(LARGE);

        assertThat(stream.frames.getLast().getAnswers(0).getPayload().size()).isGreaterThan(LARGE);
        assertThat(completed).singleElement().extracting("payload").isNull();
    }
}
