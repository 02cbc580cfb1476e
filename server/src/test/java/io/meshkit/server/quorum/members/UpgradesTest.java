package io.meshkit.server.quorum.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.internal.v1.FinalizeRequest;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.internal.v1.MembersResponse;
import io.meshkit.raft.NodeId;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.FakeMembers;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.FinalizeUpgradeRequest;
import io.meshkit.v1.FinalizeUpgradeResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.QuorumMemberRecord.State;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Of three members, this one leads. */
class UpgradesTest {
    private static final NodeId SECOND = new NodeId("second");
    private static final NodeId THIRD = new NodeId("third");

    private final FakeReplica replica = new FakeReplica();
    private final Map<NodeId, Integer> known = new HashMap<>();
    private final Upgrades upgrades = new Upgrades(
            replica,
            FakeMembers.answering(MemberNodeServiceGrpc.getMembersMethod(), (node, _, _) -> answer(node)),
            "2.0");

    UpgradesTest() {
        replica.members(FakeReplica.SELF, SECOND, THIRD);
        known.put(SECOND, FeatureLevel.NEWEST);
        known.put(THIRD, FeatureLevel.NEWEST);
    }

    @AfterEach
    void close() {
        replica.close();
    }

    private CompletableFuture<MembersResponse> answer(NodeId node) {
        return known.containsKey(node)
                ? CompletableFuture.completedFuture(MembersResponse.newBuilder()
                        .setFeatureLevelMax(known.get(node))
                        .build())
                : CompletableFuture.failedFuture(RegistryException.of(ErrorCode.NO_QUORUM, "silent", ""));
    }

    private FinalizeUpgradeResponse finish(boolean dryRun) {
        return upgrades.finalizeUpgrade(
                FinalizeRequest.newBuilder()
                        .setPrincipal("ann")
                        .setRequest(FinalizeUpgradeRequest.newBuilder()
                                .setOptions(MutationOptions.newBuilder().setDryRun(dryRun)))
                        .build(),
                Deadline.inMs(10_000));
    }

    private int level() {
        try (StoreSnapshot view = replica.snapshot()) {
            return StateMeta.featureLevel(view);
        }
    }

    @Test
    void memberThatIsBeingRepaired_mustAnswerToo_unlessItWasRemoved() {
        var records = new io.meshkit.server.quorum.internode.MemberRecords(replica, "spiffe://test/node/");
        records.note("fourth", State.MEMBER);
        assertThatThrownBy(() -> finish(false)).hasMessageContaining("fourth does not answer");

        records.note("fourth", State.REMOVED);
        assertThat(finish(false).getFeatureLevel()).isEqualTo(FeatureLevel.NEWEST);
    }

    @Test
    void level_risesOnceEveryMemberKnowsMore() {
        assertThat(finish(true).getFeatureLevel()).isEqualTo(FeatureLevel.NEWEST);
        assertThat(level()).isEqualTo(FeatureLevel.FIRST);

        FinalizeUpgradeResponse raised = finish(false);
        assertThat(raised.getFormerFeatureLevel()).isEqualTo(FeatureLevel.FIRST);
        assertThat(raised.getFeatureLevel()).isEqualTo(FeatureLevel.NEWEST);
        assertThat(level()).isEqualTo(FeatureLevel.NEWEST);

        known.clear();
        assertThat(finish(false).getFormerFeatureLevel()).isEqualTo(FeatureLevel.NEWEST);
    }

    @Test
    void membersThatCannotFollow_areNamed_alsoInADryRun() {
        // The first release does not know the question.
        known.put(SECOND, 0);
        known.remove(THIRD);
        for (boolean dryRun : new boolean[] {true, false}) {
            assertThatThrownBy(() -> finish(dryRun))
                    .isInstanceOfSatisfying(
                            RegistryException.class,
                            refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.PRECONDITION_FAILED))
                    .hasMessageContaining("second runs an older version")
                    .hasMessageContaining("third does not answer");
        }
        assertThat(level()).isEqualTo(FeatureLevel.FIRST);
    }

    @Test
    void onlyTheLeader_decides() {
        replica.elect(Optional.of(SECOND));
        assertThatThrownBy(() -> finish(false))
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.NO_LEADER));
    }
}
