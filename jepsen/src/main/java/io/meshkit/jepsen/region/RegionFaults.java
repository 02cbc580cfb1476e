package io.meshkit.jepsen.region;

import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.net.Network;
import io.meshkit.jepsen.report.Fault;
import io.meshkit.v1.FailoverStep;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The fault scenarios of the multi-region test ({@code mirror}): planned failovers, the loss of the primary region, and
 * broken links between the regions. Each scenario includes the operator's response, and ends with a primary and a
 * follower that has caught up.
 */
public final class RegionFaults {
    public static final List<String> NAMES =
            List.of("failover", "failover:kill", "region:kill", "region:pause", "link:one-way", "link:cut");

    private static final Duration WRITE_PAUSE_MAX = Duration.ofSeconds(5);
    private static final int KILL_ATTEMPTS_MAX = 5;

    /** Plays the human operator, who starts failovers and rejoins the former primary as a follower. */
    private final FailoverOperator operator;

    private final Network network;
    private final RegionWriters writers;
    private final long faultMs;

    /** Runs a scenario, and returns a count that is positive if the fault took effect. */
    @FunctionalInterface
    interface Scenario {
        long run() throws IOException, InterruptedException;
    }

    /** One variant of a named fault. */
    public final class Case {
        private final String name;
        private final String target;
        private final String evidenceName;
        private final Scenario scenario;

        private Case(String name, String target, String evidenceName, Scenario scenario) {
            this.name = name;
            this.target = target;
            this.evidenceName = evidenceName;
            this.scenario = scenario;
        }

        public Fault perform() throws IOException, InterruptedException {
            long fromNanos = System.nanoTime();
            long evidence = scenario.run();
            recover();
            return new Fault(name, target, fromNanos, System.nanoTime(), new TreeMap<>(Map.of(evidenceName, evidence)));
        }
    }

    /** @param faultMs the duration of a fault; the operator acts halfway through it */
    public RegionFaults(FailoverOperator operator, Network network, RegionWriters writers, long faultMs) {
        this.operator = operator;
        this.network = network;
        this.writers = writers;
        this.faultMs = faultMs;
    }

    /**
     * Returns the variants of a fault.
     *
     * @param name one of {@link #NAMES}
     */
    public List<Case> cases(String name) {
        String droppedCounter = "packets dropped";
        return switch (name) {
            case "failover" -> List.of(new Case(name, "planned", "failovers done", this::plannedFailover));
            case "failover:kill" ->
                LeaderKill.allScenarios().stream()
                        .map(kill -> new Case(
                                name, kill.toString(), "killed within the step", () -> killDuringFailover(kill)))
                        .toList();
            case "region:kill" ->
                List.of(new Case(name, "the primary", "processes killed", () -> losePrimary(name, true)));
            case "region:pause" ->
                List.of(new Case(name, "the primary", "processes stopped", () -> losePrimary(name, false)));
            case "link:one-way" ->
                List.of(
                        new Case(name, "the primary cannot call", droppedCounter, () -> blockOneDirection(name, true)),
                        new Case(
                                name,
                                "the follower cannot call",
                                droppedCounter,
                                () -> blockOneDirection(name, false)));
            case "link:cut" ->
                List.of(new Case(
                        name, "no packet of the primary arrives", "changes listed as lost", () -> cutLink(name)));
            default -> throw new IllegalArgumentException("unknown fault " + name);
        };
    }

    private long plannedFailover() throws IOException, InterruptedException {
        operator.awaitFailoverReady();
        return operator.beginPlannedFailover("failover", WRITE_PAUSE_MAX)
                        && operator.awaitFailoverEnd().getStep() == FailoverStep.FAILOVER_STEP_DONE
                ? 1
                : 0;
    }

    /**
     * Kills a Raft leader during a given step of a planned failover. Retries, because the kill may miss a short step.
     */
    private long killDuringFailover(LeaderKill kill) throws IOException, InterruptedException {
        for (int i = 0; i < KILL_ATTEMPTS_MAX; i++) {
            if (kill.perform(operator, network)) {
                writers.awaitWrites(1);
                return 1;
            }
            recover();
        }
        return 0;
    }

    /** Kills or pauses all nodes of the primary region, and forces a failover. */
    private long losePrimary(String name, boolean kill) throws IOException, InterruptedException {
        TestRegion region = operator.primary();
        long affectedNodes = 0;
        for (Node node : region.cluster().nodes()) {
            affectedNodes += (kill ? node.kill() : node.pause()) ? 1 : 0;
        }
        Thread.sleep(faultMs / 2);
        if (!operator.forceFailover(name)) {
            return 0;
        }
        writers.awaitWrites(1);
        Thread.sleep(faultMs / 2);
        region.start();
        operator.rejoin();
        return affectedNodes;
    }

    /** Blocks calls in one direction, and tries a planned failover and then a forced one. Both may be rejected. */
    private long blockOneDirection(String name, boolean blocksPrimary) throws IOException, InterruptedException {
        long droppedBefore = network.blockedPacketCount();
        TestRegion primary = operator.primary();
        TestRegion follower = operator.follower();
        network.blockRequests(blocksPrimary ? primary.linksTo(follower) : follower.linksTo(primary));
        Thread.sleep(faultMs / 2);
        // Record the follower's data in the history, so that a checker can compare it with the primary's.
        operator.sampleFollower();
        boolean failoverInProgress = operator.beginPlannedFailover(name, WRITE_PAUSE_MAX);
        if (failoverInProgress && !blocksPrimary) {
            // The follower cannot catch up, so the primary aborts the failover by itself.
            operator.awaitFailoverEnd();
            failoverInProgress = false;
        }
        boolean forced = !failoverInProgress && operator.forceFailover(name);
        Thread.sleep(faultMs / 2);
        network.heal();
        if (failoverInProgress) {
            operator.awaitFailoverEnd();
        } else if (forced) {
            operator.rejoin();
        }
        return network.blockedPacketCount() - droppedBefore;
    }

    /**
     * Cuts the link and forces a failover, so that both regions accept writes until the link is restored. Returns the
     * number of records that the former primary loses when it rejoins.
     */
    private long cutLink(String name) throws IOException, InterruptedException {
        network.block(operator.primary().linksTo(operator.follower()));
        Thread.sleep(faultMs / 2);
        boolean forced = operator.forceFailover(name);
        Thread.sleep(faultMs / 2);
        network.heal();
        return forced ? operator.rejoin() : 0;
    }

    private void recover() throws IOException, InterruptedException {
        for (TestRegion region : List.of(operator.primary(), operator.follower())) {
            region.start();
            region.awaitReady();
        }
        operator.awaitFollowerCaughtUp();
        writers.awaitWrites(1);
    }
}
