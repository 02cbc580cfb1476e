package io.meshkit.jepsen.shards;

import static io.meshkit.jepsen.shards.ShardWorld.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.jepsen.shards.SimWorker.Callback;
import io.meshkit.jepsen.shards.SimWorker.Health;
import io.meshkit.testing.Slow;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.RebalanceState;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What an ordinary week costs 20 workers with 256 shards, counted from the workers' side. All times are virtual.
 * {@code -Dshards.print=true} prints the figures.
 */
@Slow
class ShardCostTest {
    private static final int WORKERS = 20;
    private static final int SHARDS = 256;

    private final ShardWorld world = new ShardWorld(Long.getLong("shards.seed", 1));

    private record Cost(double unservedSeconds, int moves) {}

    @AfterEach
    void close() {
        world.close();
    }

    private void startFleet(int workerCount, boolean keepsIds) {
        world.keepsIds = keepsIds;
        IntStream.range(0, workerCount).forEach(i -> join("w" + i));
        world.passSeconds(1);
        world.createShards(NAMESPACE, SHARDS);
        world.passSeconds(120);
        world.resetCounts();
    }

    private SimWorker join(String id) {
        return world.worker(id).with(worker -> worker.acquireMs = 400).start();
    }

    /** Returns the cost since the last call. */
    private Cost cost(String event) {
        Cost cost = new Cost(world.unservedSeconds(), world.moveCount);
        print("%s: %.0f unserved shard-seconds, %d moves, %d crashes"
                .formatted(event, cost.unservedSeconds(), cost.moves(), world.crashCount));
        world.resetCounts();
        return cost;
    }

    private void print(String line) {
        if (Boolean.getBoolean("shards.print")) {
            System.out.println((world.keepsIds ? "fixed ids, " : "new ids, ") + line);
        }
    }

    private int secondsUntil(String what, BooleanSupplier condition) {
        int seconds = 0;
        for (; !condition.getAsBoolean() && seconds < 900; seconds++) {
            world.passSeconds(1);
        }
        print(what + " after " + seconds + " s");
        return seconds;
    }

    /** With 0.6.0, these cost 109 s and 257 moves, and with fixed ids 212 s and 497 moves. */
    @ParameterizedTest
    @CsvSource({"false, 112, 257", "true, 212, 497"})
    void goodRollout(boolean keepsIds, int unservedSecondsMax, int movesMax) {
        startFleet(WORKERS, keepsIds);
        Rollout rollout = Rollout.start(world, _ -> {});
        world.passSeconds(600);
        assertThat(rollout.isDone).isTrue();
        Cost cost = cost("a good rollout");
        assertThat(cost.unservedSeconds()).isLessThanOrEqualTo(unservedSecondsMax);
        assertThat(cost.moves()).isLessThanOrEqualTo(movesMax);
    }

    /** Each limit is a fifth of the cost with 0.6.0, except where the crash comes after the trial and stalls nothing. */
    @ParameterizedTest
    @CsvSource({
        "false, 0, 211",
        "false, 3, 241",
        "false, 8, 233",
        "false, 25, 2212",
        "true, 0, 55",
        "true, 3, 78",
        "true, 8, 168",
        "true, 25, 423"
    })
    void crashingVersion_andItsRollback(boolean keepsIds, int crashSeconds, int unservedSecondsMax) {
        startFleet(WORKERS, keepsIds);
        Rollout rollout = Rollout.start(world, worker -> {
            worker.health = Health.CRASHES;
            worker.crashDelayMs = crashSeconds * 1_000L;
        });
        world.passSeconds(180);
        assertThat(cost("a version that crashes after " + crashSeconds + " s").unservedSeconds())
                .isLessThanOrEqualTo(unservedSecondsMax);

        Rollout back = rollout.rollBack(worker -> worker.health = Health.HEALTHY);
        secondsUntil(
                "all workers serve", () -> back.isDone && world.servedCounts().size() == WORKERS);
        world.passSeconds(300);
        cost("rolling that back");
        assertThat(world.servers()).hasSize(SHARDS);
        assertThat(world.servedCounts()).hasSize(WORKERS);
        assertThat(world.status().getState()).isEqualTo(RebalanceState.REBALANCE_STATE_STEADY);
    }

    @Test
    void scaling_movesEachShardAtMostOnce() {
        startFleet(5, false);
        List<SimWorker> added =
                IntStream.range(5, 25).mapToObj(i -> join("w" + i)).toList();
        world.passSeconds(600);
        assertThat(cost("scaling from 5 workers to 25").moves()).isLessThanOrEqualTo(205);
        added.forEach(SimWorker::stop);
        world.passSeconds(600);
        assertThat(cost("and back").moves()).isLessThanOrEqualTo(205);
    }

    @ParameterizedTest
    @CsvSource({"PREPARE", "ACQUIRED", "RELEASED", "PREPARE DISCARD ACQUIRED RELEASED LOST"})
    void databaseOutage_isReported_andEndsPromptly(String callbacks) {
        startFleet(WORKERS, false);
        world.databaseUsers =
                Stream.of(callbacks.split(" ")).map(Callback::valueOf).collect(Collectors.toSet());
        world.isDatabaseDown = true;
        world.registry.call(
                DrainPeerRequest.newBuilder().setId("w1").setHandOver(true).build());
        world.kill(world.workers.getFirst());
        world.passSeconds(200);
        int unserved = SHARDS - world.servers().size();
        long reported = world.status().getUnservedShards();
        print(unserved + " shards are unserved, and the status reports " + reported);
        world.isDatabaseDown = false;
        int seconds = secondsUntil(
                "an outage in " + callbacks + " ends", () -> world.servers().size() == SHARDS);
        cost("that outage");
        assertThat(unserved).isPositive();
        assertThat(reported).isEqualTo(unserved);
        assertThat(seconds).isLessThanOrEqualTo(15);
    }

    @ParameterizedTest
    @CsvSource({"false, 3", "false, 45", "true, 3", "true, 45"})
    void healthyWorkers_afterAnEarlyCrash_soonHaveTheirShare(boolean keepsIds, int survivedSeconds) {
        startFleet(WORKERS - 3, keepsIds);
        SimWorker unlucky = join("unlucky");
        secondsUntil("a new worker has its share", () -> hasShare(unlucky));
        world.passSeconds(survivedSeconds);
        world.crash(unlucky);
        world.passSeconds(12);
        List<SimWorker> joined = List.of(unlucky.latest(), join("a"), join("b"));
        assertThat(secondsUntil(
                        "after a crash, new workers have their share",
                        () -> joined.stream().allMatch(this::hasShare)))
                .isLessThanOrEqualTo(30);
    }

    private boolean hasShare(SimWorker worker) {
        return world.servedCounts().getOrDefault(worker.id, 0L) >= SHARDS / WORKERS - 1;
    }
}
