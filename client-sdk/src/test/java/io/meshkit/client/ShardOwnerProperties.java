package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.SampledTries;
import io.meshkit.v1.Shard;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Processes that are paused, cut off, killed, slow or closed, while their shards go to and fro: {@link OwnershipWorld} checks at
 * every moment that no shard has two owners. In the end, each has the one that it shall have.
 */
@SampledTries
class ShardOwnerProperties {
    private static final List<String> NODES = List.of("a", "b");
    private static final List<String> SHARDS = List.of("1", "2", "3", "4");

    @Property(tries = 400, seed = "1")
    void anyCourse_neverHasTwoOwners_andEndsWithTheRightOne(@ForAll long seed) {
        OwnershipWorld world = new OwnershipWorld(seed);
        Random random = world.random;
        WorkerProcess[] running = new WorkerProcess[NODES.size()];
        ShardOwner[] owners = new ShardOwner[NODES.size()];
        for (int i = 0; i < running.length; i++) {
            running[i] = world.process(NODES.get(i));
            running[i].delayMsMax = 1 + random.nextInt(3_000);
            owners[i] = running[i].own(ShardOwnerOptions.DEFAULT);
        }
        for (int step = 0; step < 60; step++) {
            int i = random.nextInt(running.length);
            WorkerProcess process = running[i];
            switch (random.nextInt(12)) {
                case 0 -> process.pause();
                case 1, 2 -> process.resume();
                case 3 -> process.connected = !process.connected;
                case 4 -> process.answersArrive = !process.answersArrive;
                case 5 -> process.releasesAtOnce = !process.releasesAtOnce;
                case 6 -> finishHandlers(process);
                case 7 -> process.resync();
                case 8 -> {
                    if (random.nextInt(4) == 0) {
                        process.kill();
                        running[i] = world.process(NODES.get(i));
                        owners[i] = running[i].own(ShardOwnerOptions.DEFAULT);
                    }
                }
                default ->
                    world.registry.assign(
                            SHARDS.get(random.nextInt(SHARDS.size())), NODES.get(random.nextInt(NODES.size())));
            }
            world.pass(Duration.ofMillis(random.nextInt(4_000)));
        }
        for (WorkerProcess process : running) {
            process.connected = true;
            process.answersArrive = true;
            process.releasesAtOnce = true;
            process.delayMsMax = 10;
            process.resume();
            process.resync();
            finishHandlers(process);
        }
        world.pass(Duration.ofMinutes(5));
        for (Shard shard : world.registry.shards()) {
            ShardOwner owner = owners[NODES.indexOf(shard.getOwnerNodeId())];
            assertThat(owner.shard(shard.getShardId())).as("%s", shard).isPresent();
            assertThat(shard.getHolder().getNodeId()).isEqualTo(shard.getOwnerNodeId());
        }
    }

    private static void finishHandlers(WorkerProcess process) {
        List.copyOf(process.letting.values()).forEach((CompletableFuture<Void> done) -> done.complete(null));
    }
}
