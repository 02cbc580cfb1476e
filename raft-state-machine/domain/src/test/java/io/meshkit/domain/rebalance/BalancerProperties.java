package io.meshkit.domain.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.placement.Candidate;
import io.meshkit.testing.SampledTries;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.ShardFailure;
import io.meshkit.v1.ShardWorkState;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;

/** What every plan of the balancer must be: legal, enough, small, and always the same. */
@SampledTries
class BalancerProperties {
    private static final RebalancePolicy POLICY = RebalancePolicy.getDefaultInstance();

    private static List<BalancedPeer> nodes(int count, Random random, boolean weighted, int capacity) {
        List<BalancedPeer> nodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            double weight = weighted ? 1 + random.nextInt(4) : 1;
            boolean takes = i == 0 || random.nextInt(8) != 0;
            nodes.add(new BalancedPeer(
                    new Candidate(String.format("n%04d", i), weight, "r", "z" + i % 3),
                    capacity,
                    1,
                    takes,
                    true,
                    false));
        }
        return nodes;
    }

    private static Balancer balancer(List<BalancedPeer> nodes, List<ShardLoad> slots) {
        return new Balancer(
                new ShardDistribution(nodes, slots, 0),
                new PlacementPreferences(POLICY, "ns", nodes, slots.size()),
                POLICY,
                _ -> 0);
    }

    private static ShardLoad slot(int i, String owner, double load, String group) {
        return new ShardLoad(
                String.format("s%05d", i),
                owner,
                "",
                owner,
                1,
                load,
                "",
                group,
                false,
                true,
                true,
                0,
                false,
                ShardWorkState.SHARD_WORK_STATE_UNSPECIFIED,
                false,
                ShardFailure.getDefaultInstance());
    }

    @Property(tries = 200, edgeCases = EdgeCasesMode.NONE, seed = "1")
    void movesNoMoreThanNeeded_andMakesItEven(
            @ForAll @IntRange(min = 2, max = 40) int nodeCount,
            @ForAll @IntRange(min = 1, max = 400) int shards,
            @ForAll @LongRange(min = 0, max = 1_000_000) long seed) {
        Random random = new Random(seed);
        List<BalancedPeer> nodes = nodes(nodeCount, random, false, Integer.MAX_VALUE);
        List<ShardLoad> slots = new ArrayList<>();
        // Some nodes have most of the shards, as after nodes have joined.
        int crowded = 1 + random.nextInt(nodeCount);
        for (int i = 0; i < shards; i++) {
            slots.add(slot(i, nodes.get(random.nextInt(crowded)).id(), 1, ""));
        }
        Balancer balancer = balancer(nodes, slots);
        ShardDistribution spread = balancer.distribution();
        double fair = spread.fairLoad();
        // What the optimum moves: nothing that a node may keep.
        long needed = 0;
        for (int place : spread.nodesByLoad()) {
            needed += Math.max(0, spread.count(place) - (long) Math.floor(fair));
        }
        List<RebalanceMove> moves = balancer.balance(Integer.MAX_VALUE, _ -> true);
        assertThat((long) moves.size()).isLessThanOrEqualTo(needed);
        assertThat(moves).doesNotHaveDuplicates();
        for (int place : spread.nodesByLoad()) {
            assertThat((double) spread.count(place)).isBetween(Math.floor(fair * 0.9) - 1, Math.ceil(fair * 1.1) + 1);
        }
        assertThat(balancer.isUneven()).isFalse();
        assertThat(moves)
                .allSatisfy(move -> assertThat(
                                nodes.get(spread.indexOf(move.getToNodeId())).acceptsNewShards())
                        .isTrue());
        // The same again gives the same.
        assertThat(balancer(nodes, slots).balance(Integer.MAX_VALUE, _ -> true)).isEqualTo(moves);
        assertThat(balancer(nodes, slots).balance(3, _ -> true)).hasSizeLessThanOrEqualTo(3);
    }

    @Property(tries = 200, edgeCases = EdgeCasesMode.NONE, seed = "1")
    void breaksNoConstraint(
            @ForAll @IntRange(min = 3, max = 20) int nodeCount,
            @ForAll @IntRange(min = 1, max = 100) int shards,
            @ForAll @LongRange(min = 0, max = 1_000_000) long seed) {
        Random random = new Random(seed);
        int capacity = 20;
        List<BalancedPeer> nodes = nodes(nodeCount, random, true, capacity);
        List<ShardLoad> slots = new ArrayList<>();
        for (int i = 0; i < shards; i++) {
            String group = random.nextBoolean() ? "" : "g" + random.nextInt(shards);
            slots.add(slot(i, "", 1 + random.nextInt(5), group));
        }
        Balancer balancer = balancer(nodes, slots);
        List<ShardLoad> placed = new ArrayList<>();
        for (ShardLoad slot : slots) {
            BalancedPeer node = balancer.assign(slot);
            if (node != null) {
                placed.add(new ShardLoad(
                        slot.id(),
                        node.id(),
                        "",
                        node.id(),
                        1,
                        slot.load(),
                        slot.locality(),
                        slot.group(),
                        false,
                        true,
                        true,
                        0,
                        false,
                        ShardWorkState.SHARD_WORK_STATE_UNSPECIFIED,
                        false,
                        ShardFailure.getDefaultInstance()));
            }
        }
        Balancer next = balancer(nodes, placed);
        next.balance(Integer.MAX_VALUE, _ -> true);
        ShardDistribution spread = next.distribution();
        TreeMap<String, Integer> groups = new TreeMap<>();
        for (int place = 0; place < nodes.size(); place++) {
            assertThat(spread.load(place)).isLessThanOrEqualTo(capacity);
            String node = nodes.get(place).id();
            spread.shardsOn(place).stream()
                    .filter(slot -> !slot.group().isEmpty())
                    .forEach(slot -> groups.merge(slot.group() + "@" + node, 1, Integer::sum));
        }
        assertThat(groups.values()).allMatch(count -> count == 1);
    }
}
