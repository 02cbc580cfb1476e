package io.omnirelay.transport.grpc;

import static io.omnirelay.transport.grpc.InteropFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.meshkit.testing.Await;
import io.omnirelay.test.v1.InteropEmpty;
import io.omnirelay.test.v1.InteropServiceGrpc;
import io.omnirelay.test.v1.SimpleRequest;
import io.omnirelay.test.v1.SimpleResponse;
import io.omnirelay.test.v1.StreamingInputRequest;
import io.omnirelay.test.v1.StreamingInputResponse;
import io.omnirelay.test.v1.StreamingOutputRequest;
import io.omnirelay.test.v1.StreamingOutputResponse;
import io.omnirelay.transport.Bystander;
import io.omnirelay.transport.TestPki;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** How gRPC calls end early, and what is too much: cancellations, deadlines, message sizes, a reader that is slow. */
interface GrpcBoundsContract extends GrpcUnderTest {
    @Test
    default void cancelAfterBegin() throws Exception {
        fixture().cancelled.clear();
        int before = fixture().hanging.get();
        AnswerRecorder<StreamingInputResponse> answer = new AnswerRecorder<>();
        ClientCallStreamObserver<StreamingInputRequest> requests =
                (ClientCallStreamObserver<StreamingInputRequest>) async().streamingInputCall(answer);
        requests.onNext(StreamingInputRequest.getDefaultInstance());
        // The service never sees a call that is cancelled before it has started.
        Await.until(() -> fixture().hanging.get() > before);
        requests.cancel("enough", null);

        assertThat(answer.nextCode()).isEqualTo(Status.Code.CANCELLED);
        assertThat(fixture().sawCancellation()).isTrue();
    }

    @Test
    default void cancelAfterFirstResponse() throws Exception {
        fixture().cancelled.clear();
        AnswerRecorder<StreamingOutputResponse> answer = new AnswerRecorder<>();
        ClientCallStreamObserver<StreamingOutputRequest> requests =
                (ClientCallStreamObserver<StreamingOutputRequest>) async().fullDuplexCall(answer);
        requests.onNext(GrpcUnderTest.sizes(31_415).toBuilder()
                .setPayload(bytes(27_182))
                .build());
        assertThat(answer.nextSize()).isEqualTo(31_415);
        requests.cancel("enough", null);

        assertThat(answer.nextCode()).isEqualTo(Status.Code.CANCELLED);
        assertThat(fixture().sawCancellation()).isTrue();
    }

    @Test
    default void cancelWholeRequestSent_serverIsNotified() throws Exception {
        fixture().cancelled.clear();
        int before = fixture().hanging.get();
        ClientCall<SimpleRequest, SimpleResponse> call =
                calls().newCall(InteropServiceGrpc.getUnaryCallMethod(), CallOptions.DEFAULT);
        AnswerRecorder<SimpleResponse> answer = new AnswerRecorder<>();
        ClientCalls.asyncUnaryCall(
                call, SimpleRequest.newBuilder().setHang(true).build(), answer);
        Await.until(() -> fixture().hanging.get() > before);
        call.cancel("enough", null);

        assertThat(answer.nextCode()).isEqualTo(Status.Code.CANCELLED);
        assertThat(fixture().sawCancellation()).isTrue();
    }

