package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.cluster.Node;
import io.meshkit.jepsen.disk.FileTrees;
import io.meshkit.storage.DurableFiles;
import io.meshkit.v1.GetQuorumStatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A nemesis (fault injector) that simulates restoring a node from an old volume snapshot. It copies a running node's
 * data directory, and when the fault is healed it kills the node and restarts it on the copy. The node must recover by
 * itself. The evidence that the fault took effect is the number of log entries that the node lost, or 0 if it does not
 * serve and vote again.
 */
record RollbackNemesis() implements Nemesis {
    /** How long to wait for all nodes to be ready. The rollback is safe only if the other nodes hold all entries. */
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);

    @Override
    public String name() {
        return "snapshot-rollback";
    }

    @Override
    public boolean needsSeparateRun() {
        return true;
    }

    @Override
    public Injection inject(FaultContext context) throws IOException, InterruptedException {
        Node node = context.pickVictim();
        Path snapshotDirectory = node.directory().resolve("data-snapshot");
        DurableFiles.deleteTree(snapshotDirectory);
        // Pause the node, so that all files are copied as of one instant.
        node.pause();
        try {
            FileTrees.copy(node.data(), snapshotDirectory);
        } finally {
            node.resume();
        }
        long indexAtCopy = lastLogIndex(context, node);
        // The lambda runs when the fault is healed.
        return new Injection(node.id(), () -> {
            if (!context.cluster().isReady(context.cluster().awaitReady(READY_TIMEOUT))) {
                return Evidence.noEffect("not rolled back: not every member was up to date");
            }
            long indexAtRollback = lastLogIndex(context, node);
            node.kill();
            FileTrees.deleteContents(node.data());
            FileTrees.copy(snapshotDirectory, node.data());
            node.start();
            long lostEntries = indexAtCopy < 0 ? 0 : Math.max(0, indexAtRollback - indexAtCopy);
            return Evidence.of(
                    "entries lost by a node that serves and votes again",
                    WipeNemesis.awaitRecovery(context, node) ? lostEntries : 0);
        });
    }

    /** Returns the node's last log index, or -1 if it does not respond. */
    private static long lastLogIndex(FaultContext context, Node node) {
        GetQuorumStatusResponse status = context.cluster().queryStatuses().get(node.id());
        return status == null ? -1 : status.getLogEndIndex();
    }
}
