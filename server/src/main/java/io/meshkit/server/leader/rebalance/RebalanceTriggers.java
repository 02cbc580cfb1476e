package io.meshkit.server.leader.rebalance;

import io.meshkit.domain.Applied;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.Shard;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects the namespaces, peers and clusters whose changes may require shards to move, and wakes up the {@link Rebalancer}.
 * Irrelevant changes, such as those of a shard's values or a peer's health, are ignored. The apply thread adds changes,
 * and the rebalancer's thread consumes them.
 */
final class RebalanceTriggers {
    private Set<String> namespaces = new TreeSet<>();
    private Set<String> peers = new TreeSet<>();
    private boolean everythingChanged = true;
    private boolean clustersChanged;
    private boolean closed;

    /**
     * The changes since the last {@link #await}.
     *
     * @param everythingChanged whether anything may have changed
     */
    record ChangeSet(boolean everythingChanged, boolean clustersChanged, Set<String> namespaces, Set<String> peers) {}

    void onApplied(Applied applied) {
        if (applied.concernsRegions()) {
            markEverythingChanged();
        }
        for (AuditEntry entry : applied.entries()) {
            entry.getChangesList().forEach(this::recordChange);
        }
    }

    private void recordChange(RecordChange change) {
        String name = change.getName();
        // Shards and workers are named NAMESPACE/ID, plans NAMESPACE.ID, and policies after their namespace.
        switch (change.getKind()) {
            case "shard" -> {
                if (affectsPlacement(
                        change.getBefore().getShard(), change.getAfter().getShard())) {
                    recordChange(name.substring(0, name.indexOf('/')), false);
                }
            }
            case "worker" -> recordChange(name.substring(0, name.indexOf('/')), false);
            case "rebalance_policy" -> recordChange(name, false);
            case "rebalance_plan" -> recordChange(name.substring(0, name.lastIndexOf('.')), false);
            case "peer" -> {
                if (affectsPlacement(
                        change.getBefore().getPeer(), change.getAfter().getPeer())) {
                    recordChange(name, true);
                }
            }
            case "cluster" -> {
                if (affectsPlacement(
                        change.getBefore().getCluster(), change.getAfter().getCluster())) {
                    markClustersChanged();
                }
            }
            default -> {
                // Other kinds do not affect shard placement.
            }
        }
    }

    private static boolean affectsPlacement(Shard before, Shard after) {
        return before.getOwnerEpoch() != after.getOwnerEpoch()
                || before.getStatus() != after.getStatus()
                || before.getCapacityHint() != after.getCapacityHint()
                || !before.getHolder().equals(after.getHolder())
                || !before.getLastFailure().equals(after.getLastFailure())
                || !before.getLeaderId().equals(after.getLeaderId())
                || !before.getMeta().getLabelsMap().equals(after.getMeta().getLabelsMap());
    }

    private static boolean affectsPlacement(Peer before, Peer after) {
        return before.getStatus() != after.getStatus()
                || before.getAdminState() != after.getAdminState()
                || before.getHandsOver() != after.getHandsOver()
                || before.getQuarantined() != after.getQuarantined()
                || before.getLease().getId() != after.getLease().getId()
                || !before.getClusterId().equals(after.getClusterId())
                || !before.getZone().equals(after.getZone())
                || !before.getRegion().equals(after.getRegion())
                || !before.getRole().equals(after.getRole())
                || !before.getMeta().getLabelsMap().equals(after.getMeta().getLabelsMap());
    }

    private static boolean affectsPlacement(Cluster before, Cluster after) {
        return !before.toBuilder()
                .clearMeta()
                .build()
                .equals(after.toBuilder().clearMeta().build());
    }

    private synchronized void markClustersChanged() {
        clustersChanged = true;
        notifyAll();
    }

    /** Records a changed peer id if {@code isPeer} is true, and otherwise a changed namespace. */
    private synchronized void recordChange(String name, boolean isPeer) {
        if ((isPeer ? peers : namespaces).add(name)) {
            notifyAll();
        }
    }

    synchronized void markEverythingChanged() {
        everythingChanged = true;
        notifyAll();
    }

    synchronized void close() {
        closed = true;
        notifyAll();
    }

    /**
     * Waits for a change, up to the timeout.
     *
     * @return the changes since the last call, or null if closed
     */
    synchronized @Nullable ChangeSet await(long timeoutMs) throws InterruptedException {
        long endNanos = System.nanoTime() + timeoutMs * 1_000_000;
        while (!closed && !everythingChanged && !clustersChanged && namespaces.isEmpty() && peers.isEmpty()) {
            long remainingMs = (endNanos - System.nanoTime()) / 1_000_000;
            if (remainingMs <= 0) {
                break;
            }
            wait(remainingMs);
        }
        if (closed) {
            return null;
        }
        ChangeSet changeSet = new ChangeSet(everythingChanged, clustersChanged, namespaces, peers);
        clustersChanged = false;
        everythingChanged = false;
        namespaces = new TreeSet<>();
        peers = new TreeSet<>();
        return changeSet;
    }
}
