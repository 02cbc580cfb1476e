package io.meshkit.server.leader.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.Commands;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.usage.StorageLimits;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.runtime.clock.CheckedClock;
import io.meshkit.server.runtime.clock.SuppliedClock;
import io.meshkit.server.security.access.RestoreFile;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.testing.Await;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RegistryCounters;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.SeedAccessRequest;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What is to go, and that the leader sees to it. Log time is one millisecond per entry. */
class JournalRetentionTest {
    private static final RestoreFile NO_RESTORE = new RestoreFile(Path.of("none"), Path.of("."), () -> 0);
    private static final String CLUSTER = "c";
    private static final int REVISIONS = 1_300;

    private final FakeReplica replica = new FakeReplica();

    @BeforeEach
    void fill() {
        for (int i = 0; i < REVISIONS; i++) {
            register("peer-" + i);
        }
    }

    @AfterEach
    void close() {
        replica.close();
    }

    private void register(String id) {
        replica.apply(Commands.withRequestId(
                Commands.wrap(
                        RegisterPeerRequest.newBuilder()
                                .setPeer(Peer.newBuilder().setId(id).setRole("worker"))
                                .build(),
                        "tester"),
                id));
    }

    @Test
    void age_countsOnlyUpToTheSettledTime() {
        try (StoreSnapshot view = replica.snapshot()) {
            long logTimeMs = StateMeta.lastAppliedTimeMs(view);
            JournalRetention retention = new JournalRetention(0, 0, REVISIONS - 11);

            assertThat(retention.keepFrom(view, logTimeMs - 4)).hasValue(7);
            assertThat(retention.keepFrom(view, logTimeMs - 10)).isEmpty();
        }
    }

    private OptionalLong keepFrom(JournalRetention retention) {
        try (StoreSnapshot view = replica.snapshot()) {
            return retention.keepFrom(view, Long.MAX_VALUE);
        }
    }

    private long oldest() {
        try (StoreSnapshot view = replica.snapshot()) {
            return StateMeta.oldestRetainedRevision(view);
        }
    }

    private long bytes() {
        try (StoreSnapshot view = replica.snapshot()) {
            return StateMeta.journalBytes(view);
        }
    }

    private boolean hasKey() {
        try (StoreSnapshot view = replica.snapshot()) {
            return PositionTokens.hasKey(view, CLUSTER);
        }
    }

    @Test
    void noBounds_everythingStays() {
        assertThat(keepFrom(new JournalRetention(0, 0, 0))).isEmpty();
        assertThat(keepFrom(new JournalRetention(REVISIONS, Long.MAX_VALUE, Long.MAX_VALUE / 2)))
                .isEmpty();
    }

    @Test
    void byCount_theNewestStay() {
        assertThat(keepFrom(new JournalRetention(100, 0, 0))).hasValue(REVISIONS - 99);
        assertThat(keepFrom(new JournalRetention(1, 0, 0))).hasValue(REVISIONS);
    }

    @Test
    void revisionsThatARestoreHasSkipped_areNotCounted() {
        replica.apply(Commands.withRequestId(
                Commands.wrapAsSystem(
                        RaiseFeatureLevelRequest.newBuilder()
                                .setLevel(FeatureLevel.NEWEST)
                                .build(),
                        "meshkit:test"),
                "raise"));
        RestoreBegin begin = RestoreBegin.newBuilder()
                .setReplace(true)
                .setCounters(RegistryCounters.newBuilder().setRevision(1_000_000_000))
                .build();
        replica.apply(Commands.withRequestId(
                Commands.wrap(
                        RestoreRequest.newBuilder()
                                .setRestoreId("r")
                                .setBegin(begin)
                                .build(),
                        "tester"),
                "begin"));

        assertThat(keepFrom(new JournalRetention(REVISIONS + 2, 0, 0))).isEmpty();
        assertThat(keepFrom(new JournalRetention(2, 0, 0))).hasValue(REVISIONS + 1);
        assertThat(keepFrom(new JournalRetention(1, 0, 0))).hasValue(1_000_000_001);
    }

    @Test
    void bySize_asMuchGoesAsIsTooMuch() {
        long keep = keepFrom(new JournalRetention(0, bytes() - 1, 0)).orElseThrow();
        assertThat(keep).isEqualTo(2);
        assertThat(keepFrom(new JournalRetention(0, 1, 0)).orElseThrow()).isGreaterThan(2);
    }

    @Test
    void byAge_theOldGo() {
        assertThat(keepFrom(new JournalRetention(0, 0, REVISIONS - 11))).hasValue(11);
        assertThat(keepFrom(new JournalRetention(0, 0, REVISIONS))).isEmpty();
    }

    @Test
    void leader_installsTheKey_andCompactsInSteps() throws Exception {
        try (StoreSnapshot view = replica.snapshot()) {
            replica.write(StateMeta.upgradeToNewestLevel(view, "test"));
        }
        replica.elect(Optional.empty());
        try (LeaderUpkeep upkeep = new LeaderUpkeep(
                        replica,
                        CLUSTER,
                        () -> new JournalRetention(50, 0, 0),
                        () -> new PeerRetention("false", 1_000),
                        () -> 0,
                        () -> StorageLimits.DEFAULTS,
                        SeedAccessRequest.getDefaultInstance(),
                        NO_RESTORE,
                        view -> null,
                        () -> 10,
                        CheckedClock.trusting(new SuppliedClock(() -> 0, System::nanoTime)),
                        "1")
                .start()) {
            assertThat(upkeep).isNotNull();
            assertThat(hasKey()).isFalse();
            replica.elect(Optional.of(FakeReplica.SELF));
            Await.until(this::hasKey);
            Await.until(() -> oldest() == REVISIONS - 49);
        }
        long before = bytes();
        assertThat(before).isPositive();
        try (StoreSnapshot view = replica.snapshot()) {
            assertThat(StateMeta.revision(view)).isEqualTo(REVISIONS);
        }
    }
}
