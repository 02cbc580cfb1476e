package io.meshkit.spring;

import com.google.protobuf.Message;
import io.grpc.stub.StreamObserver;
import io.meshkit.api.DownReasons;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.AccessServiceGrpc.AccessServiceImplBase;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.CanIResponse;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ConfigServiceGrpc.ConfigServiceImplBase;
import io.meshkit.v1.DiscoveryServiceGrpc.DiscoveryServiceImplBase;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.GetConfigResponse;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseServiceGrpc.LeaseServiceImplBase;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListPeersResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerLease;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc.PeerServiceImplBase;
import io.meshkit.v1.QuorumServiceGrpc.QuorumServiceImplBase;
import io.meshkit.v1.ReadInfo;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.ReportConfigRequest;
import io.meshkit.v1.ReportConfigResponse;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.WhoAmIRequest;
import io.meshkit.v1.WhoAmIResponse;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.http3.Http3Options;
import io.omnirelay.transport.server.OmniRelayServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** A node, with the real transport, which takes peers and remembers what happened, and a client.yaml for it. */
final class RegistryNode implements AutoCloseable {
    /** In order: "registered ID", "left ID". */
    final List<String> events = new CopyOnWriteArrayList<>();

    /** In order: the reasons that were given for being down. */
    final List<String> reasons = new CopyOnWriteArrayList<>();

    final List<Peer> registered = new CopyOnWriteArrayList<>();
    final List<ConfigReport> reports = new CopyOnWriteArrayList<>();
    final Map<String, ConfigDocument> documents = new ConcurrentHashMap<>();
    final Map<String, List<ServiceEndpoint>> services = new ConcurrentHashMap<>();
    /** What WhoAmI says about the caller's credential. */
    volatile WhoAmIResponse credential = WhoAmIResponse.getDefaultInstance();

    final Path ca;
    final Path context;

    /** Run while a peer takes its leave. */
    volatile Runnable onLeave = () -> {};

    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final OmniRelayServer server;

    /** What reads are answered with in place of records; null: they are answered. */
    volatile ErrorCode refusal;

    RegistryNode(Path directory) throws IOException {
        CertificateAuthority authority = CertificateAuthority.create("test ca", Duration.ofHours(1));
        Credential credential =
                authority.issue(CertificateRequest.forServer("node", List.of("127.0.0.1"), null, Duration.ofHours(1)));
        ca = Files.writeString(directory.resolve("ca.pem"), authority.root().certificatePem());
        Path certificate = Files.writeString(directory.resolve("server.pem"), credential.certificatePem());
        Path key = Files.writeString(directory.resolve("server.key"), credential.privateKeyPem());
        server = OmniRelayServer.builder()
                .httpsPort(0)
                .grpcPort(0)
                .tls(TlsMaterial.fromFiles(certificate, key, null))
                .executor(executor)
                .http3(Http3Options.disabled())
                .services(List.of(
                        new Peers().bindService(),
                        new Leases().bindService(),
                        new Access().bindService(),
                        new Quorum().bindService(),
                        new Documents().bindService(),
                        new Services().bindService()))
                .start();
        context = Files.writeString(
                directory.resolve("client.yaml"), """
                apiVersion: meshkit.io/v1
                kind: ClientContext
                name: test
                endpoints:
                  - {node: node-1, host: 127.0.0.1, httpsPort: %d, grpcPort: %d}
                ca: ca.pem
                transport: http2
                """.formatted(server.httpsPort(), server.grpcPort()));
    }

    int httpsPort() {
        return server.httpsPort();
    }

    int grpcPort() {
        return server.grpcPort();
    }

    @Override
    public void close() throws InterruptedException {
        server.shutdown(Duration.ZERO);
        executor.shutdownNow();
    }

    private static <R extends Message> void answer(StreamObserver<R> observer, Supplier<R> answer) {
        try {
            observer.onNext(answer.get());
            observer.onCompleted();
        } catch (RegistryException e) {
            observer.onError(GrpcErrors.toGrpc(e));
        }
    }

