package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.ReleaseShardsRequest;
import io.meshkit.v1.RemoveWorkerRequest;
import io.meshkit.v1.ShardStatus;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A holder serves its shard until the next owner has claimed it. */
class ShardHandOverTest {
    private static final Duration MOMENT = Duration.ofMillis(100);

    private final OwnershipWorld world = new OwnershipWorld(1);
    private final ShardRegistry registry = world.registry;
    private final WorkerProcess a = world.process("a");
    private final WorkerProcess b = world.process("b");

    /** Starts a, which holds shard 1 and is returned, and then b. */
    private ShardOwner startWorkers(ShardOwnerOptions ofB) {
        assignTo("a");
        ShardOwner holder = a.own(ShardOwnerOptions.DEFAULT);
        world.pass(MOMENT);
        b.own(ofB);
        world.pass(MOMENT);
        return holder;
    }

    private void assignTo(String nodeId) {
        registry.assign("1", nodeId);
        world.pass(MOMENT);
    }

    @Test
    void holder_servesUntilTheNextOwnerHasClaimed() {
        startWorkers(ShardOwnerOptions.DEFAULT);
        b.pause();
        assignTo("b");
        world.pass(Duration.ofSeconds(4));
        assertThat(a.reported).containsExactly("+1");

        b.resume();
        world.pass(MOMENT);
        assertThat(a.reported).containsExactly("+1", "-1");
        assertThat(b.reported).containsExactly("+1");
    }

    @Test
    void nextOwnerThatDies_doesNotInterruptTheHolder() {
        ShardOwner owner = startWorkers(ShardOwnerOptions.DEFAULT);
        b.kill();
        assignTo("b");
        world.pass(ShardOwnerOptions.DEFAULT.leaseTtl());
        assignTo("a");
        world.pass(Duration.ofMinutes(1));
        assertThat(a.reported).containsExactly("+1");
        assertThat(owner.shard("1")).isPresent();
    }

    @Test
    void nextOwnerThatNeverClaims_getsTheShardReleasedAfterAWhile() {
        startWorkers(ShardOwnerOptions.DEFAULT.withLeaseTtl(Duration.ofHours(1)));
        b.pause();
        assignTo("b");
        world.pass(Duration.ofSeconds(21));
        assertThat(a.reported).containsExactly("+1", "-1");
        assertThat(registry.shard("1").hasHolder()).isFalse();
    }

    @Test
    void shardThatIsPausedBeforeItsNextOwnerClaims_isReleasedAtOnce() {
        startWorkers(ShardOwnerOptions.DEFAULT);
        b.pause();
        assignTo("b");
        registry.change(
                "1",
                shard -> shard.toBuilder()
                        .setStatus(ShardStatus.SHARD_STATUS_PAUSED)
                        .build());
        world.pass(MOMENT);
        assertThat(a.reported).containsExactly("+1", "-1");
    }

    @Test
    void close_waitsForASlowNextOwner_andReleasesBeforeItRemovesTheWorker() {
        ShardOwner owner = startWorkers(ShardOwnerOptions.DEFAULT);
        b.pause();
        owner.startClosing();
        assignTo("b");
        world.pass(Duration.ofSeconds(5));
        assertThat(a.reported).containsExactly("+1");

        b.resume();
        world.pass(MOMENT);
        assertThat(a.reported).containsExactly("+1", "-1", "ended");
        assertThat(a.requests.stream().<Class<?>>map(Object::getClass))
                .containsSubsequence(ReleaseShardsRequest.class, RemoveWorkerRequest.class);
    }
}
