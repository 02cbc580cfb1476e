package io.meshkit.server;

import static io.meshkit.domain.peers.PeerKind.PEER;
import static io.meshkit.domain.shards.ShardKind.SHARD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.process.TestPorts;
import io.meshkit.storage.WriteBatch;
import io.meshkit.testing.Await;
import io.meshkit.v1.AddRegionRequest;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.ExchangeRegionStateRequest;
import io.meshkit.v1.GetConfigStatusRequest;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.RegionComparison;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RejoinRegionRequest;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.meshkit.v1.Service;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What only the running parts of two regions can get wrong: links, feed, backfill, lessor. */
@Timeout(180)
@Order(9)
class RegionLinkIT {
    private static final MutationOptions WHY = MutationOptions.newBuilder()
            .setReason("test")
            .setChangeTicket("T-1")
            .build();

    private MemoryRegion eu;
    private MemoryRegion us;

    @BeforeEach
    void create(@TempDir Path directory) throws IOException {
        eu = new MemoryRegion(directory, "eu");
        us = new MemoryRegion(directory, "us");
    }

    @AfterEach
    void stop() {
        us.close();
        eu.close();
    }

    @Test
    void lease_isThePrimarysAlone_andMovesWithTheFailover() throws Exception {
        join();
        long lease = register(eu, "a").getLease().getId();
        caughtUp();

        us.advanceMonotonicTime(Duration.ofDays(1));
        assertThat(us.client.leases().summary().getAlive()).isZero();
        assertThat(primaryNamedBy(() -> us.client.leases().keepAlive(List.of(lease))))
                .isEqualTo("eu");
        Await.every(20).until(() -> eu.sees(us).getReachable() && us.sees(eu).getReachable());
        eu.client
                .replication()
                .promote(promotion().setPauseMax(Times.duration(60_000)).build());
        Await.every(20).until(() -> us.row().getRole() == RegionRole.REGION_ROLE_PRIMARY);

        assertThat(us.client.leases().keepAlive(List.of(lease)).getFirst().getState())
                .isEqualTo(LeaseState.LEASE_STATE_ALIVE);
        assertThat(primaryNamedBy(() -> eu.client.leases().keepAlive(List.of(lease))))
                .isEqualTo("us");
        us.advanceMonotonicTime(Duration.ofHours(2));
        Await.every(20).until(() -> eu.client.peers().get("a").getStatus() != PeerStatus.PEER_STATUS_ALIVE);
    }

    @Test
    void service_isGivenOutByTheFollower() throws Exception {
        join();
        caughtUp();
        assertThat(us.client.services().status("")).isEmpty();

        eu.client
                .services()
                .put(
                        Service.newBuilder()
                                .setName("all")
                                .setLabelSelector("!none")
                                .build(),
                        WHY);
        register(eu, "a");
        caughtUp();

        assertThat(us.client.services().status("all").getFirst().getPeers()).isOne();
    }

    @Test
    void revision_largerThanAnyRequest_arrivesWhole_alsoWithoutHttp3() throws Exception {
        join("http3.enabled=false");
        TransactRequest.Builder all = TransactRequest.newBuilder();
        for (int i = 0; i < 7; i++) {
            eu.client.config().patch("c" + i, text("large", "x".repeat(250_000)), WHY);
            all.addOperationsBuilder().getPatchConfigBuilder().setName("c" + i).setPatch(text("small", "y"));
        }

        eu.client.call(TransactionServiceGrpc.getTransactMethod(), all.build());
        caughtUp();

        assertThat(us.client
                        .call(
                                AuditServiceGrpc.getListAuditMethod(),
                                ListAuditRequest.newBuilder()
                                        .setVerb("Transact")
                                        .build())
                        .getEntries(0)
                        .getChangesCount())
                .isEqualTo(7);
        assertThat(us.sees(eu).getTransport()).isNotEmpty().isNotEqualTo("http3");
    }

