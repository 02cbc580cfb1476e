package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.WatchPeersRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client that was given the node of eu only. */
@Timeout(60)
@Slow
class FollowPrimaryTest {
    private static final CallSettings PATIENT = CallSettings.DEFAULT.withDeadline(Duration.ofMinutes(5));
    private static final CallSettings BRIEF = CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(1));

    @TempDir
    static Path directory;

    private static TestTls tls;

    private final List<FakeRegion> all = new CopyOnWriteArrayList<>();
    private final FakeRegion eu = new FakeRegion("eu", tls, all);
    private final FakeRegion us = new FakeRegion("us", tls, all);
    private final List<String> observed = new CopyOnWriteArrayList<>();
    private final MeshKitClient client = builder().build();

    @BeforeAll
    static void makeCertificates() {
        tls = TestTls.create(directory);
    }

    /** No attempt ends by itself within the time of a test. */
    private MeshKitClientBuilder builder() {
        return MeshKitClient.builder()
                .endpoint(eu.node.endpoint())
                .ca(tls.ca())
                .bearerToken(() -> "secret")
                .settings(PATIENT)
                .retryPolicy(new RetryPolicy(Duration.ofMillis(20), Duration.ofMillis(200), PATIENT.deadline()))
                .onCall(report -> observed.add(report.method()));
    }

    @AfterEach
    void close() {
        client.close();
        all.forEach(FakeRegion::close);
    }

    private void primary(FakeRegion region, long epoch, boolean whole) {
        all.forEach(each -> each.believe(region, epoch, whole));
    }

    private String write(CallSettings settings) {
        return client.call(PeerServiceGrpc.getCordonPeerMethod(), CordonPeerRequest.getDefaultInstance(), settings)
                .getPeer()
                .getRegion();
    }

    private String read(CallSettings settings) {
        return client.call(PeerServiceGrpc.getGetPeerMethod(), GetPeerRequest.getDefaultInstance(), settings)
                .getPeer()
                .getRegion();
    }

    private void workAtEu() throws InterruptedException {
        primary(eu, 11, true);
        write(PATIENT);
        write(PATIENT);
        eu.askedForRegions.acquire();
    }

    @Test
    void wholeRegistry_theClientMoves_butNotWhatIsAQuorumsOwn() {
        primary(us, 22, true);
        assertThat(read(PATIENT)).isEqualTo("eu");

        assertThat(write(PATIENT)).isEqualTo("us");
        assertThat(us.writes()).hasSize(1).isEqualTo(eu.writes());
        assertThat(us.node.authorizations()).containsOnly("Bearer secret");

        assertThat(write(PATIENT)).isEqualTo("us");
        assertThat(eu.writes()).hasSize(1);
        assertThat(read(PATIENT)).isEqualTo("us");
        assertThat(read(PATIENT.withNode("node-1"))).isEqualTo("eu");
        assertThat(client.replication().regions().getRegion()).isEqualTo("eu");
    }

    @Test
    void readerThatStartsAtAnInvalidatedRegion_movesToThePrimary() {
        primary(us, 22, true);
        eu.invalidated = true;

        Await.until("reads go to the primary", () -> read(PATIENT).equals("us"));
    }

    @Test
    void partialScope_onlyTheRefusedCallMoves() {
        primary(us, 22, false);

        assertThat(List.of(write(PATIENT), write(PATIENT), read(PATIENT))).containsExactly("us", "us", "eu");
        assertThat(eu.writes()).hasSize(2);
        assertThat(client.leases().keepAlive(List.of(12L, 21L, 32L)))
                .extracting(lease -> lease.getId() + lease.getName())
                .containsExactly("12us", "21eu", "32us");
    }

    @Test
    void partialScope_aPrimaryThatIsAway_costsOnlyItsOwnLeases() throws Exception {
        primary(us, 22, false);
        us.silent = true;
        CompletableFuture<String> lost = new CompletableFuture<>();
        long now = System.nanoTime();
        LeaseHandle own = client.leases().keepAlive(21, Duration.ofSeconds(3), now, why -> {});
        client.leases().keepAlive(12, Duration.ofSeconds(3), now, lost::complete);

        assertThat(lost.get()).contains("12");
        assertThat(own.isGood()).isTrue();
    }

    @Test
    void switchedOff_theRefusalIsTheCallers() {
        primary(us, 22, true);
        try (MeshKitClient staying = builder().followPrimary(false).build()) {
            staying.peers().get("a");
            staying.peers().get("a");
            assertThatThrownBy(() -> staying.peers().cordon("a", MutationOptions.getDefaultInstance()))
                    .isInstanceOfSatisfying(
                            RegistryException.class,
                            e -> assertThat(e.detail().getPrimary().getRegion()).isEqualTo("us"));
        }
        assertThat(us.node.requests()).isEmpty();
        assertThat(eu.node.requests()).hasSize(3);
    }

    @Test
    void regionsThatNameEachOther_theGreaterEpochIsAsked_withPauses() {
        eu.believe(us, 22, true);
        us.believe(eu, 11, true);
        read(PATIENT);

        assertThatThrownBy(() -> write(BRIEF)).isInstanceOf(RegistryException.class);
        assertThat(eu.writes()).hasSize(1);
        assertThat(us.writes()).hasSizeLessThan(20);
    }

    @Test
    void unreachablePrimary_isNamed_andReadsStay() {
        primary(us, 22, true);
        us.close();
        read(PATIENT);

        assertThatThrownBy(() -> write(BRIEF)).hasMessageContaining("in the primary region us");
        assertThat(read(PATIENT)).isEqualTo("eu");
    }

    @Test
    void refusalAtThePrimary_namesIt_andLeavesAnEarlierDoubt() throws Exception {
        workAtEu();
        eu.silent = true;
        us.forbids = true;
        us.believe(us, 22, true);

        assertThatThrownBy(() -> write(PATIENT))
                .hasMessageContaining("region us: no binding")
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        e -> assertThat(e.detail().getApplied()).isEqualTo(ErrorDetail.Applied.APPLIED_UNKNOWN));
        eu.silent = false;
        assertThat(read(PATIENT)).isEqualTo("eu");
    }

    @Test
    void silentRegion_isLeft_andNotGoneBackToUnderItsOldEpoch() throws Exception {
        workAtEu();
        eu.silent = true;
        CompletableFuture<PeerMutationResponse> hanging =
                client.peers().cordonAsync("a", MutationOptions.getDefaultInstance());
        us.askedForRegions.acquire();
        us.believe(us, 22, true);

        assertThat(hanging.get().getPeer().getRegion()).isEqualTo("us");
        eu.silent = false;
        us.silent = true;
        assertThatThrownBy(() -> write(BRIEF)).hasMessageContaining("region us");
        eu.believe(eu, 31, true);
        assertThat(write(PATIENT)).isEqualTo("eu");
        assertThat(observed).containsOnly("CordonPeer");
    }

    @Test
    void clientThatOnlyWatches_beginsAnewAtTheNewPrimary_atALowerRevision() throws Exception {
        primary(eu, 11, true);
        all.forEach(region -> region.feed.put("kept", "orders"));
        eu.feed.put("lost", "orders");
        WatchLog log = new WatchLog();
        WatchLog strict = new WatchLog();
        client.watch(WatchPeersRequest.getDefaultInstance(), log);
        client.watch(WatchPeersRequest.getDefaultInstance(), WatchSettings.DEFAULT.withResync(false), strict);
        log.await("SYNCED@2");
        strict.await("SYNCED@2");
        eu.askedForRegions.acquire();

        eu.silent = true;
        eu.feed.mute(true);
        eu.feed.cut();
        us.believe(us, 22, true);

        assertThat(log.await("SYNCED@1").reported())
                .endsWith("resync POSITION_UNKNOWN", "OPENED@1", "STATE@1", "SYNCED@1");
        assertThat(strict.awaitFailure().code()).isEqualTo(ErrorCode.COMPACTED);
    }

    @Test
    void leaderWhoseElectionWasLost_stops() throws Exception {
        workAtEu();
        eu.fencingToken = 31;
        eu.node.on(
                LeadershipServiceGrpc.getCampaignMethod(),
                q -> CampaignResponse.newBuilder()
                        .setElected(true)
                        .setLeaseId(21)
                        .setFencingToken(31)
                        .build());
        CompletableFuture<String> lost = new CompletableFuture<>();
        LeadershipHandle handle = client.leadership("billing").campaign("me", Duration.ofSeconds(4), lost::complete);

        primary(us, 22, true);

        assertThat(lost.get()).contains("no longer valid after a forced failover");
        assertThat(handle.isLeader()).isFalse();
    }
}
