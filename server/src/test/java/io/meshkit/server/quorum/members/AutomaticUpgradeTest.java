package io.meshkit.server.quorum.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.internal.v1.MembersResponse;
import io.meshkit.raft.NodeId;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.runtime.calls.FakeMembers;
import io.meshkit.v1.FinalizeUpgradeResponse;
import io.meshkit.v1.InstallQuorumKeyRequest;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestoreRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two members, whose state is at the first release's level. */
class AutomaticUpgradeTest {
    private static final String CLUSTER_ID = "test";

    private final FakeReplica replica = new FakeReplica();
    private final Map<NodeId, Integer> supportedLevels = new HashMap<>(Map.of(FakeReplica.OTHER, FeatureLevel.NEWEST));
    private final List<NodeId> finalizers = new ArrayList<>();
    private final AutomaticUpgrade upgrade = new AutomaticUpgrade(
            replica,
            CLUSTER_ID,
            new Upgrades(
                    replica,
                    FakeMembers.answering(MemberNodeServiceGrpc.getMembersMethod(), (node, _, _) -> answer(node)),
                    "9.9"),
            FakeMembers.answering(MemberNodeServiceGrpc.getFinishUpgradeMethod(), (leader, _, _) -> {
                finalizers.add(leader);
                return CompletableFuture.completedFuture(FinalizeUpgradeResponse.getDefaultInstance());
            }));

    @AfterEach
    void close() {
        replica.close();
    }

    private CompletableFuture<MembersResponse> answer(NodeId node) {
        return supportedLevels.containsKey(node)
                ? CompletableFuture.completedFuture(MembersResponse.newBuilder()
                        .setVersion("0.5.0")
                        .setFeatureLevelMax(supportedLevels.get(node))
                        .build())
                : CompletableFuture.failedFuture(RegistryException.of(ErrorCode.NO_QUORUM, "silent", ""));
    }

    private void apply(Message request) {
        var outcome = replica.apply(
                Commands.withRequestId(Commands.wrapAsSystem(request, "meshkit:test"), RequestIds.next()));
        assertThat(outcome.hasRejection()).as("%s", outcome).isFalse();
    }

    private void initializeAsAnOldRelease() {
        apply(InstallQuorumKeyRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[PositionTokens.KEY_BYTES]))
                .setClusterId(CLUSTER_ID)
                .build());
    }

    private String obstacleAfterAttempt() {
        upgrade.attempt();
        return upgrade.obstacle().map(RegistryException::getMessage).orElse("");
    }

    @Test
    void follower_asksOnlyALeaderThatWouldStopAtTheOldestServedLevel() {
        initializeAsAnOldRelease();
        replica.elect(Optional.of(FakeReplica.OTHER));

        assertThat(obstacleAfterAttempt()).isEmpty();
        assertThat(finalizers).isEmpty();

        supportedLevels.put(FakeReplica.OTHER, FeatureLevel.OLDEST_SERVED);
        assertThat(obstacleAfterAttempt()).isEmpty();
        assertThat(finalizers).containsExactly(FakeReplica.OTHER);
    }

    @Test
    void oldQuorum_risesOnlyToTheOldestServedLevel() {
        initializeAsAnOldRelease();

        assertThat(obstacleAfterAttempt()).isEmpty();

        assertThat(replica.featureLevel()).isEqualTo(FeatureLevel.OLDEST_SERVED);
        assertThat(upgrade.isDone()).isTrue();
    }

    @Test
    void memberThatIsOldOrSilent_isNamed_untilItIsRemoved() {
        initializeAsAnOldRelease();
        supportedLevels.put(FakeReplica.OTHER, FeatureLevel.OLDEST_SERVED - 1);
        assertThat(obstacleAfterAttempt()).contains("node-2 runs version 0.5.0");

        supportedLevels.clear();
        assertThat(obstacleAfterAttempt()).contains("node-2 does not answer");
        assertThat(upgrade.isDone()).isFalse();

        replica.members(FakeReplica.SELF);
        assertThat(obstacleAfterAttempt()).isEmpty();
        assertThat(upgrade.isDone()).isTrue();
    }

    @Test
    void newQuorum_isLeftToItsLeader_whichRaisesItToTheNewestLevel() {
        assertThat(obstacleAfterAttempt()).isEmpty();
        assertThat(replica.index()).isZero();
    }

    @Test
    void unfinishedRestore_isNamed() {
        initializeAsAnOldRelease();
        apply(RaiseFeatureLevelRequest.newBuilder()
                .setLevel(FeatureLevel.OLDEST_SERVED - 1)
                .build());
        apply(RestoreRequest.newBuilder()
                .setRestoreId("r")
                .setBegin(RestoreBegin.newBuilder().setClusterId(CLUSTER_ID).setRevision(1))
                .build());

        assertThat(obstacleAfterAttempt()).contains("a restore is unfinished");
    }
}
