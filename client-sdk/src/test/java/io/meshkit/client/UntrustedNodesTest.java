package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.WhoAmIResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UntrustedNodesTest {
    private static final MethodDescriptor<GetPeerRequest, GetPeerResponse> GET = PeerServiceGrpc.getGetPeerMethod();
    private static final GetPeerRequest GET_A =
            GetPeerRequest.newBuilder().setId("a").build();

    private static TestTls trusted;
    private static TestTls untrusted;

    @BeforeAll
    static void makeCertificates(@TempDir Path one, @TempDir Path other) {
        trusted = TestTls.create(one);
        untrusted = TestTls.create(other);
    }

    private static MeshKitClient client(Endpoint... endpoints) {
        return MeshKitClient.builder()
                .endpoints(List.of(endpoints))
                .ca(trusted.ca())
                .build();
    }

    @Test
    void call_untrustedServer_isUnauthenticatedAndNotRepeated() {
        try (FakeNode node = new FakeNode("node-1", untrusted).on(GET, q -> GetPeerResponse.getDefaultInstance());
                MeshKitClient client = client(node.endpoint())) {
            RegistryException thrown = catchThrowableOfType(RegistryException.class, () -> client.call(GET, GET_A));
            assertThat(thrown.code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
            assertThat(node.requests()).isEmpty();
        }
    }

    @Test
    void call_leaderWithAnUntrustedCertificate_goesToAnotherNode() {
        var cordon = PeerServiceGrpc.getCordonPeerMethod();
        var cordoned = PeerMutationResponse.newBuilder()
                .setPeer(Peer.newBuilder().setId("a"))
                .build();
        var status = GetQuorumStatusResponse.newBuilder().setLeader("node-1").build();
        try (FakeNode leader = new FakeNode("node-1", untrusted);
                FakeNode follower = new FakeNode("node-2", trusted)
                        .on(cordon, q -> cordoned)
                        .on(QuorumServiceGrpc.getWhoAmIMethod(), q -> WhoAmIResponse.getDefaultInstance())
                        .on(QuorumServiceGrpc.getGetQuorumStatusMethod(), q -> status);
                MeshKitClient client = client(leader.endpoint(), follower.endpoint())) {
            client.quorum().status("node-2", Duration.ofMinutes(1));
            for (int i = 0; i < 4; i++) {
                assertThat(client.call(
                                cordon,
                                CordonPeerRequest.newBuilder().setId("a").build()))
                        .isEqualTo(cordoned);
            }
            assertThat(leader.requests()).isEmpty();
        }
    }

    @Test
    void call_wrongCaAndOneNodeAway_isUnauthenticated() {
        try (FakeNode first = new FakeNode("node-1", untrusted);
                FakeNode second = new FakeNode("node-2", untrusted);
                FakeNode away = new FakeNode("node-3", untrusted)) {
            Endpoint stopped = away.endpoint();
            away.stop();
            try (MeshKitClient client = client(first.endpoint(), second.endpoint(), stopped)) {
                CallSettings patient = CallSettings.DEFAULT.withDeadline(Duration.ofDays(1));
                assertThat(client.callAsync(GET, GET_A, patient))
                        .failsWithin(Duration.ofMinutes(2))
                        .withThrowableThat()
                        .withMessageContaining("UNAUTHENTICATED");
            }
        }
    }
}
