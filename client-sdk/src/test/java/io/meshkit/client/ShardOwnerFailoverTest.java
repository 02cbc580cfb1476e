package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.Shard;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A forced failover takes a shard back to an earlier record, while the leases go on. */
class ShardOwnerFailoverTest {
    private final OwnershipWorld world = new OwnershipWorld(1);
    private final ShardRegistry registry = world.registry;
    private final WorkerProcess a = world.process("a");
    private final WorkerProcess b = world.process("b");

    @BeforeEach
    void start() {
        a.own(ShardOwnerOptions.DEFAULT);
        b.own(ShardOwnerOptions.DEFAULT);
    }

    private void settle() {
        world.pass(Duration.ofSeconds(2));
    }

    private Shard assign(String nodeId) {
        registry.assign("1", nodeId);
        Shard assigned = registry.shard("1");
        settle();
        return assigned;
    }

    private void failOverTo(Shard record) {
        registry.change("1", lost -> record);
        a.failovers++;
        b.failovers++;
        settle();
    }

    @Test
    void nothingLost_theHandlerIsNotDisturbed() {
        assign("a");
        failOverTo(registry.shard("1"));

        assertThat(a.reported).containsExactly("+1");
        assertThat(a.given.get(0).isOwned()).isTrue();
    }

    @Test
    void lostClaim_isMadeAgain() {
        failOverTo(assign("a"));

        assertThat(registry.shard("1").getHolder().getNodeId()).isEqualTo("a");
        assertThat(a.reported).containsExactly("+1");
    }

    @Test
    void lostHandover_theHolderStops_andTheFormerOneReleasesAgain() {
        assign("a");
        failOverTo(assign("b"));

        assertThat(b.reported).containsExactly("+1", "lost 1", "+1");
        assertThat(a.reported).containsExactly("+1", "-1");
        assertThat(registry.shard("1").getHolder().getNodeId()).isEqualTo("b");
    }

    @Test
    void lostAssignment_endsTheHold_withoutWaitingForTheHandler() {
        Shard before = assign("nobody");
        assign("a");
        a.releasesAtOnce = false;
        failOverTo(before);

        assertThat(a.reported).endsWith("lost 1");
        assertThat(a.given.get(0).isOwned()).isFalse();
    }

    @Test
    void holdThatWasReleased_isNotTakenUpAgainUnderItsEpoch() {
        assign("a");
        Shard held = registry.shard("1");
        assign("b");
        // Out of the way: until it notices, both work on the shard.
        b.kill();
        failOverTo(held);

        assertThat(a.reported).containsExactly("+1", "-1", "+1");
        assertThat(a.given.get(1).epoch()).isGreaterThan(held.getHolder().getEpoch());
    }
}
