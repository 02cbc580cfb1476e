package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.testing.Await;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.ListRegionsResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.ReplicationServiceGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class FollowMembersTest {
    @TempDir
    Path directory;

    private volatile List<FakeNode> members = List.of();

    private FakeNode node(String id, TestTls tls) {
        return new FakeNode(id, tls).on(ReplicationServiceGrpc.getListRegionsMethod(), q -> {
            ListRegionsResponse.Builder said = ListRegionsResponse.newBuilder();
            members.forEach(member -> said.addMembersBuilder()
                    .setNode(member.id())
                    .setHost(member.endpoint().host())
                    .setGrpcPort(member.endpoint().grpcPort()));
            return said.build();
        });
    }

    /** A member that has lost its data leaves the quorum until it has fetched a copy. */
    @Test
    void memberThatHasLeft_stillGetsTheCallsThatNameIt() throws Exception {
        TestTls tls = TestTls.create(directory);
        CallSettings settings = CallSettings.DEFAULT.withDeadline(Duration.ofMinutes(1));
        try (FakeNode absent = node("node-1", tls);
                FakeNode kept = node("node-2", tls);
                MeshKitClient client = MeshKitClient.builder()
                        .endpoints(List.of(absent.endpoint(), kept.endpoint()))
                        .ca(tls.ca())
                        .transport(TransportMode.GRPC)
                        .settings(settings)
                        .build()) {
            for (FakeNode node : List.of(absent, kept)) {
                node.on(
                        PeerServiceGrpc.getGetPeerMethod(),
                        q -> GetPeerResponse.newBuilder()
                                .setPeer(Peer.newBuilder().setId(node.id()))
                                .build());
            }
            for (List<FakeNode> current : List.of(List.of(kept), List.of(absent, kept))) {
                members = current;
                Await.until("the client to learn the members", () -> {
                    client.peers().get("a");
                    return client.endpoints().size() == current.size();
                });

                GetPeerResponse response = client.call(
                        PeerServiceGrpc.getGetPeerMethod(),
                        GetPeerRequest.getDefaultInstance(),
                        settings.withNode("node-1"));

                assertThat(response.getPeer().getId()).isEqualTo("node-1");
            }
        }
    }

    @Test
    void removedMember_isDroppedAndItsCallsGoToTheNewOne() throws Exception {
        TestTls tls = TestTls.create(directory);
        try (FakeNode removed = node("node-1", tls);
                FakeNode kept = node("node-2", tls);
                FakeNode added = node("node-3", tls);
                MeshKitClient client = MeshKitClient.builder()
                        .endpoints(List.of(removed.endpoint(), kept.endpoint()))
                        .ca(tls.ca())
                        .transport(TransportMode.GRPC)
                        .settings(CallSettings.DEFAULT.withDeadline(Duration.ofMinutes(1)))
                        .retryPolicy(
                                new RetryPolicy(Duration.ofMillis(20), Duration.ofMillis(200), Duration.ofMinutes(1)))
                        .build()) {
            members = List.of(kept, added);
            for (FakeNode node : List.of(removed, kept, added)) {
                node.on(PeerServiceGrpc.getGetPeerMethod(), q -> GetPeerResponse.getDefaultInstance());
            }
            removed.on(PeerServiceGrpc.getCordonPeerMethod(), q -> null);
            kept.on(PeerServiceGrpc.getCordonPeerMethod(), q -> {
                throw RegistryException.of(ErrorCode.NO_LEADER, "no leader", "");
            });
            added.on(
                    PeerServiceGrpc.getCordonPeerMethod(),
                    q -> PeerMutationResponse.newBuilder()
                            .setPeer(Peer.newBuilder().setId("by the new member"))
                            .build());
            CompletableFuture<PeerMutationResponse> inFlight = client.callAsync(
                    PeerServiceGrpc.getCordonPeerMethod(), CordonPeerRequest.getDefaultInstance(), client.settings());
            Await.until(
                    "a call to hang at the removed member",
                    () -> removed.requests().stream().anyMatch(CordonPeerRequest.class::isInstance));

            client.peers().get("a");
            client.peers().get("a");

            assertThat(inFlight.get().getPeer().getId()).isEqualTo("by the new member");
            assertThat(client.endpoints()).extracting(Endpoint::node).containsExactly("node-2", "node-3");
        }
    }
}
