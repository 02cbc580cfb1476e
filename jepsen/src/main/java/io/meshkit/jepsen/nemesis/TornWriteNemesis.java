package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.disk.TearingDisk;
import io.meshkit.jepsen.disk.TearingDisk.TornWriteCounts;
import io.meshkit.jepsen.disk.VolatileDisk;
import io.meshkit.jepsen.os.Capability;
import io.meshkit.process.ConditionPoller;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Injects a power failure during a write, on one node or sometimes on all. The simulated disk loses part of its
 * unsynced data and keeps the rest. Healing the fault restarts the nodes and returns its evidence: counters of the
 * pages or sectors that were lost and kept, which prove that a write was torn.
 */
record TornWriteNemesis() implements Nemesis {
    /** On average, one injection in this many cuts the power of all nodes. */
    private static final int ALL_NODES_ONE_IN = 4;

    /** How long to wait for a sync. Under load each node syncs many times a second, except during an election. */
    private static final long SYNC_TIMEOUT_MS = 60_000;

    @Override
    public String name() {
        return "torn-write";
    }

    @Override
    public Set<Capability> requiredCapabilities() {
        return Set.of(Capability.LOOP, Capability.FUSE);
    }

    @Override
    public boolean needsSeparateRun() {
        return true;
    }

    @Override
    public void prepare(FaultContext context) {
        // Put every node's data on a simulated disk that can tear writes.
        context.disks().requestTearingForAll();
    }

    @Override
    public Injection inject(FaultContext context) throws IOException, InterruptedException {
        SequencedMap<Node, TearingDisk> victims = pickVictims(context);
        List<VolatileDisk> devices =
                victims.values().stream().map(TearingDisk::device).toList();
        victims.keySet().forEach(Node::expectExit);
        devices.forEach(VolatileDisk::failAtNextSync);
        ConditionPoller.await(SYNC_TIMEOUT_MS, 1, () -> devices.stream().anyMatch(VolatileDisk::isFailing));
        victims.keySet().forEach(Node::beginKill); // Kill the nodes first, so that they cannot react to the I/O errors.
        devices.forEach(VolatileDisk::cutPower);
        for (Node node : victims.keySet()) {
            node.kill();
        }
        return new Injection(
                String.join(",", victims.keySet().stream().map(Node::id).toList()), () -> {
                    long lost = 0;
                    long kept = 0;
                    for (TearingDisk disk : victims.values()) {
                        TornWriteCounts counts = disk.restorePower(context.random());
                        lost += counts.lost();
                        kept += counts.kept();
                    }
                    for (Node node : victims.keySet()) {
                        node.start();
                    }
                    return evidence(lost, kept);
                });
    }

    private static SequencedMap<Node, TearingDisk> pickVictims(FaultContext context) {
        List<Node> eligibleNodes = context.cluster().nodes().stream()
                .filter(node -> context.disks().tearingDisk(node) != null)
                .toList();
        if (eligibleNodes.isEmpty()) {
            throw new IllegalStateException("cannot inject torn writes: other faults already use every node's disk");
        }
        List<Node> victims = List.of(context.pickVictim(eligibleNodes));
        if (context.random().nextInt(ALL_NODES_ONE_IN) == 0) {
            victims = eligibleNodes;
        }
        SequencedMap<Node, TearingDisk> disks = new LinkedHashMap<>();
        for (Node node : victims) {
            disks.put(node, Objects.requireNonNull(context.disks().tearingDisk(node)));
        }
        return disks;
    }

    /** Returns positive evidence only if some pages or sectors were lost and others kept, as in a torn write. */
    private static SequencedMap<String, Long> evidence(long lost, long kept) {
        if (lost == 0 || kept == 0) {
            return Evidence.of("unsynced pieces lost beside others that are kept", 0);
        }
        SequencedMap<String, Long> evidence = Evidence.of("unsynced pieces lost", lost);
        evidence.put("kept", kept);
        return evidence;
    }
}
