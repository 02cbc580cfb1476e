package io.meshkit.server.leader.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.leader.config.SimulatedInstance.Harm;
import io.meshkit.v1.ConfigReleaseInstance;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigReleaseState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader's decisions in single situations. {@link ReleaseProperties} combines them. */
class ReleaseDriverTest {
    private static final long WAIT_MS = 120_000;

    private final SimulatedFleet fleet = new SimulatedFleet(FeatureLevel.NEWEST, true);

    private void add(int count) {
        IntStream.range(0, count).forEach(_ -> fleet.add(SimulatedFleet.PRIMARY));
    }

    private void begin(ConfigReleasePlan.Builder plan) {
        fleet.run(ReportStore.INTERVAL_MS);
        fleet.begin(plan.setWait(Times.duration(WAIT_MS)));
    }

    private static ConfigReleasePlan.Builder steps(Integer... percentages) {
        return ConfigReleasePlan.newBuilder().addAllPercentages(List.of(percentages));
    }

    private void assertEnded(ConfigReleaseState state, String reason) {
        assertThat(fleet.release().getOutcome()).contains(reason);
        assertThat(fleet.release().getState()).isEqualTo(state);
    }

    private void assertPromoted() {
        fleet.run(10 * WAIT_MS);
        assertEnded(ConfigReleaseState.CONFIG_RELEASE_STATE_PROMOTED, "all steps have passed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void goodCandidate_reachesExactShares_andWaitsAfterEach(boolean areOfRelease7) {
        add(20);
        fleet.instances.forEach(instance -> instance.isOfRelease7 = areOfRelease7);
        begin(steps(5, 25, 100));

        List<Integer> reached = new ArrayList<>();
        for (int step = 0; step < 3; step++) {
            fleet.run(WAIT_MS - 20_000);
            reached.add(fleet.withCandidate().size());
            fleet.run(40_000);
        }

        assertThat(reached).containsExactly(1, 5, 20);
        assertPromoted();
    }

    @ParameterizedTest
    @CsvSource({
        "REJECTED,rejected the candidate",
        "CRASHES_AT_ONCE,crashed",
        "CRASHES_LATER,crashed",
        "EXITS,crashed",
        "FREEZES,stopped reporting",
        "HANGS,has not confirmed",
        "PEER_IS_NOT_READY,became unhealthy",
        "CHECK_FAILS,became unhealthy"
    })
    void harmInAnotherRegion_aborts_andNamesTheInstance(Harm harm, String reason) {
        add(3);
        SimulatedInstance remote = fleet.add(SimulatedFleet.FOLLOWER);
        remote.harm = harm;
        if (harm == Harm.PEER_IS_NOT_READY) {
            fleet.registerPeer(remote.name);
        }
        begin(steps(100));
        fleet.run(10 * WAIT_MS);

        assertEnded(ConfigReleaseState.CONFIG_RELEASE_STATE_ABORTED, reason);
        assertThat(fleet.release().getOutcome()).contains("instance app-3 in us");
        assertThat(fleet.release().getEndedBy()).isEqualTo("meshkit:upkeep");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scalingUp_keepsTheShare_andACanaryThatLeavesIsReplaced(boolean areOfRelease7) {
        add(2);
        fleet.instances.forEach(instance -> instance.isOfRelease7 = areOfRelease7);
        begin(steps(5));
        fleet.run(20_000);
        SimulatedInstance canary = fleet.withCandidate().getFirst();

        add(38);
        fleet.instances.forEach(instance -> instance.isOfRelease7 = areOfRelease7);
        fleet.run(20_000);
        assertThat(fleet.withCandidate()).hasSize(2).contains(canary);

        canary.stop(100 * WAIT_MS);
        fleet.run(WAIT_MS);
        assertThat(fleet.withCandidate()).hasSize(2);
        assertThat(fleet.release().getInstances(0))
                .matches(first -> first.getName().equals(canary.name) && first.hasLeftAt());
    }

    @ParameterizedTest
    @ValueSource(longs = {4_000, 100 * WAIT_MS})
    void candidateThatStopsItsInstancesCleanly_doesNotSpread(long restartDelayMs) {
        add(10);
        for (SimulatedInstance instance : fleet.instances) {
            instance.harm = Harm.EXITS;
            instance.isOfRelease7 = true;
            instance.restartDelayMs = restartDelayMs;
        }
        begin(steps(10, 100));
        fleet.run(10 * WAIT_MS);

        assertEnded(ConfigReleaseState.CONFIG_RELEASE_STATE_ABORTED, "stopped soon afterwards");
        assertThat(fleet.instances).filteredOn(instance -> instance.isHarmed).hasSizeBetween(1, 2);
    }

    @Test
    void crashDuringAnElection_aborts_althoughTheInstanceIsBack() {
        add(5);
        begin(steps(5, 100));
        fleet.run(20_000);

        fleet.withCandidate().getFirst().kill(2_000);
        fleet.elect(SimulatedFleet.PRIMARY);
        fleet.run(10 * WAIT_MS);

        assertEnded(ConfigReleaseState.CONFIG_RELEASE_STATE_ABORTED, "was not seen to stop cleanly");
    }

    @Test
    void instanceThatWasSickBefore_isChosenLast_andAbortsNothing() {
        add(4);
        fleet.instances.subList(0, 3).forEach(instance -> instance.isSick = true);
        begin(steps(25, 100));
        fleet.run(20_000);

        assertThat(fleet.withCandidate()).containsExactly(fleet.instances.getLast());
        assertPromoted();
    }

    @Test
    void instanceThatStartsDuringTheRelease_passesOnlyOnceItIsHealthy() {
        add(1);
        begin(steps(100));
        fleet.run(20_000);
        SimulatedInstance newcomer = fleet.add(SimulatedFleet.PRIMARY);
        newcomer.isStarting = true;
        fleet.run(3 * WAIT_MS);
        assertThat(fleet.progress()).contains("app-1 in eu has not been healthy yet");

        newcomer.isStarting = false;
        assertPromoted();
    }

    @Test
    void instanceThatNeedsARestart_passesOnlyAfterIt() {
        fleet.add(SimulatedFleet.PRIMARY).needsRestart = true;
        begin(steps(100).setProgressDeadline(Times.duration(0)));
        fleet.run(20 * WAIT_MS);
        assertThat(fleet.progress()).contains("app-0 in eu needs a restart");

        fleet.instances.getFirst().stop(20_000);
        assertPromoted();
    }

    @Test
    void regionThatDoesNotAnswer_holdsTheStep_untilTheDeadline() {
        add(2);
        begin(steps(100));
        fleet.run(20_000);
        fleet.isPartitioned = true;
        fleet.run(10 * WAIT_MS);

        assertEnded(ConfigReleaseState.CONFIG_RELEASE_STATE_ABORTED, "region us has not sent the reports");
    }

    @Test
    void largeFleetThatKeepsGrowing_finishes_withABoundedHistory() {
        add(400);
        begin(steps(5, 25, 100));
        for (int i = 0; i < 60 && !fleet.hasEnded(); i++) {
            add(1);
            fleet.run(20_000);
        }

        assertEnded(ConfigReleaseState.CONFIG_RELEASE_STATE_PROMOTED, "all steps have passed");
        assertThat(fleet.release().getInstancesList())
                .hasSizeBetween(120, 125)
                .allMatch(ConfigReleaseInstance::hasReceivedAt);
    }

    @Test
    void instanceThatAnEarlierLeaderCouldNotList_getsNoTimeOfReceipt() {
        SimulatedFleet upgraded = new SimulatedFleet(FeatureLevel.RELEASE_INSTANCES - 1, false);
        IntStream.range(0, 4).forEach(_ -> upgraded.add(SimulatedFleet.PRIMARY));
        upgraded.run(ReportStore.INTERVAL_MS);
        upgraded.begin(steps(25, 100).setWait(Times.duration(WAIT_MS)));
        upgraded.run(WAIT_MS / 2);
        String canary = upgraded.withCandidate().getFirst().name;

        upgraded.elect(SimulatedFleet.PRIMARY);
        upgraded.raiseLevel(FeatureLevel.NEWEST);
        upgraded.run(10 * WAIT_MS);

        assertThat(upgraded.release().getInstancesList())
                .hasSize(4)
                .allMatch(instance ->
                        instance.hasReceivedAt() != instance.getName().equals(canary));
    }

    @Test
    void namesAndLabels_selectTheFirstStep_whichHoldsIfItIsTheLast() {
        add(20);
        begin(ConfigReleasePlan.newBuilder().addInstances("app-3").putLabels("zone", "7"));
        fleet.run(20 * WAIT_MS);

        assertThat(fleet.withCandidate())
                .extracting(instance -> instance.name)
                .containsExactly("app-3", "app-7", "app-17");
        assertThat(fleet.progress()).contains("This is the last step");
    }
}
