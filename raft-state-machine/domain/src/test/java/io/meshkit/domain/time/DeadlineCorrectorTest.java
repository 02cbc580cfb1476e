package io.meshkit.domain.time;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Backup;
import io.meshkit.domain.Make;
import io.meshkit.domain.Mesh;
import io.meshkit.domain.Registry;
import io.meshkit.domain.ShardFleet;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.LeasePauses;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.rebalance.Rebalancing;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.upkeep.LeftPeers;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.Cursor;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.FailoverStep;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.MoveDeadlinesRequest;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.RecordTokenUseRequest;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.RestoreFinish;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.RewindLogTimeRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeadlineCorrectorTest {
    private static final long HOUR_MS = 3_600_000;
    private static final long DAY_MS = 24 * HOUR_MS;
    private static final long NOW_MS = Registry.START_MS + HOUR_MS;
    private static final long AHEAD_MS = NOW_MS + 40 * DAY_MS;

    private final Registry registry = Mesh.quorum("a");

    private static void accept(Registry registry, Message request) {
        assertThat(registry.mutate(Registry.ROOT, request).error()).isNull();
    }

    private static Registry.Answer rewind(Registry registry) {
        registry.nowMs = NOW_MS;
        return registry.apply(
                Mesh.system(RewindLogTimeRequest.newBuilder().setTimeMs(NOW_MS).build()));
    }

    private static void takeSteps(Registry registry) {
        while (DeadlineCorrector.needsStep(registry.store)) {
            assertThat(registry.apply(Mesh.system(MoveDeadlinesRequest.getDefaultInstance()))
                            .error())
                    .isNull();
        }
    }

    private static void repair(Registry registry) {
        assertThat(rewind(registry).error()).isNull();
        takeSteps(registry);
    }

    private static void recoverAhead(Registry registry) {
        registry.nowMs = AHEAD_MS;
        assertThat(Backup.recover(registry, Backup.of(registry, "q-a").recovery())
                        .error())
                .isNull();
    }

    private void issue(String id, long atMs, long ttlMs) {
        registry.nowMs = atMs;
        accept(
                registry,
                IssueTokenRequest.newBuilder()
                        .setPrincipal("ci")
                        .setTokenId(id)
                        .setTtl(Times.duration(ttlMs))
                        .setSecretSha256(ByteString.copyFrom(new byte[32]))
                        .build());
    }

    private static long expiry(Registry registry, String token) {
        return Times.unixMs(
                TokenKind.TOKEN.get(registry.store, TokenKind.TOKEN.ref(token)).getExpiresAt());
    }

    @Test
    void pauseOfARecovery_keepsTheTimeThatItHadLeft() {
        recoverAhead(registry);
        repair(registry);

        registry.nowMs += 9_999;
        assertThat(registry.mutate(Registry.ROOT, Make.campaign("job", "a", false))
                        .code())
                .isEqualTo(ErrorCode.NO_QUORUM);
        registry.nowMs += 1;
        accept(registry, Make.campaign("job", "a", false));
    }

    @Test
    void belowLevel4_nothingMoves_andARestoreRefusesTheRewind() {
        Registry old = new Registry();
        old.apply(Mesh.system(RaiseFeatureLevelRequest.newBuilder()
                .setLevel(FeatureLevel.DEADLINES - 1)
                .build()));
        recoverAhead(old);
        repair(old);

        assertThat(LeasePauses.latestEndMs(old.store)).isEqualTo(AHEAD_MS + 10_000);
        assertThat(StateRows.read(old.store).getRaisedAtMs()).isZero();
        assertThat(StateRows.read(old.store).getRewinds(0).getFromMs()).isZero();
        Backup.send(old, Backup.step().setBegin(Backup.of(old, "q-a").begin()));
        assertThat(rewind(old).code()).isEqualTo(ErrorCode.NO_QUORUM);
    }

    @Test
    void tokens_moveOnlyIfTheyWereIssuedByTheWrongClock() {
        issue("before", Registry.START_MS, 30 * DAY_MS);
        issue("expired", AHEAD_MS - 2 * HOUR_MS, HOUR_MS);
        issue("valid", AHEAD_MS, DAY_MS);
        registry.apply(Mesh.system(RecordTokenUseRequest.newBuilder()
                .addUses(RecordTokenUseRequest.TokenUse.newBuilder().setTokenId("valid"))
                .build()));

        repair(registry);

        assertThat(expiry(registry, "before")).isEqualTo(Registry.START_MS + 30 * DAY_MS);
        assertThat(expiry(registry, "expired")).isEqualTo(NOW_MS - HOUR_MS);
        assertThat(expiry(registry, "valid")).isEqualTo(NOW_MS + DAY_MS);
        assertThat(TokenKind.lastUsedMs(registry.store, "valid")).isEqualTo(NOW_MS);
        assertThat(registry.journal.getLast().getChangesList()).hasSize(2);
    }

    @Test
    void backupFromTheFuture_isCorrectedAfterARecovery() {
        issue("valid", AHEAD_MS, DAY_MS);
        Backup backup = Backup.of(registry, "q-a");
        Registry recovered = backup.load(NOW_MS);
        assertThat(Backup.recover(recovered, backup.recovery()).error()).isNull();

        takeSteps(recovered);

        assertThat(expiry(recovered, "valid")).isEqualTo(NOW_MS + DAY_MS);
    }

    @Test
    void backupWithNumbersFromTheFuture_givesHigherTokensInEveryRecovery() {
        recoverAhead(registry);
        Backup backup = Backup.of(registry, "q-a");
        registry.nowMs += HOUR_MS;
        long last = fencingToken(registry);

        for (long nowMs : List.of(NOW_MS, NOW_MS + 1_000)) {
            Registry recovered = backup.load(nowMs);
            Backup.recover(recovered, backup.recovery().setSkipLeaseWait(true));
            long token = fencingToken(recovered);
            assertThat(token).isGreaterThan(last);
            last = token;
        }
    }

    private static long fencingToken(Registry registry) {
        Registry.Answer answer = registry.mutate(Registry.ROOT, Make.campaign("job", "a", false));
        return ((CampaignResponse) answer.response()).getFencingToken();
    }

    @Test
    void restoreThatWaitsForLeases_endsAfterARepair() {
        registry.nowMs = AHEAD_MS;
        accept(registry, Make.campaign("job", "a", false));
        Backup.send(registry, Backup.step().setBegin(Backup.of(registry, "q-a").begin()));
        RestoreRequest.Builder finish = Backup.step().setFinish(RestoreFinish.getDefaultInstance());
        long waitMs = Backup.send(registry, finish).getWaitMs();

        repair(registry);

        assertThat(Backup.send(registry, finish).getWaitMs()).isPositive().isEqualTo(waitMs);
        registry.nowMs += waitMs;
        assertThat(Backup.send(registry, finish).getWaitMs()).isZero();
    }

    @Test
    void manyPeersThatLeft_andTheirOutcomes_ageFromTheRepair() {
        recoverAhead(registry);
        int peers = 1_100;
        for (int i = 0; i < peers; i++) {
            accept(registry, Make.register("p" + i));
            accept(registry, Make.leave("p" + i, 0));
        }

        repair(registry);

        assertThat(LeftPeers.nextRemoval(registry.store, NOW_MS)).isEmpty();
        assertThat(LeftPeers.nextRemoval(registry.store, NOW_MS + 1)).isPresent();
        assertThat(registry.journal.stream()
                        .filter(entry -> entry.getVerb().equals("MoveDeadlines"))
                        .map(entry -> entry.getChangesCount()))
                .containsExactly(1_000, peers - 1_000);
        try (Cursor late =
                registry.store.scan(Tables.DEDUPE_EXPIRY, RowKeys.dedupeExpiryBound(NOW_MS + 2 * HOUR_MS), null)) {
            assertThat(late.next()).isFalse();
        }
    }

    @Test
    void fullAccountOfOutcomes_hasRoomAfterTheUsualTime() {
        Registry small = new Registry(new DomainLimits(6, 4, 100, 100, 100, 100, 100, 100, 100, 4 << 20));
        small.atNewestLevel().nowMs = AHEAD_MS;
        for (int i = 0; i < 100; i++) {
            small.mutate(Make.patch("a", "{}"));
        }
        repair(small);

        assertThat(small.mutate(Make.patch("a", "{}")).code()).isEqualTo(ErrorCode.OVERLOADED);
        small.nowMs += 6;
        assertThat(small.mutate(Make.patch("a", "{}")).error()).isNull();
    }

    @Test
    void newShard_doesNotWaitForWorkersFromTheFuture() {
        registry.nowMs = AHEAD_MS;
        accept(registry, Make.shard(ShardFleet.NS, "1", ""));
        accept(registry, Make.register("w"));
        accept(registry, ShardFleet.register("w"));
        assertThat(Rebalancing.next(registry.store, ShardFleet.NS, NOW_MS + HOUR_MS, 0)
                        .proposals())
                .isNotEmpty();
    }

    @Test
    void failoverToALostRegion_isAbortedInTime_andTheFollowerGetsTheChange() {
        Mesh mesh = new Mesh(ReplicationScope.getDefaultInstance(), "eu", "us");
        Registry primary = mesh.regions.get("eu");
        primary.nowMs = AHEAD_MS;
        mesh.accept("eu", mesh.promotion("eu", "us").build());
        mesh.away.add("us");

        repair(primary);
        primary.nowMs += 5_000;
        mesh.settle();

        assertThat(Topology.of(primary.store).record().getFailover().getStep())
                .isEqualTo(FailoverStep.FAILOVER_STEP_ABORTED);
        mesh.away.clear();
        mesh.settle();
        assertThat(mesh.records("us")).isEqualTo(mesh.records("eu"));
    }
}
