package io.meshkit.jepsen.sim;

import io.meshkit.jepsen.sim.Step.Kind;
import io.meshkit.jepsen.sim.Step.Leases;
import io.meshkit.jepsen.sim.Step.Rights;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Generates scripted scenarios for the random schedules of the deterministic cluster simulation: short sequences of
 * steps that are known to break consensus systems, and that independent random steps rarely form. A scenario may not
 * play out as intended, because earlier steps determine which nodes are up, connected and leading.
 *
 * <p>{@code Step.Run(n)} delivers up to n messages, {@code Step.Deliver(0)} delivers the oldest one, and
 * {@code Step.Tick(n)} advances the time by n ms. {@code Step.Op} is a client's request to a node.
 */
final class Scenarios {
    private static final int SCENARIO_COUNT = 7;
    private static final int SETTLE_MESSAGES = 16;
    private static final int LEASE_MS = 1_000;

    private final Random random;

    Scenarios(Random random) {
        this.random = random;
    }

    List<Step> next() {
        int first = randomNode();
        int second = randomOtherNode(first);
        List<Step> steps = new ArrayList<>();
        if (random.nextBoolean()) {
            steps.addAll(healAndElect(first));
        }
        steps.addAll(
                switch (random.nextInt(SCENARIO_COUNT)) {
                    case 0 -> deposedLeader(first, second);
                    case 1 -> revocation(first);
                    case 2 -> readNearExpiry(first);
                    case 3 -> powerFailure(first, second);
                    case 4 -> competingCandidates(first, second);
                    case 5 -> snapshotInstall(first, second);
                    default -> retriedRequest(first);
                });
        return steps;
    }

    /** Heals all faults and elects the node, because in most schedules something is broken most of the time. */
    private static List<Step> healAndElect(int leader) {
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.Heal());
        for (int node = 0; node < ScheduleGenerator.NODES; node++) {
            steps.add(new Step.Restart(node));
        }
        steps.add(new Step.Elect(leader));
        steps.add(new Step.Run(SETTLE_MESSAGES));
        return steps;
    }

    /** A leader is isolated, another one is elected, and both get requests. */
    private List<Step> deposedLeader(int oldLeader, int newLeader) {
        int key = randomKey();
        return List.of(
                new Step.Isolate(oldLeader),
                new Step.Elect(newLeader),
                new Step.Run(SETTLE_MESSAGES),
                new Step.Op(randomClient(), newLeader, Kind.WRITE, key),
                new Step.Run(1 + random.nextInt(SETTLE_MESSAGES)),
                new Step.Op(randomClient(), oldLeader, Kind.READ, key));
    }

    /** A principal is granted a permission and uses it, and tries to use it again after it has been revoked. */
    private List<Step> revocation(int node) {
        int principal = randomKey();
        List<Step> steps = new ArrayList<>();
        for (Rights kind : List.of(Rights.GRANT, Rights.USE, Rights.REVOKE, Rights.USE)) {
            steps.add(new Step.Right(randomClient(), node, kind, principal));
            steps.add(new Step.Run(SETTLE_MESSAGES));
        }
        return steps;
    }

    /** Grants a lease, and reads it (LOOK) shortly before or after it expires. The 0 selects the latest lease. */
    private List<Step> readNearExpiry(int node) {
        return List.of(
                new Step.Lease(randomClient(), node, Leases.GRANT, 0),
                new Step.Run(SETTLE_MESSAGES),
                new Step.Tick(LEASE_MS / 2 + random.nextInt(LEASE_MS)),
                new Step.Run(SETTLE_MESSAGES),
                new Step.Lease(randomClient(), node, Leases.LOOK, 0),
                new Step.Run(SETTLE_MESSAGES));
    }

    /**
     * A write is replicated while only the leader's log is synced. Then the followers lose power, restart, and continue
     * without the leader.
     */
    private List<Step> powerFailure(int leader, int other) {
        // The cluster has three nodes, and 0 + 1 + 2 = NODES, so this is the number of the remaining node.
        int third = ScheduleGenerator.NODES - leader - other;
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.Op(randomClient(), leader, Kind.WRITE, randomKey()));
        steps.add(new Step.Sync(leader));
        int deliveryCount = 2 + random.nextInt(6);
        for (int i = 0; i < deliveryCount; i++) {
            steps.add(new Step.Deliver(0));
        }
        steps.add(new Step.Isolate(leader));
        for (int node : List.of(other, third)) {
            steps.add(Step.Crash.powerFailure(node));
            steps.add(new Step.Restart(node));
        }
        steps.add(new Step.Elect(other));
        steps.add(new Step.Run(SETTLE_MESSAGES));
        return steps;
    }

    /** Two nodes that cannot reach each other both stand for election, and the third can reach both. */
    private static List<Step> competingCandidates(int candidate, int other) {
        return List.of(
                new Step.Cut(candidate, other),
                new Step.Elect(candidate),
                new Step.Elect(other),
                new Step.Run(SETTLE_MESSAGES));
    }

    /**
     * A node is isolated until the others have compacted the log entries that it lacks. While it fetches a snapshot,
     * the leader changes or is isolated, or the node installs the snapshot (TakeOver) or crashes.
     */
    private List<Step> snapshotInstall(int leader, int laggingNode) {
        int third = ScheduleGenerator.NODES - leader - laggingNode;
        List<Step> steps = new ArrayList<>(List.of(
                new Step.Isolate(laggingNode),
                new Step.Op(randomClient(), leader, Kind.WRITE, randomKey()),
                new Step.Run(SETTLE_MESSAGES),
                new Step.Snapshot(leader),
                new Step.Snapshot(third),
                new Step.Heal(),
                new Step.Tick(1)));
        for (int remainingFaults = 1 + random.nextInt(2); remainingFaults > 0; remainingFaults--) {
            int deliveryCount = random.nextInt(8);
            for (int i = 0; i < deliveryCount; i++) {
                steps.add(new Step.Deliver(0));
            }
            switch (random.nextInt(5)) {
                case 0 -> steps.add(new Step.Elect(third));
                case 1 -> steps.addAll(List.of(new Step.Isolate(leader), new Step.Elect(third)));
                case 2 -> steps.add(new Step.TakeOver(laggingNode));
                default ->
                    steps.addAll(
                            List.of(new Step.Crash(laggingNode, random.nextBoolean()), new Step.Restart(laggingNode)));
            }
        }
        steps.add(new Step.Run(SETTLE_MESSAGES));
        return steps;
    }

    /** A client gives up on a request that may have taken effect, and repeats it. */
    private List<Step> retriedRequest(int node) {
        int client = randomClient();
        return List.of(
                new Step.Op(client, node, Kind.WRITE, randomKey()),
                new Step.Run(1 + random.nextInt(SETTLE_MESSAGES)),
                new Step.GiveUp(client),
                new Step.Run(SETTLE_MESSAGES),
                new Step.Retry(client, node),
                new Step.Run(SETTLE_MESSAGES));
    }

    private int randomNode() {
        return random.nextInt(ScheduleGenerator.NODES);
    }

    private int randomOtherNode(int node) {
        return (node + 1 + random.nextInt(ScheduleGenerator.NODES - 1)) % ScheduleGenerator.NODES;
    }

    private int randomClient() {
        return random.nextInt(ScheduleGenerator.CLIENTS);
    }

    private int randomKey() {
        return random.nextInt(ScheduleGenerator.KEYS);
    }
}