    @Test
    void compactedPosition_isBackfilled_andDamageIsNamedAndRepaired() throws Exception {
        join("journal.revisions-max=2", "journal.check-interval-ms=10");
        register(eu, "a");
        caughtUp();
        us.node.close();
        // More than one page of a comparison.
        for (int batch = 0; batch < 41; batch++) {
            TransactRequest.Builder shards = TransactRequest.newBuilder();
            for (int i = 0; i < 250; i++) {
                shards.addOperationsBuilder()
                        .getUpsertShardBuilder()
                        .getShardBuilder()
                        .setNamespace("n" + batch)
                        .setShardId("s" + i);
            }
            eu.client.call(TransactionServiceGrpc.getTransactMethod(), shards.build());
        }
        IntStream.range(0, 5).forEach(i -> eu.client.config().patch("c" + i, text("k", "v"), WHY));
        Await.every(20)
                .until(() -> RegionStates.resumeRevision(eu.store, us.row().getPosition()) == 0);
        us.start();
        caughtUp();
        assertThat(compared().getEqual()).isTrue();

        WriteBatch damage = new WriteBatch();
        damage.delete(Tables.RECORDS, ConfigKind.CONFIG.ref("c1").key());
        damage.put(
                Tables.RECORDS,
                PEER.ref("a").key(),
                us.client.peers().get("a").toBuilder().setZone("wrong").build().toByteArray());
        damage.delete(Tables.RECORDS, SHARD.ref("n0", "s0").key());
        us.store.write(damage);
        assertThat(compared().getDifferencesList())
                .containsExactly("peer a differs", "shard n0/s0 is missing in us", "config c1 is missing in us");
        us.client.replication().rejoin(RejoinRegionRequest.getDefaultInstance());
        caughtUp();
        assertThat(compared().getEqual()).isTrue();
    }

    @Test
    void formerPrimary_refusesItsFirstWriteAfterItsReturn() throws Exception {
        join();
        eu.node.close();
        us.client.replication().promote(promotion().setForce(true).build());

        eu.start();

        assertThat(primaryNamedBy(() -> register(eu, "late"))).isEqualTo("us");
    }

    @Test
    void invalidatedRegion_failsDnsQueries_untilItHasRejoined() throws Exception {
        String name = "shop.service.mesh.internal";
        join();
        eu.client.peers().register(shopPeer("shop-1", "10.0.0.1:80"), WHY);
        caughtUp();
        eu.node.close();
        us.client.replication().promote(promotion().setForce(true).build());
        us.client.peers().register(shopPeer("shop-2", "10.0.0.2:80"), WHY);
        us.node.close();
        Dig dig = new Dig(TestPorts.find(1).getFirst());
        eu.start("dns.port=" + dig.port());
        dig.await(name, "10.0.0.1");

        us.start();
        Await.every(20).until(() -> eu.row().getRole() == RegionRole.REGION_ROLE_INVALIDATED);

        assertThat(catchThrowableOfType(
                        RegistryException.class, () -> eu.client.services().status("")))
                .hasMessageContaining("diverged");
        assertThat(dig.ask(name)).contains("SERVFAIL");

        eu.client
                .replication()
                .rejoin(RejoinRegionRequest.newBuilder().setOptions(WHY).build());
        dig.await(name, "10.0.0.2");
    }

    @Test
    void invalidatedRegion_servesUnreplicatedPeers_andAdvisesRejoining() throws Exception {
        eu.trust(us);
        us.trust(eu);
        eu.start();
        us.start();
        us.follow(eu, ReplicationScope.newBuilder().addKinds("config").build());
        eu.client.peers().register(shopPeer("shop-1", "10.0.0.1:80"), WHY);
        caughtUp();
        eu.node.close();
        us.client.replication().promote(promotion().setForce(true).build());
        Dig dig = new Dig(TestPorts.find(1).getFirst());
        eu.start("dns.port=" + dig.port());
        Await.every(20).until(() -> eu.row().getRole() == RegionRole.REGION_ROLE_INVALIDATED);

        eu.client.services().status("");
        dig.await("shop.service.mesh.internal", "10.0.0.1");
        Await.every(20).until(() -> eu.sees(us).getReachable());
        assertThat(eu.client.replication().verify().getComparisons(0).getProblem())
                .contains("replication rejoin eu");
    }

