package io.meshkit.server.leader.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.meshkit.domain.Commands;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.policies.ApprovalKind;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.shards.ShardLabelIndex;
import io.meshkit.domain.usage.StorageLimits;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.api.Peers;
import io.meshkit.server.runtime.clock.CheckedClock;
import io.meshkit.server.runtime.clock.SuppliedClock;
import io.meshkit.server.security.access.RestoreFile;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.testing.Await;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.SeedAccessRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.UpsertShardRequest;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Approvals that have expired, in the care of a leader whose clock is the log's. */
class LeaderUpkeepTest {
    private static final RestoreFile NO_RESTORE = new RestoreFile(Path.of("none"), Path.of("."), () -> 0);
    private static final long TTL_MS = 60_000;

    private final FakeReplica replica = new FakeReplica();
    private final AtomicLong peersMax = new AtomicLong();
    private final AtomicLong clockMs = new AtomicLong(1_000);

    @BeforeEach
    void ask() {
        apply(
                "policy",
                PutActionPolicyRequest.newBuilder()
                        .setActionPolicy(ActionPolicy.newBuilder()
                                .setId("drain")
                                .addVerbs("DrainPeer")
                                .setRequiredApprovals(1)
                                .setApprovalTtl(Durations.fromMillis(TTL_MS)))
                        .build());
        replica.apply(Peers.register("p"));
        for (int i = 0; i < 6; i++) {
            apply(
                    "ask-" + i,
                    DrainPeerRequest.newBuilder()
                            .setId("p")
                            .setOptions(MutationOptions.newBuilder().setRequestApproval(true))
                            .build());
        }
        assertThat(approvals()).isEqualTo(6);
    }

    @AfterEach
    void close() {
        replica.close();
    }

    private void apply(String requestId, Message request) {
        CommandOutcome outcome = replica.apply(Commands.withRequestId(Commands.wrap(request, "ann"), requestId));
        assertThat(outcome.hasRejection()).as(outcome.toString()).isFalse();
    }

    private int approvals() {
        try (StoreSnapshot view = replica.snapshot()) {
            return IndexScans.count(view, ApprovalKind.byRequesterPrefix("ann"));
        }
    }

    private LeaderUpkeep upkeep() {
        return upkeep(replica);
    }

    private LeaderUpkeep upkeep(FakeReplica leader) {
        return new LeaderUpkeep(
                        leader,
                        "c",
                        () -> new JournalRetention(0, 0, 0),
                        () -> new PeerRetention("false", 1_000),
                        peersMax::get,
                        () -> StorageLimits.DEFAULTS,
                        SeedAccessRequest.getDefaultInstance(),
                        NO_RESTORE,
                        view -> null,
                        () -> 5,
                        CheckedClock.trusting(new SuppliedClock(clockMs::get, System::nanoTime)),
                        "1")
                .start();
    }

    private void pass(long ms) {
        replica.pass(ms);
        clockMs.addAndGet(ms);
    }

    @Test
    void expiredApprovals_allGo_withoutThatAnybodyAsks() throws Exception {
        replica.raiseToNewestFeatureLevel();
        pass(TTL_MS + 2_000);
        try (LeaderUpkeep upkeep = upkeep()) {
            assertThat(upkeep).isNotNull();
            Await.until(() -> approvals() == 0);
        }
    }

    @Test
    void leaderThatStillReplaysItsLog_doesNotTakeTheQuorumForNew() throws Exception {
        try (FakeReplica restarted = new FakeReplica()) {
            // The first entry is committed, and the store is empty.
            restarted.scriptReadIndex(CompletableFuture.completedFuture(1L));
            try (LeaderUpkeep upkeep = upkeep(restarted)) {
                assertThat(upkeep).isNotNull();
                Await.until(() -> restarted.readIndexCalls.get() > 0 || restarted.index() > 0);

                assertThat(restarted.index()).as("entries that it has proposed").isZero();
                restarted.apply(Peers.register("p"));
                Await.until(() -> restarted.index() > 1);
                assertThat(restarted.featureLevel()).isEqualTo(1);
            }
        }
    }

    private long peersMax() {
        try (StoreSnapshot view = replica.snapshot()) {
            return StateMeta.limits(view).peersMax();
        }
    }

    @Test
    void peerLimit_isSet() throws Exception {
        replica.raiseToNewestFeatureLevel();
        peersMax.set(250_000);
        try (LeaderUpkeep upkeep = upkeep()) {
            assertThat(upkeep).isNotNull();
            Await.until(() -> peersMax() == 250_000);
        }
    }

    @Test
    void shardLabels_areIndexedAfterAnUpgrade() throws Exception {
        for (int i = 0; i < 400; i++) {
            Shard.Builder shard = Shard.newBuilder()
                    .setNamespace("orders")
                    .setShardId("s" + i)
                    .setStrategyId("rendezvous");
            IntStream.range(0, 30).forEach(label -> shard.getMetaBuilder().putLabels("l" + label, "x"));
            replica.apply(Commands.withRequestId(
                    Commands.wrapAsSystem(
                            UpsertShardRequest.newBuilder().setShard(shard).build(), "test"),
                    "shard-" + i));
        }
        replica.raiseToNewestFeatureLevel();
        assertThat(needsIndexStep()).isTrue();

        try (LeaderUpkeep upkeep = upkeep()) {
            assertThat(upkeep).isNotNull();
            Await.until(() -> !needsIndexStep());
        }
    }

    private boolean needsIndexStep() {
        try (StoreSnapshot view = replica.snapshot()) {
            return ShardLabelIndex.needsStep(view);
        }
    }

    @Test
    void openApprovals_stay_andNothingIsProposedForThem() throws Exception {
        replica.raiseToNewestFeatureLevel();
        pass(TTL_MS - 1_000);
        long before = replica.index();
        try (LeaderUpkeep upkeep = upkeep()) {
            assertThat(upkeep).isNotNull();
            // The quorum's key is the one thing that is missing.
            Await.until(() -> replica.index() > before);
            assertThat(approvals()).isEqualTo(6);
            pass(3_500);
            Await.until(() -> approvals() == 0);
            // One for the key, and two for six approvals that went four at a time.
            assertThat(replica.index() - before).isEqualTo(3);
        }
    }
}