    /** The requests together are larger than a connection's flow-control window. */
    @Test
    default void callsThatStayOpen_doNotBlockTheirConnection() throws Exception {
        int count = 100;
        fixture().cancelled.clear();
        int before = fixture().hanging.get();
        SimpleRequest request = SimpleRequest.newBuilder()
                .setHang(true)
                .setPayload(bytes(12_000))
                .build();
        List<ClientCall<SimpleRequest, SimpleResponse>> openCalls = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                openCalls.add(calls().newCall(InteropServiceGrpc.getUnaryCallMethod(), CallOptions.DEFAULT));
                ClientCalls.asyncUnaryCall(openCalls.get(i), request, new AnswerRecorder<>());
            }
            Await.every(20).untilAsserted(() -> assertThat(fixture().hanging).hasValue(before + count));
            blocking().emptyCall(InteropEmpty.getDefaultInstance());
        } finally {
            openCalls.forEach(call -> call.cancel("enough", null));
        }
        Await.until(() -> fixture().cancelled.size() >= count);
    }

    @Test
    default void timeoutOnSleepingServer() throws Exception {
        // Else the time may be up before there is a connection.
        blocking().emptyCall(InteropEmpty.getDefaultInstance());
        fixture().cancelled.clear();
        assertThatThrownBy(() -> InteropServiceGrpc.newBlockingStub(calls())
                        .withDeadlineAfter(1, TimeUnit.SECONDS)
                        .unaryCall(SimpleRequest.newBuilder().setHang(true).build()))
                .satisfies(e -> assertThat(Status.fromThrowable(e).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED));
        assertThat(fixture().sawCancellation()).isTrue();
    }

    @Test
    default void requestOverLimit_isResourceExhausted() {
        assertThatThrownBy(() -> blocking()
                        .unaryCall(SimpleRequest.newBuilder()
                                .setPayload(bytes(2 << 20))
                                .build()))
                .satisfies(e -> assertThat(Status.fromThrowable(e).getCode())
                        .isIn(Status.Code.RESOURCE_EXHAUSTED, Status.Code.CANCELLED));
        // And the connection is as good as before.
        blocking().emptyCall(InteropEmpty.getDefaultInstance());
    }

    /** 32 MiB of zeros in some 32 KiB: within the limit as it comes, far over it when inflated. */
    @Test
    default void compressedRequest_inflatesOverLimit_isRefused_othersAreServed() throws Exception {
        SimpleRequest bomb =
                SimpleRequest.newBuilder().setPayload(bytes(32 << 20)).build();
        ManagedChannel other = connect(fixture(), TestPki.client());
        try (Bystander bystander = new Bystander(() -> InteropServiceGrpc.newBlockingStub(other)
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .emptyCall(InteropEmpty.getDefaultInstance())
                .equals(InteropEmpty.getDefaultInstance()))) {
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> blocking().withCompression("gzip").unaryCall(bomb))
                        .satisfies(e -> assertThat(Status.fromThrowable(e).getCode())
                                .isEqualTo(Status.Code.RESOURCE_EXHAUSTED));
                bystander.awaitCalls();
            }
        } finally {
            other.shutdownNow();
        }
        // And the connection that it came by is as good as before.
        blocking().emptyCall(InteropEmpty.getDefaultInstance());
    }

    @Test
    default void answerOverLimit_isResourceExhausted() {
        assertThatThrownBy(() -> blocking()
                        .withMaxInboundMessageSize(10_000)
                        .unaryCall(SimpleRequest.newBuilder()
                                .setResponseSize(10_001)
                                .build()))
                .satisfies(
                        e -> assertThat(Status.fromThrowable(e).getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED));
    }

    @Test
    default void serverStreaming_readerRequestsNothing_serverIsHeldBack() throws Exception {
        fixture().cancelled.clear();
        fixture().floodedBytes.set(0);
        AtomicReference<ClientCallStreamObserver<StreamingOutputRequest>> call = new AtomicReference<>();
        BlockingQueue<Object> events = new LinkedBlockingQueue<>();
        async().streamingOutputCall(
                        StreamingOutputRequest.newBuilder().setFloodSize(10_000).build(),
                        new ClientResponseObserver<StreamingOutputRequest, StreamingOutputResponse>() {
                            @Override
                            public void beforeStart(ClientCallStreamObserver<StreamingOutputRequest> stream) {
                                stream.disableAutoRequestWithInitial(1);
                                call.set(stream);
                            }

                            @Override
                            public void onNext(StreamingOutputResponse value) {
                                events.add(value);
                            }

                            @Override
                            public void onError(Throwable t) {
                                events.add(t);
                            }

                            @Override
                            public void onCompleted() {}
                        });
        assertThat(events.poll(30, TimeUnit.SECONDS)).isInstanceOf(StreamingOutputResponse.class);
        long settled = settled();
        assertThat(settled).isLessThan(8 << 20);
        assertThat(events).isEmpty();

        // A client that reads on gets more than was held back.
        int more = (int) (settled / 10_000) + 100;
        call.get().request(more);
        for (int i = 0; i < more; i++) {
            assertThat(events.poll(30, TimeUnit.SECONDS)).isInstanceOf(StreamingOutputResponse.class);
        }
        call.get().cancel("enough", null);
        assertThat(fixture().sawCancellation()).isTrue();
    }

    /** The flooded bytes, once they have not grown for 300 ms. */
    private long settled() throws InterruptedException {
        long last = -1;
        long now = fixture().floodedBytes.get();
        while (now != last || now == 0) {
            last = now;
            Thread.sleep(300);
            now = fixture().floodedBytes.get();
        }
        return now;
    }
}
