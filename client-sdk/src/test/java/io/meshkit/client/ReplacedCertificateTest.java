package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.meshkit.testing.Await;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.http3.Http3Options;
import io.omnirelay.transport.server.OmniRelayServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReplacedCertificateTest {
    private final CertificateAuthority authority = CertificateAuthority.create("clients", Duration.ofHours(1));

    @ParameterizedTest
    @EnumSource(names = {"HTTP3", "HTTP2", "GRPC"})
    void runningClient_presentsTheNewCertificateWithoutAFailedCall(TransportMode transport, @TempDir Path directory)
            throws Exception {
        TestTls tls = TestTls.create(directory);
        Path clientCa = Files.writeString(
                directory.resolve("clients.pem"), authority.root().certificatePem());
        Path certificate = directory.resolve("client.pem");
        Path key = directory.resolve("client.key");
        issue("old", certificate, key);
        Endpoint endpoint = new Endpoint("node-1", "127.0.0.1", TestPorts.find(), TestPorts.find());
        ExecutorService executor = Executors.newCachedThreadPool();
        OmniRelayServer server = OmniRelayServer.builder()
                .httpsPort(endpoint.httpsPort())
                .grpcPort(endpoint.grpcPort())
                .tls(TlsMaterial.fromFiles(tls.certificate(), tls.key(), clientCa))
                .executor(executor)
                .http3(Http3Options.defaults())
                .services(List.of(ServerServiceDefinition.builder(PeerServiceGrpc.SERVICE_NAME)
                        .addMethod(PeerServiceGrpc.getGetPeerMethod(), ReplacedCertificateTest::respondWithSubject)
                        .build()))
                .start();
        try (MeshKitClient client = MeshKitClient.builder()
                .endpoints(List.of(endpoint))
                .ca(tls.ca())
                .clientCertificate(certificate, key)
                .transport(transport)
                .build()) {
            assertThat(subject(client)).contains("CN=old");

            issue("new", certificate, key);

            Await.every(50).until(() -> subject(client).contains("CN=new"));
        } finally {
            server.shutdown(Duration.ZERO);
            executor.shutdownNow();
        }
    }

    private void issue(String name, Path certificate, Path key) throws IOException {
        Credential issued =
                authority.issue(CertificateRequest.forClient(name, "spiffe://test/app", Duration.ofHours(1)));
        Files.writeString(certificate, issued.certificatePem());
        Files.writeString(key, issued.privateKeyPem());
    }

    private static String subject(MeshKitClient client) {
        CallSettings patient = CallSettings.DEFAULT.withDeadline(Duration.ofMinutes(1));
        return client.call(PeerServiceGrpc.getGetPeerMethod(), GetPeerRequest.getDefaultInstance(), patient)
                .getPeer()
                .getId();
    }

    private static ServerCall.Listener<GetPeerRequest> respondWithSubject(
            ServerCall<GetPeerRequest, GetPeerResponse> call, Metadata headers) {
        Peer.Builder peer = Peer.newBuilder();
        try {
            peer.setId(call.getAttributes()
                    .get(Grpc.TRANSPORT_ATTR_SSL_SESSION)
                    .getPeerPrincipal()
                    .getName());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ServerCalls.<GetPeerRequest, GetPeerResponse>asyncUnaryCall((request, observer) -> {
                    observer.onNext(GetPeerResponse.newBuilder().setPeer(peer).build());
                    observer.onCompleted();
                })
                .startCall(call, headers);
    }
}