    @Test
    void configStatus_namesTheRegionsThatItOmits() throws Exception {
        join();
        eu.client.config().patch("shop", text("a", "b"), WHY);
        caughtUp();
        GetConfigStatusRequest request =
                GetConfigStatusRequest.newBuilder().setName("shop").build();

        assertThat(eu.client.config().status(request).getWarningsList())
                .anyMatch(warning -> warning.endsWith("other regions: us."));
        assertThat(us.client.config().status(request).getWarningsList())
                .anyMatch(warning -> warning.endsWith("other regions: eu."));
    }

    @Test
    void newerEpoch_fromACallerThatIsNoRegion_isNotBelieved() throws Exception {
        join();
        RegionState.Builder claimed = us.client.replication().status().getOwn().toBuilder();
        claimed.getReplicationBuilder().addEpochsBuilder().setEpoch(992).setRegion("us");

        eu.client.call(
                ReplicationServiceGrpc.getExchangeRegionStateMethod(),
                ExchangeRegionStateRequest.newBuilder().setOwn(claimed).build());

        assertThat(eu.client.replication().regions().getPrimary().getRegion()).isEqualTo("eu");
    }

    @Test
    void certificateOfAnUntrustedQuorum_isNamedAsTheCause_andThePrimaryGoesOn() throws Exception {
        eu.start();
        us.start();
        us.follow(eu);

        Await.every(20).until(() -> us.sees(eu).getProblem().contains("certificate"));
        assertThat(us.row().getRole()).isEqualTo(RegionRole.REGION_ROLE_BACKFILLING);
        register(eu, "a");
    }

    @Test
    void anotherQuorumAtARegionsAddress_isNamed() throws Exception {
        join();

        eu.client
                .replication()
                .addRegion(AddRegionRequest.newBuilder()
                        .setRegion(us.region().setNodes(0, eu.region().getNodes(0)))
                        .build());

        Await.every(20).until(() -> eu.sees(us).getProblem().contains("but found quorum " + eu.files.clusterId()));
    }

    private void join(String... settingsOfPrimary) throws Exception {
        eu.trust(us);
        us.trust(eu);
        eu.start(settingsOfPrimary);
        us.start();
        us.follow(eu);
        caughtUp();
    }

    private void caughtUp() throws InterruptedException {
        Await.every(20).until(() -> us.row().getPosition().equals(eu.row().getPosition()));
    }

    private RegionComparison compared() throws InterruptedException {
        Await.every(20).until(() -> us.sees(eu).getReachable());
        return us.client.replication().verify().getComparisons(0);
    }

    private static PromoteRegionRequest.Builder promotion() {
        return PromoteRegionRequest.newBuilder().setOptions(WHY).setRegion("us");
    }

    private static Peer register(MemoryRegion region, String id) {
        return region.client
                .call(
                        PeerServiceGrpc.getRegisterPeerMethod(),
                        RegisterPeerRequest.newBuilder()
                                .setPeer(Peer.newBuilder().setId(id))
                                .setLeaseTtl(Times.duration(3_600_000))
                                .build())
                .getPeer();
    }

    private static Peer shopPeer(String id, String address) {
        return Peer.newBuilder()
                .setId(id)
                .setRole("shop")
                .addEndpoints(PeerEndpoint.newBuilder().setTransport("grpc").setAddress(address))
                .build();
    }

    private static String primaryNamedBy(Runnable call) {
        return catchThrowableOfType(RegistryException.class, call::run)
                .detail()
                .getPrimary()
                .getRegion();
    }

    private static Struct text(String key, String value) {
        return Struct.newBuilder()
                .putFields(key, Value.newBuilder().setStringValue(value).build())
                .build();
    }
}
