package io.meshkit.server.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.RegistryException;
import io.meshkit.raft.DiskReport;
import io.meshkit.raft.DiskStatus;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.quorum.proposals.FakeLeader;
import io.meshkit.server.quorum.proposals.LeaderEvents;
import io.meshkit.server.quorum.proposals.LeaderRetry;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.storage.CorruptionException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReadinessTest {
    private static final DiskReport STALLED = new DiskReport(DiskReport.State.STALLED, 5_000, true, "/data");

    private final FakeReplica replica = new FakeReplica();
    private final FakeLeader leader = new FakeLeader();
    private final ReadBarrier barrier =
            new ReadBarrier(replica, leader, new LeaderRetry(replica, new LeaderEvents(replica), () -> 300));
    private final Readiness readiness = new Readiness(replica, barrier, () -> true);

    ReadinessTest() {
        replica.raiseToNewestFeatureLevel();
    }

    @Test
    void quorumAtALevelThatIsNotServed_isNotReady() {
        try (FakeReplica old = new FakeReplica()) {
            Readiness ofOld = new Readiness(old, barrier, () -> true);
            assertThat(ofOld.isReady()).isFalse();

            old.raiseToNewestFeatureLevel();
            assertThat(ofOld.isReady()).isTrue();
        }
    }

    @Test
    void drained_refusesCallsRetryably() {
        readiness.drain();

        assertThatThrownBy(readiness::requireAccepting)
                .hasMessageContaining("stopping")
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        refusal -> assertThat(refusal.code().retryable()).isTrue());
    }

    @Test
    void stalledDisk_endsReadiness_andRefusesCallsOnlyIfOthersCanServe() {
        assertThat(readiness.isReady()).isTrue();

        replica.disks = new DiskStatus(STALLED, Map.of(), true, false);
        assertThat(readiness.isReady()).isFalse();
        assertThat(readiness.acceptsCalls()).isTrue();

        replica.disks = new DiskStatus(STALLED, Map.of(), true, true);
        assertThatThrownBy(readiness::requireAccepting)
                .hasMessageContaining("the disk of node-1 (/data) is stalled")
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        refusal -> assertThat(refusal.code().retryable()).isTrue());
    }

    @Test
    void corrupted_refusesCallsAndNamesTheFile() {
        readiness.markCorrupted(new CorruptionException(Path.of("/data/7.sst"), "a checksum differs"));

        assertThat(readiness.isReady()).isFalse();
        assertThatThrownBy(readiness::requireAccepting).hasMessageContainingAll("node-1", "/data/7.sst");
    }

    @Test
    void isReady_onTheLeader() {
        assertThat(readiness.isReady()).isTrue();
        readiness.drain();
        assertThat(readiness.isReady()).isFalse();
    }

    /** Otherwise the caller would learn nothing of a node just when something is wrong with it. */
    @Test
    void isReady_whenTheLeaderDoesNotAnswer_saysSoBeforeTheAskerGivesUp() {
        replica.elect(Optional.of(FakeReplica.OTHER));
        // What is loaded for the first time takes its time, too.
        readiness.isReady(Deadline.inMs(10));
        Deadline asker = Deadline.inMs(1_000);
        assertThat(readiness.isReady(asker)).isFalse();
        assertThat(asker.passed()).isFalse();
    }
}
