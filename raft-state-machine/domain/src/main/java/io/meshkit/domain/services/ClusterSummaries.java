package io.meshkit.domain.services;

import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes the {@link ClusterOrder} of services. It reads a cluster when a service first needs it, and keeps less than
 * 1 KiB of it. Not thread-safe.
 */
public final class ClusterSummaries {
    private static final Summary MISSING = new Summary(Cluster.getDefaultInstance());

    private final TreeMap<String, Summary> summaries = new TreeMap<>();
    /** The ranks that all active clusters give to the passive ones; null until they are needed. */
    private @Nullable Map<Long, Integer> globalRanks;

    private static final class Summary {
        final ClusterState state;
        final int priority;
        final boolean isRestricted;
        final boolean hasBeenActive;
        /** The ids of the failover targets could take twenty times as much memory. */
        final long[] targetHashes;

        Summary(Cluster cluster) {
            state = cluster.getState();
            priority = cluster.getPriority();
            isRestricted = ClusterKind.isRestricted(cluster);
            hasBeenActive = cluster.getFailoverEpoch() > 0;
            targetHashes = cluster.getFailoverPolicy().getTargetsList().stream()
                    .mapToLong(ClusterSummaries::hash)
                    .toArray();
        }
    }

    /** Discards what is known about a cluster that has changed. */
    public void forget(String id) {
        summaries.remove(id);
        globalRanks = null;
    }

    /**
     * Returns the order for one service, in which only the targets of its own active clusters count. If all of its
     * peers there have been deregistered, restricted targets keep their positions, because only a caller with rights to
     * such a cluster can make it a target.
     */
    public ClusterOrder order(StoreView view, List<ServiceInstance> instances) {
        return orderOfClusters(
                view, instances.stream().map(ServiceInstance::clusterId).toList());
    }

    /** Like {@link #order}, for the clusters of any group of peers. An empty id stands for peers without a cluster. */
    public ClusterOrder orderOfClusters(StoreView view, List<String> clusterIds) {
        TreeMap<String, Summary> own = new TreeMap<>();
        clusterIds.forEach(clusterId -> own.computeIfAbsent(clusterId, id -> summary(view, id)));
        List<String> activeIds = inState(own, ClusterState.CLUSTER_STATE_ACTIVE);
        List<String> passiveIds = inState(own, ClusterState.CLUSTER_STATE_PASSIVE);
        Map<Long, Integer> localRanks = rankTargets(view, activeIds, passiveIds);
        TreeMap<String, ClusterOrder.Position> positions = new TreeMap<>();
        own.forEach((id, summary) -> {
            int rank = Integer.MAX_VALUE;
            // The rank only decides between passive clusters, so most services need no cluster but their own.
            if (summary.state == ClusterState.CLUSTER_STATE_PASSIVE && passiveIds.size() > 1) {
                boolean isGlobal = activeIds.isEmpty() && summary.isRestricted;
                rank = (isGlobal ? globalRanks(view) : localRanks).getOrDefault(hash(id), rank);
            }
            positions.put(id, new ClusterOrder.Position(summary.state, summary.priority, rank, summary.hasBeenActive));
        });
        return new ClusterOrder(positions);
    }

    private static List<String> inState(TreeMap<String, Summary> clusters, ClusterState state) {
        return clusters.entrySet().stream()
                .filter(cluster -> cluster.getValue().state == state)
                .map(Map.Entry::getKey)
                .toList();
    }

    private Map<Long, Integer> globalRanks(StoreView view) {
        if (globalRanks == null) {
            globalRanks = rankTargets(
                    view,
                    IndexScans.names(view, ClusterKind.byStatePrefix(ClusterState.CLUSTER_STATE_ACTIVE)),
                    IndexScans.names(view, ClusterKind.byStatePrefix(ClusterState.CLUSTER_STATE_PASSIVE)));
        }
        return globalRanks;
    }

    /** Maps the hash of each passive cluster to its best position among the targets of the active ones. */
    private Map<Long, Integer> rankTargets(StoreView view, List<String> activeIds, List<String> passiveIds) {
        TreeMap<Long, Integer> ranks = new TreeMap<>();
        passiveIds.forEach(id -> ranks.put(hash(id), Integer.MAX_VALUE));
        for (String id : activeIds) {
            long[] targets = summary(view, id).targetHashes;
            for (int i = 0; i < targets.length; i++) {
                if (ranks.containsKey(targets[i])) {
                    ranks.merge(targets[i], i, Math::min);
                }
            }
        }
        return ranks;
    }

    private Summary summary(StoreView view, String id) {
        Summary summary = id.isEmpty() ? MISSING : summaries.get(id);
        if (summary == null) {
            Cluster cluster = ClusterKind.CLUSTER.get(view, ClusterKind.CLUSTER.ref(id));
            if (cluster == null) {
                return MISSING;
            }
            summary = new Summary(cluster);
            summaries.put(id, summary);
        }
        return summary;
    }

    /** A cryptographic hash, so that a team cannot choose a name that stands for another team's. */
    static long hash(String name) {
        return ByteBuffer.wrap(Bytes.sha256().digest(name.getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }
}
