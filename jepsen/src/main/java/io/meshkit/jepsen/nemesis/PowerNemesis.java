package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.disk.PowerDisk;
import io.meshkit.jepsen.os.Capability;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Injects a power failure on one node: its disk loses all unsynced data, and its process is killed. The evidence that
 * the fault took effect is the loss of a file that was written just before without a sync.
 */
final class PowerNemesis implements Nemesis {
    private @Nullable Node victim;

    @Override
    public String name() {
        return "power";
    }

    /** Requires loop devices, on which the simulated disk is mounted. */
    @Override
    public Set<Capability> requiredCapabilities() {
        return Set.of(Capability.LOOP);
    }

    @Override
    public void prepare(FaultContext context) {
        List<Node> nodes = context.cluster().nodes();
        Node targetNode =
                nodes.getFirst(); // DiskFullNemesis, which may run in the same test, uses the last node's disk.
        context.disks().request(targetNode);
        // Prevent membership faults from removing the node.
        targetNode.pin();
        victim = targetNode;
    }

    @Override
    public Injection inject(FaultContext context) throws IOException, InterruptedException {
        Node node = victim;
        if (node == null) {
            throw new IllegalStateException("the fault was injected before it was prepared");
        }
        PowerDisk disk = context.disks().powerDisk(node);
        node.expectExit();
        disk.cutPower();
        node.kill();
        // The lambda runs later to heal the fault.
        return new Injection(node.id(), () -> {
            boolean unsyncedFileLost = disk.restorePower();
            node.start();
            return Evidence.of("unsynced files lost", unsyncedFileLost ? 1 : 0);
        });
    }
}
