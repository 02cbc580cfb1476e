package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.stub.StreamObserver;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListPeersResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc.PeerServiceImplBase;
import io.meshkit.v1.QuorumServiceGrpc.QuorumServiceImplBase;
import io.meshkit.v1.TransferLeadershipRequest;
import io.meshkit.v1.TransferLeadershipResponse;
import io.meshkit.v1.WhoAmIRequest;
import io.meshkit.v1.WhoAmIResponse;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.NegotiatedTransport;
import io.omnirelay.transport.NegotiatedTransport.Protocol;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.http3.Http3Options;
import io.omnirelay.transport.server.OmniRelayServer;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** A node with all of the real transports, and some RPCs that remember what they were asked. */
final class WholeNode implements AutoCloseable {
    /** A response that could be compressed much would not show the speed of the network. */
    private static final String RANDOM_TEXT = new Random(1)
            .ints(2 << 20, '0', 'z')
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();

    final List<String> cordons = new CopyOnWriteArrayList<>();
    /** Of every call to the peers, why it did not come by HTTP/3. */
    final List<String> reasons = new CopyOnWriteArrayList<>();

    /** While true, calls to the peers over TCP are refused, as by a transport policy. */
    volatile boolean forbidsTcp;

    final AtomicInteger forbidden = new AtomicInteger();
    final AtomicInteger transfers = new AtomicInteger();
    final AtomicInteger quicConnections = new AtomicInteger();
    final AtomicInteger tcpConnections = new AtomicInteger();

    private final TestTls tls;
    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final int httpsPort = TestPorts.find();
    private final int grpcPort = TestPorts.find();
    private OmniRelayServer server;

    WholeNode(TestTls tls, boolean http3) throws Exception {
        this.tls = tls;
        start(http3);
    }

    /** On the same ports as before. */
    void start(boolean http3) throws IOException {
        server = OmniRelayServer.builder()
                .httpsPort(httpsPort)
                .grpcPort(grpcPort)
                .tls(TlsMaterial.fromFiles(tls.certificate(), tls.key(), null))
                .executor(executor)
                .http3(http3 ? Http3Options.defaults() : Http3Options.disabled())
                .services(List.of(
                        ServerInterceptors.intercept(new Peers().bindService(), new Reasons()),
                        new Quorum().bindService()))
                .events(new TransportEvents() {
                    @Override
                    public void connectionOpened(Protocol protocol, SocketAddress remote) {
                        count(protocol, 1);
                    }

                    @Override
                    public void connectionClosed(Protocol protocol, SocketAddress remote) {
                        count(protocol, -1);
                    }
                })
                .start();
        assertThat(server.servesHttp3()).as("the node serves HTTP/3").isEqualTo(http3);
    }

    private void count(Protocol protocol, int by) {
        (protocol == Protocol.HTTP_3 ? quicConnections : tcpConnections).addAndGet(by);
    }

    /** As a process that ends: what is in flight is cut after the time. */
    void stop(Duration within) throws InterruptedException {
        server.shutdown(within);
    }

    int httpsPort() {
        return httpsPort;
    }

    Endpoint endpoint() {
        return new Endpoint("node-1", "127.0.0.1", httpsPort, grpcPort);
    }

    Endpoint through(Gate gate) {
        return new Endpoint("node-1", "127.0.0.1", gate.port(), grpcPort);
    }

    private final class Reasons implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            reasons.add(String.valueOf(
                    headers.get(Metadata.Key.of("x-omnirelay-downgrade", Metadata.ASCII_STRING_MARSHALLER))));
            NegotiatedTransport transport = call.getAttributes().get(NegotiatedTransport.KEY);
            if (forbidsTcp && (transport == null || transport.protocol() != Protocol.HTTP_3)) {
                forbidden.incrementAndGet();
                return GrpcErrors.refuse(call, RegistryException.of(ErrorCode.FORBIDDEN, "not over TCP", ""));
            }
            return next.startCall(call, headers);
        }
    }

    private final class Peers extends PeerServiceImplBase {
        @Override
        public void getPeer(GetPeerRequest request, StreamObserver<GetPeerResponse> observer) {
            observer.onNext(GetPeerResponse.newBuilder()
                    .setPeer(Peer.newBuilder().setId(request.getId()))
                    .build());
            observer.onCompleted();
        }

        /** The response has as many bytes as the page size says. */
        @Override
        public void listPeers(ListPeersRequest request, StreamObserver<ListPeersResponse> observer) {
            if (request.getRole().equals("hidden")) {
                observer.onError(GrpcErrors.toGrpc(RegistryException.of(ErrorCode.FORBIDDEN, "not this role", "")));
                return;
            }
            observer.onNext(ListPeersResponse.newBuilder()
                    .addPeers(Peer.newBuilder()
                            .setRole(RANDOM_TEXT.substring(0, request.getPage().getSize())))
                    .build());
            observer.onCompleted();
        }

        @Override
        public void cordonPeer(CordonPeerRequest request, StreamObserver<PeerMutationResponse> observer) {
            cordons.add(request.getOptions().getRequestId());
            observer.onNext(PeerMutationResponse.getDefaultInstance());
            observer.onCompleted();
        }
    }

    private final class Quorum extends QuorumServiceImplBase {
        @Override
        public void whoAmI(WhoAmIRequest request, StreamObserver<WhoAmIResponse> observer) {
            observer.onNext(WhoAmIResponse.getDefaultInstance());
            observer.onCompleted();
        }

        @Override
        public void transferLeadership(
                TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> observer) {
            transfers.incrementAndGet();
            observer.onNext(TransferLeadershipResponse.getDefaultInstance());
            observer.onCompleted();
        }
    }

    @Override
    public void close() throws InterruptedException {
        server.shutdown(Duration.ZERO);
        executor.shutdownNow();
    }
}
