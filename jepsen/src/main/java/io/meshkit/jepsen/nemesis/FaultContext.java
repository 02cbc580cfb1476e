package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.fleet.WorkerFleet;
import io.meshkit.jepsen.net.Network;
import java.util.List;
import java.util.Random;

/**
 * Everything that a fault injector (a nemesis) of a fault test can act on.
 *
 * @param random the seeded source of randomness, used only for faults
 * @param disks the nodes' simulated disks, which can lose power
 * @param fleet the worker processes that own shards
 */
public record FaultContext(Cluster cluster, Network network, Random random, PowerDisks disks, WorkerFleet fleet) {
    public FaultContext(Cluster cluster, Network network, Random random, WorkerFleet fleet) {
        this(cluster, network, random, new PowerDisks(), fleet);
    }

    /** Picks a random node, preferring running ones. Half the time it picks the leader, where faults matter most. */
    Node pickVictim() {
        String leader = random.nextBoolean() ? cluster.leader() : "";
        List<Node> running = cluster.nodes().stream().filter(Node::isRunning).toList();
        List<Node> candidates = running.isEmpty() ? cluster.nodes() : running;
        int randomIndex = random.nextInt(candidates.size());
        return candidates.stream()
                .filter(node -> node.id().equals(leader))
                .findFirst()
                .orElse(candidates.get(randomIndex));
    }

    /** Like {@link #pickVictim()}, but picks a random candidate if that node is not among the candidates. */
    Node pickVictim(List<Node> candidates) {
        Node victim = pickVictim();
        return candidates.contains(victim) ? victim : pick(candidates);
    }

    <T> T pick(List<T> candidates) {
        return candidates.get(random.nextInt(candidates.size()));
    }
}