    private final class Peers extends PeerServiceImplBase {
        @Override
        public void registerPeer(RegisterPeerRequest request, StreamObserver<PeerMutationResponse> observer) {
            answer(observer, () -> {
                if (request.hasDown()) {
                    reasons.add(DownReasons.describe(request.getDown()));
                    return PeerMutationResponse.getDefaultInstance();
                }
                events.add("registered " + request.getPeer().getId());
                registered.add(request.getPeer());
                return PeerMutationResponse.newBuilder()
                        .setPeer(request.getPeer().toBuilder()
                                .setLease(PeerLease.newBuilder().setId(1).setTtl(request.getLeaseTtl())))
                        .build();
            });
        }

        @Override
        public void leavePeer(LeavePeerRequest request, StreamObserver<PeerMutationResponse> observer) {
            answer(observer, () -> {
                events.add("left " + request.getId());
                reasons.add(DownReasons.describe(request.hasDown() ? request.getDown() : DownReasons.STOPPED));
                onLeave.run();
                return PeerMutationResponse.getDefaultInstance();
            });
        }

        @Override
        public void getPeer(GetPeerRequest request, StreamObserver<GetPeerResponse> observer) {
            answer(observer, () -> {
                throw RegistryException.of(ErrorCode.NOT_FOUND, "no peer " + request.getId(), "");
            });
        }

        @Override
        public void listPeers(ListPeersRequest request, StreamObserver<ListPeersResponse> observer) {
            answer(observer, () -> {
                if (refusal != null) {
                    throw RegistryException.of(refusal, "refused", "");
                }
                return ListPeersResponse.newBuilder()
                        .setReadInfo(ReadInfo.newBuilder().setNode("node-1").setRole("leader"))
                        .build();
            });
        }
    }

    private final class Access extends AccessServiceImplBase {
        @Override
        public void canI(CanIRequest request, StreamObserver<CanIResponse> observer) {
            answer(observer, () -> {
                if (refusal != null) {
                    throw RegistryException.of(refusal, "refused", "");
                }
                return CanIResponse.newBuilder()
                        .setReadInfo(ReadInfo.newBuilder().setNode("node-1").setRole("leader"))
                        .build();
            });
        }
    }

    private final class Quorum extends QuorumServiceImplBase {
        @Override
        public void whoAmI(WhoAmIRequest request, StreamObserver<WhoAmIResponse> observer) {
            answer(
                    observer,
                    () -> credential.toBuilder()
                            .addScopes("mesh.read")
                            .setLeader("node-1")
                            .build());
        }
    }

    private <T> T find(Map<String, T> records, String name) {
        if (refusal != null) {
            throw RegistryException.of(refusal, "refused", "");
        }
        if (!records.containsKey(name)) {
            throw RegistryException.of(ErrorCode.NOT_FOUND, name + " does not exist", "");
        }
        return records.get(name);
    }

    private final class Documents extends ConfigServiceImplBase {
        @Override
        public void reportConfig(ReportConfigRequest request, StreamObserver<ReportConfigResponse> observer) {
            reports.addAll(request.getReportsList());
            answer(observer, ReportConfigResponse::getDefaultInstance);
        }

        @Override
        public void getConfig(GetConfigRequest request, StreamObserver<GetConfigResponse> observer) {
            answer(
                    observer,
                    () -> GetConfigResponse.newBuilder()
                            .setConfig(find(documents, request.getName()))
                            .build());
        }
    }

    private final class Services extends DiscoveryServiceImplBase {
        @Override
        public void resolveService(ResolveServiceRequest request, StreamObserver<ResolveServiceResponse> observer) {
            answer(
                    observer,
                    () -> ResolveServiceResponse.newBuilder()
                            .setService(Service.newBuilder().setName(request.getName()))
                            .addAllEndpoints(find(services, request.getName()))
                            .build());
        }
    }

    private static final class Leases extends LeaseServiceImplBase {
        @Override
        public void keepAlive(KeepAliveRequest request, StreamObserver<KeepAliveResponse> observer) {
            answer(observer, () -> {
                KeepAliveResponse.Builder response = KeepAliveResponse.newBuilder();
                request.getIdsList()
                        .forEach(id -> response.addLeases(
                                LeaseStatus.newBuilder().setId(id).setState(LeaseState.LEASE_STATE_ALIVE)));
                return response.build();
            });
        }
    }
}
