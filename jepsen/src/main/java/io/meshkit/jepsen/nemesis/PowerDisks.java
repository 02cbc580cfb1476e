package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.disk.PowerDisk;
import io.meshkit.jepsen.disk.TearingDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Manages the simulated disks of a Jepsen-style test, at most one per node, for power-failure, torn-write and slow-disk
 * faults. Fault injectors request disks before the nodes start, and the test runner then mounts them as the nodes' data
 * directories. In a simulated power failure, a {@link PowerDisk} loses all unsynced data, and a {@link TearingDisk}
 * only part of it. Thread-safe.
 */
public final class PowerDisks {
    private final Set<String> requestedNodes = new HashSet<>();
    private final Map<String, PowerDisk> disks = new HashMap<>();
    private final Map<String, TearingDisk> tearingDisks = new HashMap<>();
    private boolean tearingRequested;

    /** Requests a disk for the node that loses its unsynced data when its power fails. */
    synchronized void request(Node node) {
        requestedNodes.add(node.id());
    }

    /** Requests tearing disks for all nodes, except those to which another fault has given a disk. */
    synchronized void requestTearingForAll() {
        tearingRequested = true;
    }

    /**
     * Mounts the requested disks, also for future nodes. Call it after all faults are prepared and before any start.
     */
    public void mount(Cluster cluster) {
        cluster.addNodeInitializer(node -> {
            try {
                mount(node);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private synchronized void mount(Node node) throws IOException {
        // A fault that gives a node a special disk also "pins" the node, so that membership changes keep it. A pinned
        // node without a request here thus already has another fault's disk, which must not be replaced.
        boolean mayUseTearingDisk = requestedNodes.contains(node.id()) || !node.isPinned();
        Path image = node.directory().resolve("power.img");
        if (tearingRequested && mayUseTearingDisk) {
            TearingDisk disk = TearingDisk.mount(image, node.data());
            tearingDisks.put(node.id(), disk);
            disks.put(node.id(), disk.fileSystem());
        } else if (requestedNodes.contains(node.id())) {
            disks.put(node.id(), PowerDisk.mount(image, node.data()));
        }
    }

    /**
     * Returns the node's disk.
     *
     * @throws IllegalStateException if no disk was requested for the node
     */
    synchronized PowerDisk powerDisk(Node node) {
        PowerDisk disk = disks.get(node.id());
        if (disk == null) {
            throw new IllegalStateException("the fault was injected before it was prepared");
        }
        return disk;
    }

    synchronized @Nullable TearingDisk tearingDisk(Node node) {
        return tearingDisks.get(node.id());
    }
}
