package io.meshkit.jepsen.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.jepsen.shards.SimWorker.Health;
import io.meshkit.testing.Samples;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * After any {@linkplain RandomFaults rollouts and faults}, every shard that can be served is served again, and the moves
 * stop. {@code -Dshards.schedules} sets the number of schedules, and {@code -Dshards.seed} the seed of the first.
 */
@Tag(Samples.TAG)
class ShardServiceProperties {
    /** The longest time for which a shard may stay idle after the last event, with several faults at once. */
    private static final int RECOVERY_SECONDS = 300;

    /** Later, only the trial of a sick worker, or of a quarantined shard, may interrupt a shard. */
    private static final int INTERRUPTION_SECONDS = 60;

    private static final int SEARCH_ROUNDS_MAX = 8;
    private static final int SETTLE_SECONDS = 1_500;
    private static final int OBSERVED_SECONDS = 300;
    private static final int OPERATOR_SECONDS = 30;

    @Test
    void anySchedule_endsWithEveryShardServed() {
        long firstSeed = Long.getLong("shards.seed", 1);
        List<String> failures = LongStream.range(
                        firstSeed, firstSeed + Integer.getInteger("shards.schedules", Samples.count(100)))
                .parallel()
                .mapToObj(ShardServiceProperties::run)
                .flatMap(Optional::stream)
                .limit(20)
                .toList();

        assertThat(failures).isEmpty();
    }

    private static Optional<String> run(long seed) {
        try (ShardWorld world = new ShardWorld(seed)) {
            RandomFaults faults = new RandomFaults(world, seed);
            try {
                faults.run();
                check(world, faults.shardCount);
                return Optional.empty();
            } catch (AssertionError | RuntimeException e) {
                return Optional.of("%n-Dshards.seed=%d %s%n  %s%n  %s; %s"
                        .formatted(
                                seed,
                                faults.story,
                                e.toString().replaceAll("\\s+", " "),
                                world.servedCounts(),
                                world.status().getDetail()));
            }
        }
    }

    private static void check(ShardWorld world, int shardCount) {
        // With several causes of crashes at once, the wrong shard can be blamed, and the search takes longer.
        boolean isAmbiguous = world.crashCauses.size() > 1;
        long startSecondsMax = world.workers.stream()
                .mapToLong(worker -> (worker.prepareMs + worker.acquireMs) / 1_000)
                .max()
                .orElse(0);

        // Each round of the search for a shard that crashes its workers needs a start.
        int startsMax = world.crashCauses.isEmpty() ? 2 : SEARCH_ROUNDS_MAX;

        world.resetCounts();
        pass(world, SETTLE_SECONDS - OBSERVED_SECONDS, isAmbiguous);
        world.crashCount = 0;
        pass(world, OBSERVED_SECONDS, isAmbiguous);
        int recentCrashCount = world.crashCount;
        assertThat(world.idleSecondsMax())
                .as("the longest idle time after the faults")
                .isLessThan((isAmbiguous ? 3 : 1) * (RECOVERY_SECONDS + startsMax * startSecondsMax));

        world.resetCounts();
        pass(world, OBSERVED_SECONDS, isAmbiguous);
        assertThat(world.idleSecondsMax())
                .as("the longest idle time at the end")
                .isLessThan((isAmbiguous ? 3 : 1) * (INTERRUPTION_SECONDS + 2 * startSecondsMax));
        long sickCount = world.workers.stream()
                .filter(worker -> worker.process.isAlive() && worker.health != Health.HEALTHY)
                .count();
        // A trial moves one shard there and back, and a quarantine may end just now.
        // A crash also moves the other shards of that worker.
        long trialMoves = 4 * (sickCount + world.corruptShards.size() + world.crashDelayMsByShard.size())
                + 2L * (recentCrashCount + world.crashCount) * (world.crashDelayMsByShard.isEmpty() ? 1 : shardCount);
        assertThat((long) world.moveCount).as("the moves at the end").isLessThanOrEqualTo(trialMoves);
        // A worker that has died unnoticed can be assigned its share, which stays with the holders and is assigned
        // back.
        assertThat((long) world.registry.moveCount)
                .as("the changes of owners at the end")
                .isLessThanOrEqualTo(trialMoves + (long) world.crashCount * shardCount);
    }

    /** @param correctsQuarantines true if an operator releases the shards that are wrongly quarantined */
    private static void pass(ShardWorld world, int seconds, boolean correctsQuarantines) {
        for (int passed = 0; passed < seconds; passed += OPERATOR_SECONDS) {
            world.passSeconds(OPERATOR_SECONDS);
            world.status().getQuarantinedShardIdsList().stream()
                    .filter(id -> correctsQuarantines && !world.crashDelayMsByShard.containsKey(id))
                    .forEach(world::releaseFromQuarantine);
        }
    }
}
