package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.disk.SmallDisk;
import io.meshkit.jepsen.os.Capability;
import io.meshkit.process.ConditionPoller;
import io.meshkit.v1.GetQuorumStatusResponse;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A fault for the Jepsen-style tests: nearly fills the disk of one node, after trying to make it the leader. The node
 * must keep running, reject mutations that add data, and accept them again once there is space. The evidence that the
 * fault took effect is that the node's status reports a low disk, and later stops reporting it.
 */
final class DiskLowNemesis implements Nemesis {
    private static final long MEGABYTE = 1 << 20;
    private static final long LOW_DISK_THRESHOLD_BYTES = 64 * MEGABYTE;
    /** The space that is left free: below the threshold, but enough for the node to keep replicating. */
    private static final long FREE_BYTES_LEFT = 40 * MEGABYTE;

    private static final long STATUS_TIMEOUT_MS = 20_000;
    private static final long POLL_INTERVAL_MS = 100;

    private @Nullable SmallDiskNode victim;

    @Override
    public String name() {
        return "disk-low";
    }

    @Override
    public Set<Capability> requiredCapabilities() {
        return Set.of(Capability.TMPFS);
    }

    @Override
    public void prepare(FaultContext context) throws IOException {
        // Use the second node, because PowerNemesis and DiskFullNemesis use the disks of the first and the last.
        Node targetNode = context.cluster().nodes().get(1);
        // Mounts the node's data directory on a small disk, and overrides these server settings.
        victim = SmallDiskNode.prepare(
                targetNode,
                List.of(
                        "raft.free-space-bytes-min=0",
                        "raft.log-segment-bytes-max=1048576",
                        "storage.free-bytes-min=" + LOW_DISK_THRESHOLD_BYTES,
                        "storage.free-check-interval-ms=100"));
    }

    @Override
    public Injection inject(FaultContext context) throws IOException {
        SmallDiskNode target = victim;
        if (target == null) {
            throw new IllegalStateException("the fault was injected before it was prepared");
        }
        Node node = target.node();
        SmallDisk disk = target.disk();
        boolean isLeader = LeaderMove.transferTo(context.cluster(), node);
        disk.fillTo(FREE_BYTES_LEFT);
        // The lambda runs later, to heal the fault and collect the evidence.
        return new Injection(node.id() + (isLeader ? ", the leader" : ""), () -> {
            boolean lowDiskReported = awaitDiskLowStatus(context.cluster(), node, true);
            disk.freeSpace();
            boolean lowDiskCleared = awaitDiskLowStatus(context.cluster(), node, false);
            return Evidence.of("low disk reported and then cleared", lowDiskReported && lowDiskCleared ? 1L : 0L);
        });
    }

    private static boolean awaitDiskLowStatus(Cluster cluster, Node node, boolean low) throws InterruptedException {
        return ConditionPoller.await(STATUS_TIMEOUT_MS, POLL_INTERVAL_MS, () -> {
            GetQuorumStatusResponse status = cluster.queryStatuses().get(node.id());
            return status != null && status.getDiskLow() == low;
        });
    }
}
