package io.meshkit.server.leader.leases;

import static io.meshkit.v1.PeerStatus.PEER_STATUS_ALIVE;
import static io.meshkit.v1.PeerStatus.PEER_STATUS_LEFT;
import static io.meshkit.v1.PeerStatus.PEER_STATUS_SUSPECT;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.GetLeaseSummaryResponse;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What callers see when many peers stop renewing. The service web runs in the cluster east and its standby, west. */
class ExpiryGuardTest {
    private SimulatedMesh mesh = new SimulatedMesh();

    @AfterEach
    void close() {
        mesh.close();
    }

    private void configure(int percent, long holdMaxMs) {
        mesh.close();
        mesh = new SimulatedMesh(new LeaseSettings(30_000, 5_000, percent, 10, 30_000, holdMaxMs));
    }

    private void startWeb(int peersPerCluster, int eastTtl, int westTtl) {
        mesh.cluster("west");
        mesh.cluster("east", "west");
        mesh.start("web", "east", peersPerCluster, eastTtl);
        mesh.start("web", "west", peersPerCluster, westTtl);
        mesh.pass(45);
    }

    private void assertCallsGoTo(String prefix) {
        assertThat(mesh.called("web")).isEqualTo(mesh.ids(prefix));
    }

    @ParameterizedTest
    @CsvSource({"15, 10", "200, 10", "15, 60", "15, 3600"})
    void manySilentPeers_getNoCallsAfterTheirTtl_whileOneRenews(int count, int survivorTtl) {
        mesh.start("web", "", count, 10);
        mesh.start("web", "", 1, survivorTtl);
        mesh.pass(45);

        mesh.silence("web");
        mesh.resume("web..0");
        mesh.pass(6);
        assertCallsGoTo("web");
        mesh.pass(5);
        assertCallsGoTo("web..0");
    }

    @ParameterizedTest
    @CsvSource({"15, 10, 0", "1, 10, 0", "15, 15, 5", "15, 60, 30", "1, 90, 55"})
    void silentCluster_failsOver_whileItsTargetRenews(int count, int westTtl, int holdSeconds) {
        startWeb(count, 10, westTtl);

        mesh.silence("web.east");
        mesh.pass(11);
        assertCallsGoTo("web.west");
        assertThat(mesh.isActive("west")).isFalse();
        mesh.pass(5 + holdSeconds);
        assertThat(mesh.isActive("west")).isTrue();
        mesh.pass(60);
        assertThat(mesh.statuses("web.east")).containsOnly(PEER_STATUS_LEFT);
    }

    @ParameterizedTest
    @CsvSource({
        "15, 10, 10, 300",
        "15, 3, 3, 60",
        "15, 10, 10, 12",
        "1, 10, 10, 300",
        "3, 10, 10, 35",
        "15, 10, 60, 300",
        "3, 10, 3600, 2000",
        "15, 15, 60, 20",
        "3, 15, 300, 50",
        "15, 30, 30, 40"
    })
    void cutOff_removesNothingAndFailsNothingOver_evenIfTheStandbyReturnsFirst(
            int count, int eastTtl, int westTtl, int seconds) {
        startWeb(count, eastTtl, westTtl);

        mesh.silence("");
        mesh.pass(seconds);
        assertThat(mesh.called("web")).isNotEmpty();
        mesh.resume("web.west");
        mesh.pass(28);
        mesh.resume("");
        mesh.pass(60);

        assertThat(mesh.statuses("")).containsOnly(PEER_STATUS_ALIVE);
        assertThat(mesh.isActive("west")).isFalse();
        assertThat(mesh.summary().getGuardEngaged()).isFalse();
    }

    enum Outage {
        CUT,
        CUT_WITH_ELECTION,
        CUT_WITH_ONE_KEEP_ALIVE,
        PAUSE,
        NO_MAJORITY,
        RESTART
    }

    @ParameterizedTest
    @EnumSource
    void afterAnOutage_callsStayWhereTheyWere_forOneWindow(Outage outage) {
        startWeb(15, 10, 10);

        mesh.silence("");
        switch (outage) {
            case CUT -> mesh.pass(120);
            case CUT_WITH_ELECTION -> {
                mesh.pass(60);
                mesh.elect();
                mesh.pass(60);
            }
            case CUT_WITH_ONE_KEEP_ALIVE -> {
                mesh.pass(60);
                mesh.resume("web.west.0");
                mesh.pass(1);
                mesh.silence("");
                mesh.pass(120);
            }
            case PAUSE -> mesh.pause(120);
            case NO_MAJORITY -> {
                mesh.log.majority = false;
                mesh.pass(120);
                mesh.log.majority = true;
            }
            case RESTART -> mesh.restart();
        }
        mesh.resume("web.west");

        mesh.pass(28);
        assertCallsGoTo("web.east");
        assertThat(mesh.summary().getHeldRolesMap()).isEqualTo(Map.of("web", 15L));
        assertThat(mesh.summary().getGuardReason()).contains("time to reconnect");
        mesh.pass(3);
        assertCallsGoTo("web.west");
        mesh.pass(6);
        assertThat(mesh.isActive("west")).isTrue();
    }

