package io.meshkit.jepsen.nemesis;

import com.google.gson.JsonObject;
import io.meshkit.jepsen.checker.registry.DiskToleranceChecker;
import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.disk.VolatileDisk;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.jepsen.os.Capability;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Injects a disk fault on one node of a test cluster: the disk hangs, is slow, or corrupts a file. ("Nemesis" is
 * Jepsen's term for a fault injector.) Injections alternate between the leader and a follower, and the test continues
 * until both have been hit. {@link DiskToleranceChecker} checks afterwards that writes resumed in time and that the
 * node recovered. Healing a fault returns its evidence: counters that prove that it had an effect.
 */
final class DiskNemesis implements Nemesis {
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

    /**
     * A sync delay outlasts {@code Kind.boundMs} by this much, so that a cluster cannot pass by waiting for it to end.
     */
    private static final long BEYOND_BOUND_MS = 2_000;

    enum Kind {
        /** Syncs never return. The evidence is the number of delayed syncs. */
        HANG("disk-hang", 10_000),
        /** Each sync takes a second. The evidence is the number of delayed syncs. */
        SLOW("disk-slow", 20_000),
        /** A bit is flipped in a RocksDB table file while the node runs. */
        CORRUPT("disk-corrupt", 10_000),
        /** A bit is flipped in a random data file while the node is down. */
        BIT_FLIP("bitflip", 10_000);

        private final String id;

        /** The time within which writes through the other members must resume. */
        private final long boundMs;

        Kind(String id, long boundMs) {
            this.id = id;
            this.boundMs = boundMs;
        }

        boolean delaysSyncs() {
            return this == HANG || this == SLOW;
        }
    }

    private final Kind kind;
    private volatile boolean isActive;
    private volatile boolean leaderIsNext = true;

    /** True once both the leader and a follower have been hit, or a node has failed to recover. */
    private volatile boolean isComplete;

    DiskNemesis(Kind kind) {
        this.kind = kind;
    }

    @Override
    public String name() {
        return kind.id;
    }

    @Override
    public Set<Capability> requiredCapabilities() {
        return kind.delaysSyncs() ? Set.of(Capability.LOOP, Capability.FUSE) : Set.of();
    }

    @Override
    public boolean needsSeparateRun() {
        return true;
    }

    @Override
    public void prepare(FaultContext context) {
        if (kind.delaysSyncs()) {
            // Put every node's data on a simulated disk (a TearingDisk), which can delay syncs.
            context.disks().requestTearingForAll();
        }
    }

    /** Simultaneous faults must be healed first, because they could block the node's recovery. */
    @Override
    public boolean isHealedLast() {
        return true;
    }

    @Override
    public boolean isUnfinished() {
        return isActive || !isComplete;
    }

    @Override
    public Injection inject(FaultContext context) throws IOException, InterruptedException {
        isActive = true;
        // The cluster is only required to tolerate one failing node.
        if (!context.cluster().isReady(context.cluster().awaitReady(READY_TIMEOUT))) {
            isActive = false;
            isComplete = true;
            return new Injection("no member", () -> Evidence.noEffect("not injected: not every member was ready"));
        }
        boolean targetsLeader = leaderIsNext;
        Node victim = pickVictim(context, targetsLeader);
        JsonObject startEventValue =
                JsonObjects.of("node", victim.id(), DiskToleranceChecker.WRITE_GAP_LIMIT_KEY, kind.boundMs);
        Injection fault = switch (kind) {
            case HANG -> injectSyncDelay(context, victim, Long.MAX_VALUE);
            case SLOW -> injectSyncDelay(context, victim, DiskToleranceChecker.SLOW_WRITE_MS);
            case CORRUPT -> Corruption.injectWhileRunning(context, victim);
            case BIT_FLIP -> Corruption.injectWhileDown(context, victim);
        };
        return new Injection(
                (targetsLeader ? "the leader " : "the follower ") + fault.target(), startEventValue, () -> {
                    SequencedMap<String, Long> evidence = fault.heal();
                    leaderIsNext = !targetsLeader;
                    isComplete |= !targetsLeader || evidence.containsKey(DiskToleranceChecker.NOT_RECOVERED_KEY);
                    isActive = false;
                    return evidence;
                });
    }

    private Node pickVictim(FaultContext context, boolean targetsLeader) throws IOException, InterruptedException {
        Cluster cluster = context.cluster();
        List<Node> eligibleNodes = cluster.nodes().stream()
                .filter(node -> !kind.delaysSyncs() || context.disks().tearingDisk(node) != null)
                .toList();
        if (targetsLeader && !eligibleNodes.isEmpty()) {
            LeaderMove.transferToAnyOf(cluster, eligibleNodes);
        }
        String leader = cluster.leader();
        List<Node> candidates = eligibleNodes.stream()
                .filter(node -> node.id().equals(leader) == targetsLeader)
                .toList();
        if (candidates.isEmpty()) {
            throw new IOException("there is no " + (targetsLeader ? "leader" : "follower") + " for " + name());
        }
        return context.pick(candidates);
    }

    private Injection injectSyncDelay(FaultContext context, Node victim, long syncMs) {
        VolatileDisk disk =
                Objects.requireNonNull(context.disks().tearingDisk(victim)).device();
        long delayedSyncsBefore = disk.delayedSyncs();
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(kind.boundMs + BEYOND_BOUND_MS);
        disk.delaySyncs(syncMs);
        return new Injection(victim.id(), () -> {
            try {
                TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
            } finally {
                // Always end the delay: a process that is blocked on its disk cannot even be killed.
                disk.delaySyncs(0);
            }
            return Evidence.of("syncs that waited", disk.delayedSyncs() - delayedSyncsBefore);
        });
    }
}
