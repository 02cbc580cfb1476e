package io.meshkit.jepsen.sim;

import io.meshkit.domain.failover.FailoverMonitor;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Checks each automatic failover among the clusters of {@link FailoverScenarios} against its own model, which it builds
 * from the audit entries. A violation throws {@link BrokenInvariant}. Not thread-safe.
 */
final class FailoverInvariants {
    private final TreeMap<Long, Long> electedAtMsByTerm = new TreeMap<>();
    private final TreeSet<String> healthyClusters = new TreeSet<>();
    /** The clusters that have failed over, until an operator marks them as ready. */
    private final TreeSet<String> failedClusters = new TreeSet<>();

    private long lastFailoverLogTimeMs;
    private int failoverCount;

    int failoverCount() {
        return failoverCount;
    }

    void onElected(SimNode node) {
        electedAtMsByTerm.put(node.term(), nowMs(node));
    }

    /** Called once for each revision, with the first node that applies it. */
    void onRevision(SimNode node, long term, AuditEntry audit) {
        if (audit.getActor().equals(FailoverMonitor.PRINCIPAL)) {
            require(
                    nowMs(node) - electedAtMsByTerm.getOrDefault(term, 0L) >= FailoverMonitor.STABLE_MS_MIN,
                    "just after an election");
            checkFailover(audit);
            return;
        }
        for (RecordChange change : audit.getChangesList()) {
            RegistryRecord record = change.getAfter();
            if (record.getCluster().getReady()) {
                failedClusters.remove(record.getCluster().getId());
            } else if (record.getPeer().getStatus() == PeerStatus.PEER_STATUS_ALIVE) {
                healthyClusters.add(record.getPeer().getClusterId());
            } else if (record.hasPeer()) {
                healthyClusters.remove(record.getPeer().getClusterId());
            }
        }
    }

    private void checkFailover(AuditEntry audit) {
        require(audit.getChangesCount() == 2, "in several revisions");
        Cluster target = audit.getChanges(0).getAfter().getCluster();
        Cluster source = audit.getChanges(1).getAfter().getCluster();
        require(
                target.getState() == ClusterState.CLUSTER_STATE_ACTIVE
                        && source.getState() == ClusterState.CLUSTER_STATE_PASSIVE,
                "to the wrong states");
        require(target.getFailoverEpoch() > source.getFailoverEpoch(), "without a new epoch");
        require(!healthyClusters.contains(source.getId()), "although it had a healthy peer");
        require(healthyClusters.contains(target.getId()), "to a target without a healthy peer");
        require(!failedClusters.contains(target.getId()), "back to a cluster that had failed");
        long logTimeMs = Times.unixMs(audit.getTime());
        require(
                failoverCount == 0 || logTimeMs - lastFailoverLogTimeMs >= FailoverScenarios.COOLDOWN_MS,
                "within its cooldown");
        failedClusters.add(source.getId());
        lastFailoverLogTimeMs = logTimeMs;
        failoverCount++;
    }

    private static long nowMs(SimNode node) {
        return TimeUnit.NANOSECONDS.toMillis(node.world.clock().nanos());
    }

    private static void require(boolean condition, String violation) {
        if (!condition) {
            throw new BrokenInvariant("a cluster failed over " + violation);
        }
    }
}
