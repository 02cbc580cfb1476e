package io.meshkit.jepsen.shards;

import static io.meshkit.jepsen.shards.ShardWorld.NAMESPACE;

import io.meshkit.jepsen.shards.SimWorker.Callback;
import io.meshkit.jepsen.shards.SimWorker.Health;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.ResumePeerRequest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Runs a random schedule of rollouts, outages and faults, which leaves at least one healthy worker. */
final class RandomFaults {
    private static final int DISTURBANCE_MS_MAX = 20_000;

    /** The time in which the current step of a rollout and any disturbance end. */
    private static final int LAST_STEP_SECONDS = 35;

    final List<String> story = new ArrayList<>();
    final int shardCount;

    private final ShardWorld world;
    private final Random random;
    private Rollout rollout;

    RandomFaults(ShardWorld world, long seed) {
        this.world = world;
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.shardCount = random.nextInt(4, 33);
    }

    void run() {
        int workerCount = random.nextInt(2, 6);
        world.keepsIds = random.nextBoolean();
        story.add(shardCount + " shards, " + workerCount + " workers" + (world.keepsIds ? " with fixed ids" : ""));
        IntStream.range(0, workerCount).forEach(i -> world.worker("w" + i).start());
        world.passSeconds(1);
        world.createShards(NAMESPACE, shardCount);
        for (int event = random.nextInt(1, 9); event > 0; event--) {
            world.passSeconds(random.nextInt(random.nextBoolean() ? 10 : 120));
            tell(inject("n" + event, "s" + random.nextInt(shardCount)));
        }
        world.passSeconds(random.nextInt(120));
        endRollout();
        world.passSeconds(LAST_STEP_SECONDS);
        world.isDatabaseDown = false;
        if (world.liveWorkers().stream().noneMatch(worker -> worker.health == Health.HEALTHY)) {
            world.worker("last").start();
        }
        tell("the end");
    }

    private void tell(String event) {
        story.add(world.time.ms() / 1_000 + " s: " + event);
    }

    private void endRollout() {
        if (rollout != null) {
            rollout.cancel();
        }
    }

    private String inject(String newId, String shardId) {
        List<SimWorker> live = world.liveWorkers();
        SimWorker worker = live.isEmpty() ? world.worker(newId + "x").start() : live.get(random.nextInt(live.size()));
        return switch (random.nextInt(10)) {
            case 0, 1 -> deploy(newId);
            case 2, 3 -> disturb(worker, newId);
            case 4 -> toggleDatabase();
            case 5, 6, 7 -> changeWorkers(worker, newId);
            default -> crash(worker, newId, shardId);
        };
    }

    private String deploy(String cause) {
        if (rollout != null && random.nextBoolean()) {
            rollout = rollout.rollBack(worker -> worker.health = Health.HEALTHY);
            return "the rollout is rolled back";
        }
        endRollout();
        Health health = noteIfCrashing(random.nextBoolean() ? Health.HEALTHY : Health.CRASHES, cause);
        long crashDelayMs = random.nextLong(8_000);
        rollout = Rollout.start(world, worker -> {
            worker.health = health;
            worker.crashDelayMs = crashDelayMs;
        });
        return "a version is rolled out that "
                + (health == Health.HEALTHY ? "works" : "crashes after " + crashDelayMs + " ms");
    }

    private String disturb(SimWorker worker, String cause) {
        int ms = random.nextInt(DISTURBANCE_MS_MAX);
        switch (random.nextInt(4)) {
            case 0 -> {
                world.crashCauses.add(cause);
                worker.process.pause(ms);
                return worker.id + " pauses for " + ms + " ms";
            }
            case 1 -> {
                world.crashCauses.add(cause);
                worker.process.cutOff(ms);
                return worker.id + " is cut off for " + ms + " ms";
            }
            case 2 -> {
                world.registry.loseLeader(ms);
                return "an election takes " + ms + " ms";
            }
            default -> {
                drain(worker.id, ms);
                return worker.id + " is drained for " + ms + " ms";
            }
        }
    }

    private void drain(String id, long ms) {
        if (world.registry.peer(id).getStatus() == PeerStatus.PEER_STATUS_ALIVE) {
            world.registry.call(
                    DrainPeerRequest.newBuilder().setId(id).setHandOver(true).build());
            world.time.afterMs(
                    ms,
                    () -> world.registry.call(
                            ResumePeerRequest.newBuilder().setId(id).build()));
        }
    }

    private String toggleDatabase() {
        world.isDatabaseDown = !world.isDatabaseDown;
        world.databaseUsers = EnumSet.allOf(Callback.class);
        world.databaseUsers.removeIf(_ -> random.nextBoolean());
        return "the database is " + (world.isDatabaseDown ? "down for " + world.databaseUsers : "up");
    }

    private String changeWorkers(SimWorker worker, String newId) {
        Health health = Health.values()[random.nextInt(Health.values().length)];
        switch (random.nextInt(5)) {
            case 0, 1 -> {
                world.worker(newId)
                        .with(next -> next.health = noteIfCrashing(health, newId))
                        .start();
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
                worker.health = noteIfCrashing(health, newId);
                return worker.id + " now " + health;
            }
            default -> {
                worker.stop();
                return worker.id + " stops";
            }
        }
    }

    private String crash(SimWorker worker, String cause, String shardId) {
        int kind = random.nextInt(5);
        world.crashCauses.add(kind == 0 ? shardId : cause);
        if (kind == 1) {
            world.kill(worker);
            return worker.id + " dies";
        }
        world.crash(worker);
        if (kind == 0) {
            world.crashDelayMsByShard.put(shardId, random.nextLong(3_000));
            return shardId + " crashes its workers, and " + worker.id + " crashes";
        }
        if (kind == 2) {
            world.corruptShards.add(shardId);
            return shardId + " cannot start, and " + worker.id + " crashes";
        }
        return worker.id + " crashes and restarts";
    }

    private Health noteIfCrashing(Health health, String cause) {
        if (health == Health.CRASHES) {
            world.crashCauses.add(cause);
        }
        return health;
    }
}
