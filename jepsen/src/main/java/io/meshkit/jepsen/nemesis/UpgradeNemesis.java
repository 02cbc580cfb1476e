package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.cluster.Distribution;
import io.meshkit.jepsen.cluster.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Tests a rolling upgrade under load. Each injection stops one node gracefully and restarts it with the other version,
 * so that the cluster moves from an earlier version to the current one, partly back, and forward again
 * ({@link Rollout}). Every second injection restarts the leader, and while versions are mixed, each version leads for a
 * while.
 *
 * <p>Each injection returns evidence: named counts that show that it took effect, where 0 means that it did not. A
 * switch of version counts only if the node has that version's server JAR open.
 */
final class UpgradeNemesis implements Nemesis {
    /** Long, because a node starts slowly while the others are under load. */
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(120);

    /** How long a node of each version is left as the leader, at least. */
    private static final long MIN_LEADERSHIP_MS = 2_000;

    private final Distribution newVersion = Distribution.current();
    private final Rollout rollout = new Rollout();
    private int versionSwitches;
    private int downgrades;
    private boolean wasFullyUpgraded;
    private int oldVersionLeaderships;
    private int newVersionLeaderships;
    /** While true, the test keeps its load running so that the rollout can complete. */
    private volatile boolean isUnfinished = true;

    @Override
    public String name() {
        return Nemeses.UPGRADE;
    }

    @Override
    public boolean needsSeparateRun() {
        return true;
    }

    @Override
    public Injection inject(FaultContext context) throws IOException, InterruptedException {
        Cluster cluster = context.cluster();
        if (!cluster.isReady(cluster.awaitReady(READY_TIMEOUT))) {
            return new Injection("no member", () -> Evidence.noEffect("not every member was ready at the start"));
        }
        boolean isUpgrade = shouldUpgradeNext(cluster);
        Node member = pickNextNode(context, isUpgrade);
        boolean wasLeader = cluster.leader().equals(member.id());
        boolean switched = switchVersion(cluster, member, isUpgrade);
        String target = member.id() + (wasLeader ? ", the leader," : "") + (isUpgrade ? " forward" : " back");
        if (!switched) {
            isUnfinished = false; // The rollout has failed, so stop extending the load.
            return new Injection(target, () -> Evidence.noEffect("did not become ready with the other version"));
        }
        versionSwitches++;
        downgrades += isUpgrade ? 0 : 1;
        int upgradedCount = nodesWithVersion(cluster, true).size();
        wasFullyUpgraded |= upgradedCount == cluster.nodes().size();
        // Each version leads in turn: first the one that the next switch installs, and then, when the fault is healed,
        // the one that it replaces. The leader is then among the nodes that can be switched next.
        boolean nextIsUpgrade = shouldUpgradeNext(cluster);
        boolean firstVersionLed = letVersionLead(cluster, nextIsUpgrade);
        return new Injection(target, () -> {
            boolean secondVersionLed = letVersionLead(cluster, !nextIsUpgrade);
            isUnfinished &= !isRolloutComplete();
            SequencedMap<String, Long> evidence = new LinkedHashMap<>();
            evidence.put("members of the newer version", (long) upgradedCount);
            evidence.put("versions that led", (firstVersionLed ? 1L : 0L) + (secondVersionLed ? 1L : 0L));
            return evidence;
        });
    }

    private boolean shouldUpgradeNext(Cluster cluster) {
        return rollout.nextIsUpgrade(
                nodesWithVersion(cluster, true).size(), cluster.nodes().size());
    }

    private List<Node> nodesWithVersion(Cluster cluster, boolean isNewer) {
        return cluster.nodes().stream()
                .filter(node -> node.distribution().equals(newVersion) == isNewer)
                .toList();
    }

    /** Picks a node that runs the version to be replaced, alternating between the leader and a follower. */
    private Node pickNextNode(FaultContext context, boolean isUpgrade) {
        List<Node> candidates = nodesWithVersion(context.cluster(), !isUpgrade);
        String leader = context.cluster().leader();
        boolean wantsLeader = versionSwitches % 2 == 0;
        int randomIndex = context.random().nextInt(candidates.size());
        return candidates.stream()
                .filter(node -> node.id().equals(leader) == wantsLeader)
                .findFirst()
                .orElse(candidates.get(randomIndex));
    }

    private boolean switchVersion(Cluster cluster, Node member, boolean isUpgrade)
            throws IOException, InterruptedException {
        boolean stoppedCleanly = member.stop();
        member.setDistribution(isUpgrade ? newVersion : cluster.initialVersion());
        member.start();
        boolean isReady = cluster.isReady(cluster.awaitReady(READY_TIMEOUT));
        return stoppedCleanly && isReady && member.runsConfiguredVersion();
    }

    /** Makes a node of that version the leader for a while, and returns false if that fails. */
    private boolean letVersionLead(Cluster cluster, boolean isNewer) throws InterruptedException {
        List<Node> members = nodesWithVersion(cluster, isNewer);
        if (members.isEmpty() || !LeaderMove.transferToAnyOf(cluster, members)) {
            return false;
        }
        Thread.sleep(MIN_LEADERSHIP_MS);
        if (members.size() < cluster.nodes().size()) {
            newVersionLeaderships += isNewer ? 1 : 0;
            oldVersionLeaderships += isNewer ? 0 : 1;
        }
        return true;
    }

    /** Returns true if all nodes were upgraded, some were downgraded, and both versions led a mixed cluster. */
    private boolean isRolloutComplete() {
        return wasFullyUpgraded && downgrades > 0 && oldVersionLeaderships > 0 && newVersionLeaderships > 0;
    }

    @Override
    public boolean isUnfinished() {
        return isUnfinished;
    }

    /** Upgrades the remaining members. There is evidence only if the whole rollout happened under load. */
    @Override
    public SequencedMap<String, Long> finish(FaultContext context) throws IOException, InterruptedException {
        Cluster cluster = context.cluster();
        boolean allSwitched = true;
        for (Node member : nodesWithVersion(cluster, false)) {
            allSwitched &= switchVersion(cluster, member, true);
        }
        if (!allSwitched || !isRolloutComplete()) {
            return Evidence.noEffect((allSwitched ? "" : "a member could not be upgraded; ")
                    + "under load there were only " + versionSwitches + " version changes, " + downgrades
                    + " of them downgrades; raise --time-limit");
        }
        SequencedMap<String, Long> evidence = new LinkedHashMap<>();
        // A "move" is one node's switch of version, and "back" means a downgrade.
        evidence.put("moves", (long) versionSwitches);
        evidence.put("of them back", (long) downgrades);
        evidence.put("mixed, led by the former version", (long) oldVersionLeaderships);
        evidence.put("mixed, led by the newer version", (long) newVersionLeaderships);
        return evidence;
    }
}
