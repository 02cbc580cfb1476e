package io.meshkit.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;

class HandoverPolicyProperties {
    @Property(tries = 40, seed = "1")
    void disksThatAreEquallySlow_neverMoveTheLeadership(
            @ForAll @IntRange(min = 1, max = 2) int spare,
            @ForAll @LongRange(min = 1, max = 20_000) long typicalMs,
            @ForAll long seed) {
        Random random = new Random(seed);
        SimulatedQuorum quorum = new SimulatedQuorum(2 * spare + 1);
        for (SimulatedQuorum.Node node : quorum.nodes()) {
            node.syncMs = () -> (long) (typicalMs * (0.5 + random.nextDouble()));
        }

        quorum.run(120_000);

        assertThat(quorum.leaders).containsExactly(0);
    }

    @Property(tries = 40, seed = "1")
    void slowLeader_handsOver_andWinsNoElectionUntilItRecovers(
            @ForAll @IntRange(min = 1, max = 2) int spare,
            @ForAll @LongRange(min = 200, max = 20_000) long typicalMs,
            @ForAll long seed) {
        Random random = new Random(seed);
        SimulatedQuorum quorum = new SimulatedQuorum(2 * spare + 1);
        quorum.node(0).syncMs = () -> (long) (typicalMs * (0.5 + random.nextDouble()));
        quorum.run(15_000);
        assertThat(quorum.leaders).containsExactly(0, 1);

        for (int i = 0; i < 5; i++) {
            quorum.forceElection();
            quorum.run(3_000 + random.nextInt(10_000));
        }
        assertThat(quorum.leaders).hasSize(7).containsOnlyOnce(0);

        quorum.node(0).syncMs = () -> 2;
        quorum.run(2 * typicalMs + 10_000);
        quorum.forceElection();
        quorum.run(3_000);
        assertThat(quorum.leaders).endsWith(0);
    }
}
