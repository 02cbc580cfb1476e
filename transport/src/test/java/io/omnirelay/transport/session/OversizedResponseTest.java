package io.omnirelay.transport.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.meshkit.api.ErrorCode;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.ErrorDetail.Applied;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.TestPki;
import io.omnirelay.transport.client.OmniRelayChannel;
import io.omnirelay.transport.client.session.SessionChannel;
import io.omnirelay.transport.client.session.SessionOptions;
import io.omnirelay.transport.http3.Http3Options;
import io.omnirelay.transport.server.OmniRelayServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server enforces the session's limit on responses, and the client enforces the call's. */
@Timeout(120)
class OversizedResponseTest {
    private final AtomicInteger mutations = new AtomicInteger();

    @ParameterizedTest
    @CsvSource({"10000, 50000", "50000, 10000"})
    void mutation_mayHaveBeenApplied(int sessionBytesMax, int callBytesMax) throws Exception {
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
                OmniRelayServer server = OmniRelayServer.builder()
                        .tls(TestPki.server())
                        .executor(executor)
                        .http3(Http3Options.disabled())
                        .sessions(true)
                        .services(List.of(new Peers().bindService()))
                        .start()) {
            ManagedChannel channel = OmniRelayChannel.builder("localhost", server.grpcPort())
                    .tls(TestPki.client())
                    .build();
            boolean eager = true;
            var options = new SessionOptions(8, 8, 4_096, 4_096, sessionBytesMax, Duration.ofMinutes(1), eager);
            var peers = PeerServiceGrpc.newBlockingStub(new SessionChannel(channel, options, Metadata::new))
                    .withMaxInboundMessageSize(callBytesMax);

            Throwable error = catchThrowable(() -> peers.cordonPeer(CordonPeerRequest.getDefaultInstance()));
            channel.shutdownNow();

            assertThat(mutations).hasValue(1);
            assertThat(GrpcErrors.codeOf(Status.fromThrowable(error))).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
            assertThat(GrpcErrors.of(error).code()).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
            assertThat(GrpcErrors.of(error).detail().getApplied()).isEqualTo(Applied.APPLIED_UNKNOWN);
        }
    }

    private final class Peers extends PeerServiceGrpc.PeerServiceImplBase {
        @Override
        public void cordonPeer(CordonPeerRequest request, StreamObserver<PeerMutationResponse> response) {
            mutations.incrementAndGet();
            response.onNext(PeerMutationResponse.newBuilder()
                    .setPeer(Peer.newBuilder().setRole("x".repeat(20_000)))
                    .build());
            response.onCompleted();
        }
    }
}
