package io.meshkit.jepsen.nemesis;

import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.cluster.Node;
import io.meshkit.process.ConditionPoller;
import io.meshkit.v1.CreateSnapshotRequest;
import io.meshkit.v1.QuorumServiceGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SequencedMap;

/**
 * Injects faults during a snapshot installation. It keeps a follower down until the others have compacted the log
 * entries that it lacks, so that it must fetch a checkpoint (a copy of the store). During the fetch, the leader
 * transfers its leadership, is killed or is paused, and the follower is killed at a random moment. The evidence that
 * the fault took effect is that the follower has a new store and that there is a new leader.
 */
record InstallNemesis() implements Nemesis {
    /** Server settings that make the other nodes compact their logs soon after the follower goes down. */
    private static final List<String> SETTINGS = List.of(
            "raft.snapshot-threshold-entries=1000", "raft.log-entries-kept=50", "raft.log-segment-bytes-max=65536");

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final long COMPACTION_TIMEOUT_MS = 40_000;

    /** The time that the other nodes need to compact their logs under the usual load. */
    private static final Duration COMPACTION_TIME = Duration.ofSeconds(25);

    private static final long FETCH_TIMEOUT_MS = 60_000;
    private static final long LEADER_TIMEOUT_MS = 30_000;
    private static final long TRANSFER_TIMEOUT_MS = 10_000;

    /** The polling interval, which is short because a fetch may take only a few milliseconds. */
    private static final long POLL_INTERVAL_MS = 2;

    /** The upper bound of the random delay before the follower is killed; an installation takes milliseconds. */
    private static final int KILL_DELAY_MS_MAX = 100;

    private enum LeaderFault {
        HANDS_OVER,
        IS_KILLED,
        IS_PAUSED
    }

    /** When the follower is killed: during its fetch, just after it, or up to two seconds after it began. */
    private enum KillMoment {
        FETCHES,
        HAS_FETCHED,
        LATER
    }

    @Override
    public String name() {
        return "install";
    }

    @Override
    public boolean needsSeparateRun() {
        return true;
    }

    /** Returns how long the load must run, because the other nodes compact their logs only while writes arrive. */
    @Override
    public Duration requiredLoadDuration() {
        return COMPACTION_TIME;
    }

    @Override
    public void prepare(FaultContext context) {
        context.cluster().addNodeInitializer(node -> node.addSettings(SETTINGS));
    }

    @Override
    public Injection inject(FaultContext context) throws IOException, InterruptedException {
        Cluster cluster = context.cluster();
        Random random = context.random();
        Node follower = context.pick(cluster.nodesExcept(cluster.leader()));
        DataFiles files = new DataFiles(follower);
        follower.kill();
        awaitLogCompaction(cluster, follower);
        String oldStoreName = files.storeName();
        follower.start();
        await(
                FETCH_TIMEOUT_MS,
                () -> files.isFetchingCheckpoint() || !files.storeName().equals(oldStoreName));

        String leader = cluster.leader();
        LeaderFault leaderFault = LeaderFault.values()[random.nextInt(LeaderFault.values().length)];
        KillMoment moment = KillMoment.values()[random.nextInt(KillMoment.values().length)];
        boolean leaderFirst = random.nextBoolean();
        if (leaderFirst) {
            injectLeaderFault(cluster, leaderFault, leader, follower);
        }
        if (moment == KillMoment.HAS_FETCHED) {
            await(LEADER_TIMEOUT_MS, () -> !files.storeName().equals(oldStoreName));
        }
        Thread.sleep(random.nextInt(moment == KillMoment.LATER ? 20 * KILL_DELAY_MS_MAX : KILL_DELAY_MS_MAX));
        follower.kill();
        if (!leaderFirst) {
            injectLeaderFault(cluster, leaderFault, leader, follower);
        }
        follower.start();
        String target = follower.id() + " fetches, " + leader + " " + describe(leaderFault);
        // The lambda runs later to heal the fault, and returns the evidence.
        return new Injection(target, () -> {
            // cluster.leader() is empty while there is no leader.
            boolean leaderChanged =
                    await(LEADER_TIMEOUT_MS, () -> !List.of("", leader).contains(cluster.leader()));
            for (Node node : cluster.nodes()) {
                node.resume();
                node.start();
            }
            boolean fetched = await(FETCH_TIMEOUT_MS, () -> !files.storeName().equals(oldStoreName));
            return evidence(fetched, leaderChanged);
        });
    }

    private static void injectLeaderFault(Cluster cluster, LeaderFault leaderFault, String leader, Node follower)
            throws IOException, InterruptedException {
        if (leader.isEmpty()) {
            return;
        }
        switch (leaderFault) {
            case HANDS_OVER -> {
                List<Node> others = cluster.nodesExcept(leader).stream()
                        .filter(node -> node != follower)
                        .toList();
                await(TRANSFER_TIMEOUT_MS, () -> LeaderMove.transferTo(cluster, others.getFirst()));
            }
            case IS_KILLED -> cluster.node(leader).kill();
            case IS_PAUSED -> cluster.node(leader).pause();
        }
    }

    private static String describe(LeaderFault leaderFault) {
        return leaderFault.name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
    }

    /** Triggers snapshots until no other node has the log entries that the follower needs next. */
    private static void awaitLogCompaction(Cluster cluster, Node follower) throws IOException, InterruptedException {
        List<Node> senders = cluster.nodesExcept(follower.id());
        long lastLogIndex = highestLogIndex(cluster, senders.size());
        await(COMPACTION_TIMEOUT_MS, () -> {
            boolean allCompacted = true;
            for (Node sender : senders) {
                if (new DataFiles(sender).firstLogIndex() <= lastLogIndex) {
                    allCompacted = false;
                    createSnapshot(cluster, sender);
                }
            }
            return allCompacted;
        });
    }

    /** Returns the highest log index of the other nodes. It waits for all, since any may have the longest log. */
    private static long highestLogIndex(Cluster cluster, int nodeCount) throws IOException, InterruptedException {
        List<Long> lastLogIndexes = new ArrayList<>();
        await(LEADER_TIMEOUT_MS, () -> {
            lastLogIndexes.clear();
            cluster.queryStatuses().values().forEach(status -> lastLogIndexes.add(status.getLogEndIndex()));
            return lastLogIndexes.size() >= nodeCount;
        });
        return lastLogIndexes.stream().mapToLong(Long::longValue).max().orElse(Long.MAX_VALUE);
    }

    static void createSnapshot(Cluster cluster, Node node) {
        try {
            cluster.call(
                    node.id(),
                    CALL_TIMEOUT,
                    QuorumServiceGrpc.getCreateSnapshotMethod(),
                    CreateSnapshotRequest.getDefaultInstance());
        } catch (RegistryException e) {
            // The caller tries again.
        }
    }

    private static boolean await(long timeoutMs, ConditionPoller.Condition<IOException> condition)
            throws IOException, InterruptedException {
        return ConditionPoller.await(timeoutMs, POLL_INTERVAL_MS, condition);
    }

    /** Returns positive evidence only if the follower installed a checkpoint and the leader changed. */
    private static SequencedMap<String, Long> evidence(boolean fetched, boolean leaderChanged) {
        if (!fetched || !leaderChanged) {
            return Evidence.noEffect(
                    (fetched ? "" : "no snapshot installed; ") + (leaderChanged ? "" : "the leader did not change"));
        }
        SequencedMap<String, Long> evidence = Evidence.of("snapshot installed", 1L);
        evidence.put("leader changed", 1L);
        return evidence;
    }
}
