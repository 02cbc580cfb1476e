package io.meshkit.server.leader.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.leader.config.SimulatedInstance.Harm;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigReleaseState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;

/** One seeded release under scaling, rollouts, lost reports, elections and partitions, which checks the invariants. */
final class ReleaseSchedule {
    private static final long FAULTS_MS = 300_000;
    private static final long TOTAL_MS = 3_000_000;
    private static final long FOR_GOOD_MS = 10 * TOTAL_MS;

    /** The leader counts an instance for this long after it has gone. */
    private static final long MEMORY_MS = 70_000;

    /** An election can lose the news of a clean stop that is no older than this. */
    private static final long NEWS_MS = 3 * SimulatedFleet.TICK_MS;

    /** The result of a schedule that has kept the invariants. */
    enum Verdict {
        PROMOTED,
        NOT_PROMOTED,
        /** An election has made a clean stop look like a crash. */
        ABORTED_IN_DOUBT
    }

    private final Random random;
    private final SimulatedFleet fleet;
    private final boolean hasFollower;
    private final boolean hasOldClients;
    private final Harm harm;
    private final Map<String, Long> lastRunningMs = new HashMap<>();

    /** 0 harms all instances, 1 those of the last region, and 2 only the first. */
    private final int reach;

    private boolean isFinalized;
    private long partitionEndMs;
    private long stopIsNewsUntilMs;
    private boolean isInDoubt;
    private boolean hasSurvivor;
    private int earlyStops;

    ReleaseSchedule(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        hasFollower = random.nextBoolean();
        isFinalized = random.nextInt(8) > 0;
        hasOldClients = random.nextInt(5) == 0;
        harm = random.nextBoolean() ? Harm.NONE : pick(List.of(Harm.values()));
        reach = random.nextInt(3);
        fleet = new SimulatedFleet(isFinalized ? FeatureLevel.NEWEST : FeatureLevel.CONFIG_RELEASES, hasFollower);
    }

    Verdict run() {
        addInstances(1 + random.nextInt(12));
        fleet.run(SimulatedFleet.TICK_MS * random.nextInt(1, 25));
        fleet.begin(ConfigReleasePlan.newBuilder()
                .addAllPercentages(pick(List.of(List.of(100), List.of(5, 25, 100), List.of(50, 100))))
                .setWait(Times.duration(pick(List.of(20_000, 60_000)))));
        long startMs = fleet.nowMs;
        while (!fleet.hasEnded() && fleet.nowMs - startMs < TOTAL_MS) {
            fleet.isPartitioned = fleet.nowMs < partitionEndMs;
            if (fleet.nowMs - startMs < FAULTS_MS && random.nextInt(8) == 0) {
                disturb();
            }
            ConfigRelease before = fleet.release();
            fleet.tick();
            hasSurvivor |= !fleet.isPartitioned
                    && fleet.withCandidate().stream().anyMatch(instance -> instance.msWithCandidate() > 120_000);
            checkShare(before);
        }
        return verdict();
    }

    private void disturb() {
        switch (random.nextInt(9)) {
            case 0 -> addInstances(1 + random.nextInt(fleet.instances.size() < 25 ? 20 : 1));
            case 1 -> stopOne(FOR_GOOD_MS);
            case 2 -> stopOne(2_000L * random.nextInt(1, 45));
            case 3 -> {
                stopOne(FOR_GOOD_MS);
                addInstances(1);
            }
            case 4, 5 -> pick(fleet.instances).losesNextReport = true;
            case 6 -> elect();
            case 7 -> {
                if (hasFollower && fleet.nowMs > partitionEndMs + NEWS_MS) {
                    partitionEndMs = fleet.nowMs + random.nextInt(60_000);
                }
            }
            default -> {
                if (!isFinalized) {
                    fleet.raiseLevel(FeatureLevel.NEWEST);
                    isFinalized = true;
                }
            }
        }
    }