    @Test
    void clustersThatAreCutOffTogether_doNotFailOver_whenTheStandbyRegistersFirst() {
        mesh.start("other", "", 1, 10);
        startWeb(15, 10, 10);
        mesh.silence("web");
        mesh.pass(120);

        mesh.start("web", "west", 15, 10);
        mesh.pass(28);
        assertThat(mesh.isActive("west")).isFalse();
        mesh.pass(4);
        assertThat(mesh.isActive("west")).isTrue();
    }

    @Test
    void repeatedPauses_giveADeadPeerOnlyOneWindow() {
        startWeb(15, 10, 10);
        mesh.silence("web.east");

        for (int i = 0; i < 2; i++) {
            mesh.pause(6);
            mesh.reelect();
            mesh.pass(18);
        }

        assertCallsGoTo("web.west");
    }

    @Test
    void cutOff_doesNotLeaveTheCallsWithTheLongestLeases() {
        mesh.start("other", "", 20, 60);
        startWeb(15, 10, 60);

        mesh.silence("");
        mesh.pass(61);

        assertCallsGoTo("web.east");
        assertThat(mesh.statuses("other")).containsOnly(PEER_STATUS_ALIVE);
    }

    @Test
    void deathOfAnotherTeam_doesNotKeepAPeerAlive_whoseTeamRenewsRarely() {
        mesh.start("shop", "", 40, 10);
        mesh.start("db", "", 1, 10);
        mesh.start("web", "", 1, 300);
        mesh.pass(45);

        mesh.silence("shop");
        mesh.silence("db");
        mesh.pass(11);

        assertThat(mesh.statuses("db")).containsOnly(PEER_STATUS_SUSPECT);
    }

    @Test
    void standbyWithLongLeases_takesOverOnTime_whileAnyoneRenewsOften() {
        mesh.start("other", "", 1, 10);
        startWeb(1, 10, 300);

        mesh.silence("web.east");
        mesh.pass(16);

        assertThat(mesh.isActive("west")).isTrue();
    }

    @Test
    void ordinaryElection_holdsNothing() {
        startWeb(15, 10, 10);

        mesh.silence("web.east");
        mesh.elect();
        mesh.pass(11);

        assertCallsGoTo("web.west");
    }

    @Test
    void silentService_isAdvertisedUntilItsGracePeriodEnds() {
        mesh.start("other", "", 1, 10);
        startWeb(15, 10, 10);

        mesh.silence("web");
        mesh.pass(11);
        assertThat(mesh.statuses("web")).containsOnly(PEER_STATUS_SUSPECT);
        assertCallsGoTo("web.east");
        mesh.pass(31);
        assertThat(mesh.statuses("web")).containsOnly(PEER_STATUS_LEFT);
        assertThat(mesh.called("web")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 15})
    void endlessSilence_isHeldUntilTheReportedTime(int count) {
        configure(30, 300_000);
        startWeb(count, 10, 10);

        mesh.silence("");
        mesh.pass(100);
        GetLeaseSummaryResponse summary = mesh.summary();
        assertThat(summary.getHeld()).isEqualTo(2 * count);
        assertThat(summary.getGuardReason()).contains("cut off");
        int remainingSeconds = (int) (summary.getHeldUntil().getSeconds() - mesh.log.nanos / 1_000_000_000);
        assertThat(remainingSeconds).isBetween(200, 210);
        mesh.pass(remainingSeconds - 1);
        assertThat(mesh.summary().getHeld()).isEqualTo(2 * count);
        mesh.pass(34);
        assertThat(mesh.statuses("")).containsOnly(PEER_STATUS_LEFT);
    }

    @Test
    void release_endsTheHold_butNotTheNextOne() {
        mesh.start("web", "", 20, 10);
        mesh.silence("");
        mesh.pass(60);

        assertThat(mesh.lessor().releaseGuard("they are gone")).isEqualTo(20);
        mesh.pass(32);
        assertThat(mesh.statuses("")).containsOnly(PEER_STATUS_LEFT);

        mesh.start("web", "", 20, 10);
        mesh.silence("");
        mesh.pass(60);
        assertThat(mesh.statuses("")).containsOnly(PEER_STATUS_ALIVE);
    }

    @Test
    void crashLoop_besideAQuietPeer_isNoOutage() {
        mesh.start("other", "", 1, 3_600);
        mesh.start("web", "", 12, 5);

        mesh.silence("web");
        mesh.pass(37);

        assertThat(mesh.statuses("web")).containsOnly(PEER_STATUS_LEFT);
    }

    @Test
    void unlimitedHold_canBeChosen() {
        configure(30, 0);
        startWeb(15, 10, 10);

        mesh.silence("web.east");
        mesh.pass(4_000);

        assertThat(mesh.called("web")).isNotEmpty().isSubsetOf(mesh.ids("web.east"));
        assertThat(mesh.summary().getGuardEngaged()).isTrue();
        assertThat(mesh.summary().hasHeldUntil()).isFalse();
    }

