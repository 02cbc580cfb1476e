package io.meshkit.server.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.raft.DiskReport;
import io.meshkit.raft.DiskStatus;
import io.meshkit.raft.NodeId;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.FakeMembers;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.TransferLeadershipRequest;
import io.meshkit.v1.TransferLeadershipResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** This node leads and is about to stop. */
class LeadershipTransferTest {
    private static final DiskReport STALLED = new DiskReport(DiskReport.State.STALLED, 5_000, true, "/data");

    private final FakeReplica replica = new FakeReplica();
    private final List<NodeId> voters = new ArrayList<>(List.of(FakeReplica.SELF, FakeReplica.OTHER));
    private final Map<NodeId, GetQuorumStatusResponse> statuses = new HashMap<>();
    private boolean otherAnswers = true;

    private final LeadershipTransfer leadership = new LeadershipTransfer(
            replica,
            () -> voters,
            FakeMembers.answering(
                    NodeServiceGrpc.getStatusMethod(),
                    (member, _, _) -> otherAnswers
                            ? CompletableFuture.completedFuture(
                                    statuses.getOrDefault(member, GetQuorumStatusResponse.getDefaultInstance()))
                            : CompletableFuture.failedFuture(FakeReplica.failure(ErrorCode.NO_QUORUM))));

    @AfterEach
    void close() {
        replica.close();
    }

    @Test
    void handOver_isTriedAgainWhileAnybodyAnswers() {
        RegistryException late = FakeReplica.failure(ErrorCode.DEADLINE_EXCEEDED);
        replica.transferFailures.addAll(List.of(late, late));
        leadership.handOver(Deadline.inMs(60_000));
        assertThat(replica.leader()).isEqualTo(Optional.of(FakeReplica.OTHER));
    }

    @Test
    void handOver_prefersAReadyMember_toOneThatIsStarting() {
        NodeId starting = new NodeId("starting");
        voters.add(starting);
        statuses.put(
                starting,
                GetQuorumStatusResponse.newBuilder().setLogEndIndex(11).build());
        statuses.put(
                FakeReplica.OTHER,
                GetQuorumStatusResponse.newBuilder()
                        .setReady(true)
                        .setLogEndIndex(10)
                        .build());

        leadership.handOver(Deadline.inMs(60_000));

        assertThat(replica.leader()).isEqualTo(Optional.of(FakeReplica.OTHER));
    }

    @Test
    void transfer_fromAStalledLeader_succeedsWhenTheTargetLeads() {
        replica.disks = new DiskStatus(STALLED, Map.of(), true, false);
        statuses.put(
                FakeReplica.OTHER,
                GetQuorumStatusResponse.newBuilder()
                        .setLeader("node-2")
                        .setTerm(9)
                        .build());

        TransferLeadershipResponse response =
                leadership.transferAsLeader(TransferLeadershipRequest.getDefaultInstance(), Deadline.inMs(20_000));

        assertThat(response.getLeader()).isEqualTo("node-2");
        assertThat(response.getTerm()).isEqualTo(9);
    }

    @Test
    void memberWithAStalledDisk_isNeitherChosenNorAccepted() {
        replica.disks = new DiskStatus(DiskReport.UNMEASURED, Map.of(FakeReplica.OTHER, STALLED), false, false);
        TransferLeadershipRequest named =
                TransferLeadershipRequest.newBuilder().setNode("node-2").build();

        leadership.handOver(Deadline.inMs(60_000));

        assertThatThrownBy(() -> leadership.transferAsLeader(named, Deadline.inMs(60_000)))
                .hasMessageContaining("the disk of node-2 (/data) is stalled");
        assertThat(replica.isLeader()).isTrue();
    }

    @Test
    void handOver_endsAtOnceIfNobodyElseIsThere() {
        otherAnswers = false;
        leadership.handOver(Deadline.inMs(Long.MAX_VALUE / 2_000_000));
        assertThat(replica.isLeader()).isTrue();
    }
}
