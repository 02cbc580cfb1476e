package io.meshkit.jepsen.shards;

import static io.meshkit.jepsen.shards.ShardWorld.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.jepsen.shards.SimWorker.Health;
import io.meshkit.testing.Samples;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whichever workers fail, hang, load slowly or crash, every shard that can be served is served again, and the moves
 * stop. {@code -Dshards.schedules} sets the number of schedules, and {@code -Dshards.seed} the seed of the first.
 */
@Tag(Samples.TAG)
class ShardServiceProperties {
    /** The longest time for which a shard may stay idle after the last event, with several faults at once. */
    private static final int RECOVERY_SECONDS = 300;

    /** Later, only the trial of a sick worker, or of a quarantined shard, may interrupt a shard. */
    private static final int INTERRUPTION_SECONDS = 60;

    private static final int SETTLE_SECONDS = 1_500;
    private static final int OBSERVED_SECONDS = 300;
    private static final int OPERATOR_SECONDS = 30;

    @Test
    void anySchedule_endsWithEveryShardServed() {
        long firstSeed = Long.getLong("shards.seed", 1);
        List<String> failures = LongStream.range(
                        firstSeed, firstSeed + Integer.getInteger("shards.schedules", Samples.count(100)))
                .mapToObj(ShardServiceProperties::run)
                .flatMap(Optional::stream)
                .limit(20)
                .toList();

        assertThat(failures).isEmpty();
    }

    private static Optional<String> run(long seed) {
        List<String> story = new ArrayList<>();
        try (ShardWorld world = new ShardWorld(seed)) {
            try {
                int shardCount = runFaults(world, new Random(seed * 0x9E3779B97F4A7C15L), story);
                check(world, shardCount);
                return Optional.empty();
            } catch (AssertionError e) {
                return Optional.of("%n-Dshards.seed=%d %s%n  %s%n  %s; %s"
                        .formatted(
                                seed,
                                story,
                                e.getMessage().replaceAll("\\s+", " "),
                                world.servedCounts(),
                                world.status().getDetail()));
            }
        }
    }

    private static int runFaults(ShardWorld world, Random random, List<String> story) {
        int shardCount = random.nextInt(4, 33);
        int workerCount = random.nextInt(2, 5);
        world.keepsIds = random.nextBoolean();
        story.add(shardCount + " shards, " + workerCount + " workers" + (world.keepsIds ? " with fixed ids" : ""));
        IntStream.range(0, workerCount).forEach(i -> world.worker("w" + i).start());
        world.passSeconds(1);
        world.createShards(NAMESPACE, shardCount);
        for (int event = random.nextInt(1, 7); event > 0; event--) {
            world.passSeconds(random.nextInt(random.nextBoolean() ? 10 : 120));
            story.add(world.time.ms() / 1_000 + " s: "
                    + inject(world, random, "n" + event, "s" + random.nextInt(shardCount)));
        }
        world.passSeconds(random.nextInt(120));
        world.isDatabaseDown = false;
        if (world.liveWorkers().stream().noneMatch(worker -> worker.health == Health.HEALTHY)) {
            world.worker("last").start();
        }
        story.add(world.time.ms() / 1_000 + " s: the end");
        return shardCount;
    }

    private static String inject(ShardWorld world, Random random, String newId, String shardId) {
        List<SimWorker> live = world.liveWorkers();
        Health health = Health.values()[random.nextInt(Health.values().length)];
        SimWorker worker = live.isEmpty() ? world.worker(newId + "x").start() : live.get(random.nextInt(live.size()));
        switch (random.nextInt(11)) {
            case 0, 1 -> {
                world.worker(newId).with(next -> next.health = health).start();
                noteIfCrashing(world, health, newId);
                return newId + " joins and " + health;
            }
            case 2 -> {
                SimWorker slow = world.worker(newId);
                slow.prepareMs = random.nextInt(60_000);
                slow.acquireMs = random.nextInt(20_000);
                slow.releaseMs = random.nextInt(120_000);
                slow.start();
                return newId + " joins and needs " + List.of(slow.prepareMs, slow.acquireMs, slow.releaseMs) + " ms";
            }
            case 3 -> {
                worker.heal();
                worker.health = health;
                noteIfCrashing(world, health, newId);
                return worker.id + " now " + health;
            }
            case 4 -> {
                worker.stop();
                return worker.id + " stops";
            }
            case 5 -> {
                world.crashCauses.add(newId);
                world.kill(worker);
                return worker.id + " dies";
            }
            case 6, 7 -> {
                world.crashCauses.add(newId);
                world.crash(worker);
                return worker.id + " crashes and restarts";
            }
            case 8 -> {
                world.isDatabaseDown = !world.isDatabaseDown;
                return "the database is " + (world.isDatabaseDown ? "down" : "up");
            }
            case 9 -> {
                world.corruptShards.add(shardId);
                world.crashCauses.add(newId);
                world.crash(worker);
                return shardId + " cannot start, and " + worker.id + " crashes";
            }
            default -> {
                world.crashDelayMsByShard.put(shardId, random.nextLong(3_000));
                world.crashCauses.add(shardId);
                world.crash(worker);
                return shardId + " crashes its workers, and " + worker.id + " crashes";
            }
        }
    }

    private static void noteIfCrashing(ShardWorld world, Health health, String cause) {
        if (health == Health.CRASHES) {
            world.crashCauses.add(cause);
        }
    }

    private static void check(ShardWorld world, int shardCount) {
        // With several causes of crashes at once, the wrong shard can be blamed, and the search takes longer.
        boolean isAmbiguous = world.crashCauses.size() > 1;
        long startSecondsMax = world.workers.stream()
                .mapToLong(worker -> (worker.prepareMs + worker.acquireMs) / 1_000)
                .max()
                .orElse(0);

        world.resetCounts();
        pass(world, SETTLE_SECONDS - OBSERVED_SECONDS, isAmbiguous);
        world.crashCount = 0;
        pass(world, OBSERVED_SECONDS, isAmbiguous);
        int recentCrashCount = world.crashCount;
        assertThat(world.idleSecondsMax())
                .as("the longest idle time after the faults")
                .isLessThan((isAmbiguous ? 3 : 1) * (RECOVERY_SECONDS + 2 * startSecondsMax));

        world.resetCounts();
        pass(world, OBSERVED_SECONDS, isAmbiguous);
        assertThat(world.idleSecondsMax())
                .as("the longest idle time at the end")
                .isLessThan((isAmbiguous ? 3 : 1) * (INTERRUPTION_SECONDS + 2 * startSecondsMax));
        long sickCount = world.workers.stream()
                .filter(worker -> worker.process.isAlive() && worker.health != Health.HEALTHY)
                .count();
        // A trial moves one shard there and back. A crash also moves the other shards of that worker.
        long trialMoves = 4 * (sickCount + world.corruptShards.size())
                + 2L * (recentCrashCount + world.crashCount) * (world.crashDelayMsByShard.isEmpty() ? 1 : shardCount);
        assertThat((long) world.registry.moveCount).as("the moves at the end").isLessThanOrEqualTo(trialMoves);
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
