package io.omnirelay.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.meshkit.testing.Await;
import io.omnirelay.test.v1.EchoStatus;
import io.omnirelay.test.v1.InteropEmpty;
import io.omnirelay.test.v1.InteropServiceGrpc;
import io.omnirelay.test.v1.SimpleRequest;
import io.omnirelay.test.v1.StreamingOutputRequest;
import io.omnirelay.test.v1.StreamingOutputResponse;
import io.omnirelay.test.v1.UnknownServiceGrpc;
import io.omnirelay.transport.TestPki;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** What comes with the messages of gRPC calls: metadata, statuses, and who the two ends are. */
interface GrpcStatusContract extends GrpcUnderTest {
    @Test
    default void customMetadata_unary() {
        Metadata sent = new Metadata();
        sent.put(InteropFixture.ECHO_INITIAL, "test_initial_metadata_value");
        sent.put(InteropFixture.ECHO_TRAILING, new byte[] {(byte) 0xab, (byte) 0xab, (byte) 0xab, 0});
        AtomicReference<Metadata> headers = new AtomicReference<>();
        AtomicReference<Metadata> trailers = new AtomicReference<>();

        blocking()
                .withInterceptors(
                        MetadataUtils.newAttachHeadersInterceptor(sent),
                        MetadataUtils.newCaptureMetadataInterceptor(headers, trailers))
                .unaryCall(SimpleRequest.getDefaultInstance());

        assertThat(headers.get().get(InteropFixture.ECHO_INITIAL)).isEqualTo("test_initial_metadata_value");
        assertThat(trailers.get().get(InteropFixture.ECHO_TRAILING))
                .containsExactly((byte) 0xab, (byte) 0xab, (byte) 0xab, 0);
        assertThat(headers.get().get(Metadata.Key.of("x-omnirelay-transport", Metadata.ASCII_STRING_MARSHALLER)))
                .isNotNull();
    }

    @Test
    default void customMetadata_errorWithoutMessage_isInTrailers() {
        Metadata sent = new Metadata();
        sent.put(InteropFixture.ECHO_TRAILING, new byte[] {1, 2, 3});

        assertThatThrownBy(() -> blocking()
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(sent))
                        .unaryCall(SimpleRequest.newBuilder()
                                .setResponseStatus(EchoStatus.newBuilder().setCode(5))
                                .build()))
                .satisfies(e -> assertThat(
                                ((StatusRuntimeException) e).getTrailers().get(InteropFixture.ECHO_TRAILING))
                        .containsExactly(1, 2, 3));
    }

    @Test
    default void statusCodeAndMessage() throws Exception {
        EchoStatus echo = EchoStatus.newBuilder()
                .setCode(2)
                .setMessage("test status message")
                .build();

        assertThatThrownBy(() -> blocking()
                        .unaryCall(SimpleRequest.newBuilder()
                                .setResponseStatus(echo)
                                .build()))
                .satisfies(e ->
                        assertThat(Status.fromThrowable(e).getDescription()).isEqualTo("test status message"));
        AnswerRecorder<StreamingOutputResponse> answer = new AnswerRecorder<>();
        StreamObserver<StreamingOutputRequest> requests = async().fullDuplexCall(answer);
        requests.onNext(
                StreamingOutputRequest.newBuilder().setResponseStatus(echo).build());
        Status status = (Status) answer.next();
        assertThat(status.getCode()).isEqualTo(Status.Code.UNKNOWN);
        assertThat(status.getDescription()).isEqualTo("test status message");
    }

    @Test
    default void specialStatusMessage() {
        String special = "\t\ntest with whitespace\r\nand Unicode BMP \u263A and non-BMP \uD83D\uDE08 and 100 %\t\n";

        assertThatThrownBy(() -> blocking()
                        .unaryCall(SimpleRequest.newBuilder()
                                .setResponseStatus(
                                        EchoStatus.newBuilder().setCode(2).setMessage(special))
                                .build()))
                .satisfies(e ->
                        assertThat(Status.fromThrowable(e).getDescription()).isEqualTo(special));
    }

    @Test
    default void unimplementedMethod() {
        assertThatThrownBy(() -> blocking().unimplementedCall(InteropEmpty.getDefaultInstance()))
                .satisfies(e -> assertThat(Status.fromThrowable(e).getCode()).isEqualTo(Status.Code.UNIMPLEMENTED));
    }

    @Test
    default void unimplementedService() {
        assertThatThrownBy(() -> UnknownServiceGrpc.newBlockingStub(calls())
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .unimplementedCall(InteropEmpty.getDefaultInstance()))
                .satisfies(e -> assertThat(Status.fromThrowable(e).getCode()).isEqualTo(Status.Code.UNIMPLEMENTED));
    }

    @Test
    default void summaries_areTheSameForEveryTransport() throws Exception {
        fixture().summaries.clear();
        blocking().emptyCall(InteropEmpty.getDefaultInstance());

        Await.until(() -> fixture().summaries.stream()
                .anyMatch(summary -> summary.grpcStatus() == 0
                        && summary.method().equals("omnirelay.test.v1.InteropService/EmptyCall")
                        && summary.transport().toString().contains(transport())));
    }

    @Test
    default void anonymousCaller_isAnonymous() throws Exception {
        ManagedChannel anonymous = connect(fixture(), TestPki.anonymous());
        try {
            assertThat(InteropServiceGrpc.newBlockingStub((Channel) anonymous)
                            .withDeadlineAfter(30, TimeUnit.SECONDS)
                            .unaryCall(SimpleRequest.getDefaultInstance())
                            .getCaller())
                    .isEqualTo("anonymous");
        } finally {
            anonymous.shutdownNow();
            anonymous.awaitTermination(30, TimeUnit.SECONDS);
        }
    }

    @Test
    default void serverOfAnotherAuthority_isUnavailable() throws Exception {
        ManagedChannel misled = connect(fixture(), TestPki.misled());
        try {
            assertThatThrownBy(() -> InteropServiceGrpc.newBlockingStub((Channel) misled)
                            .withDeadlineAfter(30, TimeUnit.SECONDS)
                            .emptyCall(InteropEmpty.getDefaultInstance()))
                    .satisfies(
                            e -> assertThat(Status.fromThrowable(e).getCode()).isEqualTo(Status.Code.UNAVAILABLE));
        } finally {
            misled.shutdownNow();
            misled.awaitTermination(30, TimeUnit.SECONDS);
        }
    }
}
