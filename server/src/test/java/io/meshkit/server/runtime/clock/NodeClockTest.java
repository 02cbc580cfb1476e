package io.meshkit.server.runtime.clock;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.TransportMode;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.omnirelay.pki.Pem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Running nodes follow their clocks. Every period here is far longer than a test may run. */
@Order(20)
@Timeout(180)
@Slow
class NodeClockTest {
    private static final MutationOptions NO_OPTIONS = MutationOptions.getDefaultInstance();
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String NODE = "node-1";

    @TempDir
    Path directory;

    private final List<MeshKitClient> clients = new ArrayList<>();
    private TestQuorum quorum;
    private MeshKitClient admin;

    private void start(Map<String, String> settings) throws Exception {
        start(QuorumFiles.create(directory, 1, settings));
    }

    private void start(QuorumFiles files) throws Exception {
        quorum = TestQuorum.start(files, List.of());
        admin = client(ADMIN_TOKEN);
    }

    private MeshKitClient client(String token) {
        MeshKitClient client = quorum.clientBuilder(token, List.of(NODE))
                .transport(TransportMode.GRPC)
                .build();
        clients.add(client);
        return client;
    }

    @AfterEach
    void stop() throws Exception {
        clients.forEach(MeshKitClient::close);
        if (quorum != null) {
            quorum.close();
        }
    }

    /** Returns when the leader counts down the lease. */
    private long registerWithLease(String id, Duration ttl) {
        long lease = admin.peers()
                .register(Peer.newBuilder().setId(id).build(), ttl, NO_OPTIONS)
                .getPeer()
                .getLease()
                .getId();
        admin.leases().keepAlive(List.of(lease));
        return lease;
    }

    private long remainingMinutes(long lease) {
        LeaseStatus status = admin.leases().list(List.of(lease)).getFirst();
        return Durations.toMinutes(status.getRemaining());
    }

    private PeerStatus status(String peer) {
        return admin.peers().get(peer).getStatus();
    }

    @Test
    void lease_expiresWhenTheClockAdvances_andItsPeerIsRemovedADayLater() throws Exception {
        start(Map.of("leases", "{suspect-grace-ms: 600000}"));
        long lease = registerWithLease("silent", HOUR);

        quorum.advance(Duration.ofMinutes(20));
        assertThat(remainingMinutes(lease)).isBetween(35L, 40L);

        quorum.advance(Duration.ofMinutes(41));
        Await.until(() -> status("silent") == PeerStatus.PEER_STATUS_SUSPECT);
        Await.until(() -> remainingMinutes(lease) > 0);

        quorum.advance(Duration.ofMinutes(11));
        Await.until(() -> status("silent") == PeerStatus.PEER_STATUS_LEFT);

        quorum.advance(Duration.ofHours(25));
        Await.until(() -> admin.peers()
                .list(ListPeersRequest.getDefaultInstance())
                .findAny()
                .isEmpty());
    }

    @Test
    void wallTimeJump_showsOnItsNodeAlone_andShortensNoLease() throws Exception {
        start(QuorumFiles.create(directory, 2, Map.of("raft", QuorumFiles.STEADY_LEADER)));
        quorum.makeLeader(NODE);
        long lease = registerWithLease("silent", HOUR);

        quorum.clock(NODE).jump(Duration.ofHours(2));

        long aheadMs = Timestamps.toMillis(quorum.statusOf(NODE).getTime())
                - Timestamps.toMillis(quorum.statusOf("node-2").getTime());
        assertThat(Duration.ofMillis(aheadMs)).isBetween(Duration.ofMinutes(115), Duration.ofMinutes(125));
        assertThat(remainingMinutes(lease)).isBetween(55L, 60L);
    }

    private MeshKitClient reader(Duration tokenTtl, Duration bindingTtl) {
        long bindingEndMs = quorum.clock(NODE).millis() + bindingTtl.toMillis();
        admin.access()
                .grant(GrantAccessRequest.newBuilder()
                        .setBinding(Binding.newBuilder()
                                .setPrincipal("ada")
                                .setRole("mesh.read")
                                .setExpiresAt(Timestamps.fromMillis(bindingEndMs)))
                        .build());
        return client(admin.access()
                .issueToken(IssueTokenRequest.newBuilder()
                        .setPrincipal("ada")
                        .setTtl(Durations.fromMillis(tokenTtl.toMillis()))
                        .build())
                .getSecret());
    }

    private static List<Peer> peers(MeshKitClient client) {
        return client.peers().list(ListPeersRequest.getDefaultInstance()).toList();
    }

    private void assertReadsForAnHour(MeshKitClient reader, ErrorCode refusal) {
        quorum.advance(Duration.ofMinutes(55));
        assertThat(peers(reader)).isEmpty();

        quorum.advance(Duration.ofMinutes(6));
        assertThatThrownBy(() -> peers(reader))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(refusal));
    }

    @Test
    void token_expiresWhenTheClockAdvances() throws Exception {
        start(Map.of());

        assertReadsForAnHour(reader(HOUR, Duration.ofDays(1)), ErrorCode.UNAUTHENTICATED);
    }

    @Test
    void binding_expiresWhenTheClockAdvances() throws Exception {
        start(Map.of());

        assertReadsForAnHour(reader(Duration.ofDays(1), HOUR), ErrorCode.FORBIDDEN);
    }

    @Test
    void memberCertificate_isRenewedWhenTheClockAdvances() throws Exception {
        QuorumFiles files = QuorumFiles.create(directory, 1, Map.of());
        files.enableRenewal();
        start(files);
        Path file = quorum.member(NODE).directory().resolve("tls/raft.pem");
        X509Certificate first = Pem.certificate(Files.readString(file));

        // The certificate is valid for a day, and due after 60 to 72 percent of that.
        quorum.advance(Duration.ofHours(18));
        Await.until(() -> !Pem.certificate(Files.readString(file)).equals(first));

        X509Certificate renewed = Pem.certificate(Files.readString(file));
        assertThat(Duration.between(
                        first.getNotAfter().toInstant(), renewed.getNotAfter().toInstant()))
                .isBetween(Duration.ofHours(18).minusMinutes(1), Duration.ofHours(19));
        assertThat(renewed.getNotBefore())
                .as("it stays valid if the clock is set back")
                .isEqualTo(first.getNotBefore());
    }

    private long register(String id) {
        return admin.peers()
                .register(Peer.newBuilder().setId(id).build(), NO_OPTIONS)
                .getResult()
                .getRevision();
    }

    private long oldestRevision() {
        return admin.audit().list(ListAuditRequest.getDefaultInstance()).toList().stream()
                .mapToLong(AuditEntry::getRevision)
                .min()
                .orElseThrow();
    }

    @Test
    void journal_dropsOldEntriesWhenTheClockAdvances() throws Exception {
        start(Map.of("journal", "{age-max-ms: " + Duration.ofHours(10).toMillis() + "}"));
        long old = register("old");
        quorum.advance(Duration.ofHours(6));
        long recent = register("recent");

        quorum.advance(Duration.ofHours(6));
        // Age counts in log time, which moves with the next entry.
        register("new");

        Await.until(() -> oldestRevision() > old);
        assertThat(oldestRevision()).isEqualTo(recent);
    }
}
