package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Informer;
import io.meshkit.client.LeadershipHandle;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.MeshKitClientBuilder;
import io.meshkit.client.TransportMode;
import io.meshkit.testing.Await;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.WatchPeersRequest;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What applications rely on, whatever the registry is made of: a quorum, or one in memory. */
abstract class RegistryContract {
    private static final MutationOptions NO_OPTIONS = MutationOptions.getDefaultInstance();
    private static final long PATIENCE_SECONDS = 60;

    private static final CallSettings SETTINGS =
            CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(PATIENCE_SECONDS));

    private MeshKitClient client;

    /** As an administrator, with a token. */
    abstract ClientContext context();

    @BeforeEach
    void connect() {
        client = open(context());
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    /** A client with the patience that a busy machine needs. */
    static MeshKitClient open(ClientContext context) {
        return context.toBuilder().settings(SETTINGS).build();
    }

    private static Peer peer(String id) {
        return Peer.newBuilder().setId(id).setRole("worker").build();
    }

    private static void refused(ErrorCode code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @ParameterizedTest
    @EnumSource(
            value = TransportMode.class,
            names = {"AUTO", "GRPC", "HTTP2", "HTTP3"})
    void everyTransport_isServed(TransportMode transport) {
        ClientContext context = context();
        try (MeshKitClient by = open(new ClientContext(
                context.name(),
                context.clusterId(),
                context.endpoints(),
                context.ca(),
                context.certificate(),
                context.key(),
                context.tokenFile(),
                transport))) {
            by.peers().register(peer("by-" + transport), NO_OPTIONS);
            assertThat(by.peers().get("by-" + transport).getRole()).isEqualTo("worker");
        }
    }

    @Test
    void mutation_countsOncePerRequestId() {
        MutationOptions options =
                MutationOptions.newBuilder().setRequestId("contract-once").build();
        PeerMutationResponse first = client.peers().register(peer("once"), options);
        PeerMutationResponse again = client.peers().register(peer("once"), options);
        assertThat(again.getResult().getReplayed()).isTrue();
        assertThat(again.getResult().getRevision()).isEqualTo(first.getResult().getRevision());
        Peer other = peer("once").toBuilder().setRole("gateway").build();
        refused(ErrorCode.ALREADY_EXISTS, () -> client.peers().register(other, NO_OPTIONS));
    }

    @Test
    void staleEtag_isRefused() {
        Peer before = client.peers().register(peer("etag"), NO_OPTIONS).getPeer();
        MutationOptions ifSame = MutationOptions.newBuilder()
                .setIfMatch("\"" + before.getMeta().getModRevision() + "\"")
                .build();
        client.peers().cordon("etag", ifSame);
        refused(ErrorCode.REVISION_MISMATCH, () -> client.peers().uncordon("etag", ifSame));
    }

    @Test
    void mutation_leavesWhoAndWhyInTheJournal() {
        client.peers()
                .register(
                        peer("audited"),
                        MutationOptions.newBuilder()
                                .setReason("contract")
                                .setChangeTicket("CHG-1")
                                .build());
        assertThat(client.audit().list(ListAuditRequest.getDefaultInstance()))
                .filteredOn(entry -> entry.getChangesList().stream()
                        .anyMatch(change -> change.getName().equals("audited")))
                .singleElement()
                .returns("contract", AuditEntry::getReason)
                .returns("CHG-1", AuditEntry::getChangeTicket);
    }

    @Test
    void rights_areThoseThatWereGranted() {
        String secret = client.access()
                .issueToken(IssueTokenRequest.newBuilder()
                        .setPrincipal("contract-reader")
                        .build())
                .getSecret();
        ClientContext context = context();
        MeshKitClientBuilder builder = MeshKitClient.builder()
                .endpoints(context.endpoints())
                .ca(Objects.requireNonNull(context.ca()))
                .settings(SETTINGS)
                .bearerToken(() -> secret);
        try (MeshKitClient reader = builder.build()) {
            refused(
                    ErrorCode.FORBIDDEN,
                    () -> reader.peers()
                            .list(ListPeersRequest.getDefaultInstance())
                            .toList());
            client.access()
                    .grant(GrantAccessRequest.newBuilder()
                            .setBinding(Binding.newBuilder()
                                    .setPrincipal("contract-reader")
                                    .setRole("mesh.read"))
                            .build());
            assertThat(reader.peers()
                            .list(ListPeersRequest.getDefaultInstance())
                            .toList())
                    .isNotNull();
            refused(ErrorCode.FORBIDDEN, () -> reader.peers().register(peer("forbidden"), NO_OPTIONS));
        }
    }

    @Test
    void informer_followsChanges() throws Exception {
        client.peers().register(peer("seen-1"), NO_OPTIONS);
        try (Informer<Peer> informer =
                Informer.peers(client, WatchPeersRequest.getDefaultInstance()).start()) {
            assertThat(informer.awaitSynced(Duration.ofSeconds(PATIENCE_SECONDS)))
                    .isTrue();
            assertThat(informer.get("seen-1")).isPresent();
            client.peers().register(peer("seen-2"), NO_OPTIONS);
            client.peers().deregister("seen-1", NO_OPTIONS);
            Await.every(20)
                    .alias("the changes")
                    .until(() -> informer.get("seen-2").isPresent()
                            && informer.get("seen-1").isEmpty());
        }
    }

    @Test
    void leadership_goesToTheNextWithAHigherToken() throws Exception {
        Duration ttl = Duration.ofSeconds(10);
        try (LeadershipHandle first = client.leadership("contract").campaign("a", ttl, why -> {});
                LeadershipHandle second = client.leadership("contract").campaign("b", ttl, why -> {})) {
            long token = first.elected().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            assertThat(second.elected()).isNotDone();
            first.resign();
            assertThat(second.elected().get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isGreaterThan(token);
        }
    }

    @Test
    void leaseThatNobodyKeepsAlive_ends() throws Exception {
        client.peers().register(peer("silent"), Duration.ofSeconds(1), NO_OPTIONS);
        Await.every(20)
                .alias("the lease to end")
                .until(() -> client.peers().get("silent").getStatus() != PeerStatus.PEER_STATUS_ALIVE);
    }
}