    @Test
    void disabledGuard_holdsNothing() {
        configure(0, 3_600_000);
        startWeb(15, 10, 10);

        mesh.silence("");
        mesh.restart();
        mesh.pass(42);

        assertThat(mesh.statuses("")).containsOnly(PEER_STATUS_LEFT);
    }

    @Test
    void keepAliveOfASuspectPeer_lastsOneTtl() {
        mesh.start("web", "", 2, 10);
        mesh.silence("web..1");
        mesh.pass(12);

        mesh.resume("");
        mesh.pass(1);
        mesh.silence("web..1");
        mesh.pass(10);

        assertCallsGoTo("web..0");
    }

    @Test
    void keepAliveRightAfterAPause_doesNotGainItsLength() {
        mesh.start("web", "", 2, 10);
        mesh.pause(600);

        mesh.pass(1);
        mesh.silence("web..1");
        mesh.pass(31);

        assertCallsGoTo("web..0");
    }

    @Test
    void afterARestart_peersAreHeldWhileOthersKeepReturning_andTheDeadExpireAfterThat() {
        for (int group = 0; group < 6; group++) {
            mesh.start("app" + group, "", 3, 10);
        }
        mesh.pass(45);
        mesh.silence("");
        mesh.restart();

        for (int group = 0; group < 5; group++) {
            mesh.resume("app" + group);
            mesh.pass(20);
            assertThat(mesh.statuses("")).containsOnly(PEER_STATUS_ALIVE);
        }

        mesh.pass(45);
        assertThat(mesh.statuses("app5")).containsOnly(PEER_STATUS_LEFT);
        assertThat(mesh.statuses("app4")).containsOnly(PEER_STATUS_ALIVE);
    }

    @Test
    void afterARestart_aPeerThatRegistersAgainCountsAsReturned() {
        for (int group = 0; group < 6; group++) {
            mesh.start("app" + group, "", 3, 10);
        }
        mesh.silence("");
        mesh.restart();

        for (int group = 0; group < 5; group++) {
            mesh.pass(20);
            mesh.start("app" + group, "", 3, 10);
        }

        assertThat(mesh.statuses("")).containsOnly(PEER_STATUS_ALIVE);
    }

    @Test
    void whileAFleetReturns_aPeerThatDropsOutAgainBecomesSuspect_butIsNotRemoved() {
        for (int group = 0; group < 6; group++) {
            mesh.start("app" + group, "", 3, 10);
        }
        mesh.silence("");
        mesh.restart();
        mesh.resume("app0");
        mesh.pass(5);
        mesh.silence("app0");

        for (int group = 1; group < 6; group++) {
            mesh.resume("app" + group);
            mesh.pass(20);
        }
        assertThat(mesh.statuses("app0")).containsOnly(PEER_STATUS_SUSPECT);

        mesh.pass(15);
        assertThat(mesh.statuses("app0")).containsOnly(PEER_STATUS_LEFT);
    }

    @Test
    void aBacklogOfHandshakes_holdsPeersForAsLongAsItLasts_butOnlyAfterAnOutage() {
        mesh.start("other", "", 20, 10);
        mesh.start("dead", "", 1, 10);
        mesh.start("late", "", 1, 10);
        mesh.pass(45);
        Runnable longBacklog = () -> {
            for (int report = 0; report < 12; report++) {
                mesh.lessor().recordHandshakeBacklog();
                mesh.pass(10);
            }
        };

        mesh.silence("dead");
        longBacklog.run();
        assertThat(mesh.statuses("dead")).containsOnly(PEER_STATUS_LEFT);

        mesh.silence("late");
        mesh.restart();
        mesh.pass(6);
        longBacklog.run();
        assertThat(mesh.statuses("late")).containsOnly(PEER_STATUS_ALIVE);

        mesh.pass(70);
        assertThat(mesh.statuses("late")).containsOnly(PEER_STATUS_LEFT);
    }

    @Test
    void afterAnOutage_aWorkerKeepsItsLease_forOneWindow() {
        mesh.start("w", "", 2, 10);
        mesh.startWorker("w..0");
        mesh.startWorker("w..1");
        mesh.pass(45);
        mesh.silence("orders/");
        mesh.restart();

        mesh.pass(25);
        mesh.resume("orders/w..0");
        mesh.pass(25);
        assertThat(mesh.hasLease("orders/w..1")).isTrue();
        mesh.pass(7);

        assertThat(mesh.hasLease("orders/w..0")).isTrue();
        assertThat(mesh.hasLease("orders/w..1")).isFalse();
    }

    @Test
    void workerThatDiesAfterItsReturn_losesItsLeaseOnTime() {
        mesh.start("w", "", 1, 10);
        mesh.startWorker("w..0");
        mesh.pass(45);
        mesh.restart();
        mesh.pass(5);

        mesh.silence("orders/");
        mesh.pass(11);

        assertThat(mesh.hasLease("orders/w..0")).isFalse();
    }
}
