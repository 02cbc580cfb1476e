package io.meshkit.server.quorum.members;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StalledLeaderDetectorTest {
    private final StalledLeaderDetector standstill = new StalledLeaderDetector();

    @Test
    void leader_thatReplaysItsLogBehindThisMember_lacksNothing() {
        assertThat(Stream.of(10, 20, 30, 40, 50, 60).map(revision -> standstill.recordCheck(revision, true)))
                .containsOnly(false);
    }

    @Test
    void leader_thatStaysAtOneRevisionBehind_isFoundByTheFourthCheck() {
        assertThat(Stream.of(10, 20, 20, 20, 20).map(revision -> standstill.recordCheck(revision, true)))
                .containsExactly(false, false, false, false, true);
    }

    @Test
    void leader_ofAQuietQuorum_lacksNothing() {
        assertThat(Stream.of(20, 20, 20, 20, 20).map(revision -> standstill.recordCheck(revision, false)))
                .containsOnly(false);
    }
}