    private void addInstances(int count) {
        for (int i = 0; i < count; i++) {
            boolean isFirst = fleet.instances.isEmpty();
            boolean isRemote = hasFollower && (isFirst || random.nextBoolean());
            SimulatedInstance instance = fleet.add(isRemote ? SimulatedFleet.FOLLOWER : SimulatedFleet.PRIMARY);
            instance.isOfRelease7 = hasOldClients && harm != Harm.EXITS && random.nextBoolean();
            instance.harmDelayMs = 2_000L * random.nextInt(1, 9);
            instance.restartDelayMs = pick(List.of(2_000L, 20_000L, FOR_GOOD_MS));
            if (isFirst || reach == 0 || (reach == 1 && isRemote == hasFollower)) {
                instance.harm = harm;
            }
            if (harm == Harm.PEER_IS_NOT_READY || random.nextInt(4) == 0) {
                fleet.registerPeer(instance.name);
            }
        }
    }

    /** The first instance stays, so that there always is one. A harmed one cannot stop cleanly. */
    private void stopOne(long forMs) {
        List<SimulatedInstance> chosen = fleet.withCandidate();
        SimulatedInstance instance = pick(chosen.isEmpty() || random.nextBoolean() ? fleet.instances : chosen);
        if (!instance.equals(fleet.instances.getFirst()) && !instance.isHarmed && instance.isRunning()) {
            // If all instances are stopped as soon as they are chosen, nobody can tell that from a harmful version.
            boolean isChosen =
                    ConfigReleases.selects(fleet.release(), instance.name, Map.of()) || instance.hasCandidate();
            if (isChosen && !hasSurvivor && earlyStops++ > 0) {
                return;
            }
            instance.stop(forMs);
            stopIsNewsUntilMs = fleet.nowMs + NEWS_MS;
        }
    }

    /** Until the record lists the instances, a new leader cannot know that one has crashed. */
    private void elect() {
        if (harm == Harm.NONE || fleet.release().getInstancesCount() > 0) {
            isInDoubt |= fleet.nowMs <= stopIsNewsUntilMs
                    || (fleet.nowMs <= partitionEndMs + NEWS_MS && stopIsNewsUntilMs > 0);
            fleet.elect(hasFollower && random.nextBoolean() ? SimulatedFleet.FOLLOWER : SimulatedFleet.PRIMARY);
        }
    }

    /** Until the upgrade is finalized, clients select themselves by the threshold, so the share is not exact after scaling. */
    private void checkShare(ConfigRelease before) {
        fleet.instances.stream()
                .filter(SimulatedInstance::isRunning)
                .forEach(instance -> lastRunningMs.put(instance.name, fleet.nowMs));
        ConfigRelease release = fleet.release();
        if (Math.max(before.getThreshold(), release.getThreshold()) > 0
                || release.getPercentage() == 100
                || fleet.hasEnded()) {
            return;
        }
        if (release.getReached() > before.getReached()) {
            long running = lastRunningMs.values().stream()
                    .filter(ms -> fleet.nowMs - ms <= MEMORY_MS)
                    .count();
            assertThat((long) release.getReached())
                    .as("the instances of the step of %d %%", release.getPercentage())
                    .isLessThanOrEqualTo(Math.ceilDiv(running * release.getPercentage(), 100));
        }
    }

    private Verdict verdict() {
        ConfigRelease release = fleet.release();
        boolean isPromoted = release.getState() == ConfigReleaseState.CONFIG_RELEASE_STATE_PROMOTED;
        if (harm != Harm.NONE) {
            assertThat(isPromoted
                            && (fleet.instances.stream().anyMatch(instance -> instance.isHarmed)
                                    || !fleet.instances.getFirst().hasCandidate()))
                    .as("a version with the harm %s is promoted", harm)
                    .isFalse();
            assertThat(fleet.hasEnded() || !release.getPlan().hasProgressDeadline())
                    .as("it has ended: %s", fleet.progress())
                    .isTrue();
            return isPromoted ? Verdict.PROMOTED : Verdict.NOT_PROMOTED;
        }
        if (isInDoubt && release.getOutcome().contains("was not seen to stop cleanly")) {
            return Verdict.ABORTED_IN_DOUBT;
        }
        assertThat(isPromoted)
                .as("a harmless version is promoted: %s%s", release.getOutcome(), fleet.progress())
                .isTrue();
        return Verdict.PROMOTED;
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
