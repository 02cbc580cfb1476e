package io.meshkit.raft.health;

import static io.meshkit.raft.health.SimulatedQuorum.HANGS;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.DiskReport;
import io.meshkit.raft.DiskReport.State;
import org.junit.jupiter.api.Test;

class HandoverPolicyTest {
    private static final long MINUTE_MS = 60_000;

    private final SimulatedQuorum three = new SimulatedQuorum(3);

    @Test
    void healthyMembers_exchangeNothing() {
        three.run(MINUTE_MS);

        assertThat(three.leaders).containsExactly(0);
        assertThat(three.nodes()).noneMatch(node -> node.policy.needsExchange());
    }

    @Test
    void hungLeader_handsOver_isReported_andRecovers() {
        three.node(0).syncMs = () -> HANGS;
        three.run(3_500);
        assertThat(three.leaders).containsExactly(0);

        three.run(1_500);
        assertThat(three.leaders).containsExactly(0, 1);
        assertThat(three.node(0).policy.status().refusesCalls()).isTrue();
        assertThat(three.node(2).policy.status().otherReports().get(three.node(0).id))
                .extracting(DiskReport::state)
                .isEqualTo(State.STALLED);

        three.node(0).syncMs = () -> 2;
        three.run(15_000);
        assertThat(three.node(0).policy.status().unready()).isFalse();
        assertThat(three.node(0).report()).isEqualTo(new DiskReport(State.HEALTHY, 2, false, "/data"));
        assertThat(three.node(2).policy.status().otherReports()).isEmpty();
        assertThat(three.leaders).containsExactly(0, 1);
    }

    @Test
    void hungLeader_resigns_ifItReceivesNoReportsAndTheTransferFails() {
        three.node(0).syncMs = () -> HANGS;
        three.node(0).receivesNoReports = true;
        three.transfersFail = true;

        three.run(9_000);

        assertThat(three.leaders).containsExactly(0, 1);
    }

    @Test
    void hungLeader_skipsAFollowerThatHangsToo() {
        SimulatedQuorum five = new SimulatedQuorum(5);
        five.node(0).syncMs = () -> HANGS;
        five.run(1_000);
        five.node(1).syncMs = () -> HANGS;

        five.run(MINUTE_MS);

        assertThat(five.leaders).containsExactly(0, 2);
    }

    @Test
    void hungLeader_staysAndServesReads_ifTheOthersAreNoMajority() {
        three.node(0).syncMs = () -> HANGS;
        three.node(1).down = true;

        three.run(MINUTE_MS);

        assertThat(three.leaders).containsExactly(0);
        assertThat(three.node(0).policy.status().refusesCalls()).isFalse();
    }

    @Test
    void onlyMember_reportsAndStays() {
        SimulatedQuorum one = new SimulatedQuorum(1);
        one.node(0).syncMs = () -> 3_000;
        one.run(MINUTE_MS);
        assertThat(one.node(0).report().state()).isEqualTo(State.SLOW);
        assertThat(one.node(0).policy.status().unready()).isFalse();

        one.node(0).syncMs = () -> HANGS;
        one.run(MINUTE_MS);
        assertThat(one.node(0).report().state()).isEqualTo(State.STALLED);
        assertThat(one.node(0).policy.status().unready()).isTrue();
        assertThat(one.leaders).containsExactly(0);
    }

    @Test
    void voter_stopsRefusingASlowMember_whenNoOtherIsElected() {
        three.node(0).syncMs = () -> 500;
        three.run(MINUTE_MS);
        three.node(1).down = true;
        three.run(10_000);
        SimulatedQuorum.Node voter = three.node(2);
        assertThat(voter.policy.status().avoidsLeading(three.node(0).id)).isTrue();
        assertThat(voter.policy.prefersOtherCandidates()).isTrue();

        three.node(0).down = true;
        three.forceElection();
        three.run(4_000);

        assertThat(voter.policy.prefersOtherCandidates()).isFalse();
    }

    @Test
    void oneLongSync_isNoReasonToGo() {
        three.node(0).syncMs = () -> 3_500;
        three.run(100);
        three.node(0).syncMs = () -> 2;

        three.run(MINUTE_MS);

        assertThat(three.leaders).containsExactly(0);
    }

    @Test
    void leaderThatIsPausedWhileAllDisksRecover_stays() {
        three.nodes().forEach(node -> node.syncMs = () -> 1_500);
        three.run(MINUTE_MS);
        three.nodes().forEach(node -> node.syncMs = () -> 2);
        three.run(2_000);

        for (int i = 0; i < 20; i++) {
            three.node(0).down = true;
            three.run(900);
            three.node(0).down = false;
            three.run(200);
        }

        assertThat(three.leaders).containsExactly(0);
    }

    @Test
    void leaderThatWaitsForTheCpu_isNotSlow() {
        three.node(0).syncMs = () -> 600;
        three.node(0).lateMs = 150;

        three.run(MINUTE_MS);

        assertThat(three.leaders).containsExactly(0);
        assertThat(three.node(0).report().state()).isEqualTo(State.HEALTHY);
    }

    @Test
    void leaderWhoseEntriesDoNotArrive_resigns_andIsNotElectedAgain() {
        three.node(0).largePacketsDropped = true;

        three.run(8_000);
        assertThat(three.leaders).containsExactly(0, 1);

        three.run(10 * MINUTE_MS);
        assertThat(three.leaders).containsExactly(0, 1);
    }

    @Test
    void leader_stays_ifEntriesWaitForTheDisksOfItsFollowers() {
        three.node(1).syncMs = () -> HANGS;
        three.node(2).syncMs = () -> HANGS;

        three.run(MINUTE_MS);

        assertThat(three.leaders).containsExactly(0);
    }

    @Test
    void noLeadersEntriesArrive_leadershipChangesEverMoreRarely() {
        three.nodes().forEach(node -> node.largePacketsDropped = true);

        three.run(HandoverPolicy.BACKOFF_MIN_MS);
        assertThat(three.leaders).containsExactly(0, 1);

        three.run(30 * MINUTE_MS);
        int before = three.leaders.size();
        three.run(30 * MINUTE_MS);
        assertThat(three.leaders.size() - before).isBetween(1, 2);
    }
}
