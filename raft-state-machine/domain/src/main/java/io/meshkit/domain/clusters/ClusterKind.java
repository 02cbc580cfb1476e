package io.meshkit.domain.clusters;

import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.KeyWriter;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.FailoverMode;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Defines how clusters (groups of service instances in one region) are stored: keyed by id, and indexed by state and by
 * the clusters that they depend on. A restore replaces all clusters with those of the backup.
 */
public final class ClusterKind extends AbstractRecordKind<Cluster> {
    public static final ClusterKind CLUSTER = new ClusterKind();

    private ClusterKind() {
        super(
                RegistryRecord.RecordCase.CLUSTER,
                Cluster.getDefaultInstance(),
                Cluster::getId,
                Cluster::getMeta,
                (cluster, meta) -> cluster.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setCluster,
                OnRestore.replace(
                        RowKeys.CLUSTERS_BY_DEPENDENCY, RowKeys.CLUSTERS_BY_STATE, RowKeys.CLUSTERS_MONITORED));
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(ClusterHandlers.all());
        handlers.addQueries(ClusterQueries.all());
    }

    /** Clusters are always copied to other regions. */
    @Override
    public boolean isReplicated(ReplicationScope scope, String name) {
        return true;
    }

    /** Returns the key prefix of the index rows of the clusters that depend on this one; the dependent's id follows. */
    public static byte[] byDependencyPrefix(String id) {
        return new KeyWriter().tag(RowKeys.CLUSTERS_BY_DEPENDENCY).text(id).toBytes();
    }

    /** Returns the key prefix of the index rows of the clusters in a state; the cluster's id follows. */
    public static byte[] byStatePrefix(ClusterState state) {
        return new KeyWriter()
                .tag(RowKeys.CLUSTERS_BY_STATE)
                .tag(state.getNumber())
                .toBytes();
    }

    /** Returns true if the cluster's policy enables automatic failover. The mode alone does not. */
    public static boolean failsOverAutomatically(Cluster cluster) {
        return cluster.getFailoverPolicy().getMode() == FailoverMode.FAILOVER_MODE_AUTOMATIC
                && cluster.getFailoverPolicy().hasUnhealthyFor();
    }

    /** Returns true if the leader monitors the cluster's peers in order to fail it over. */
    public static boolean isMonitored(Cluster cluster) {
        return cluster.getState() == ClusterState.CLUSTER_STATE_ACTIVE && failsOverAutomatically(cluster);
    }

    /** Returns the key prefix of the index rows of the monitored clusters; the cluster's id follows. */
    public static byte[] monitoredPrefix() {
        return new KeyWriter().tag(RowKeys.CLUSTERS_MONITORED).toBytes();
    }

    /** Returns true if other records may refer to the cluster only with a permission on it. */
    public static boolean isRestricted(Cluster cluster) {
        return cluster.getMeta().getLabelsOrDefault("meshkit.io/restricted", "").equals("true");
    }

    @Override
    public List<byte[]> indexKeys(Cluster cluster) {
        List<byte[]> keys = new ArrayList<>();
        keys.add(new KeyWriter()
                .tag(RowKeys.CLUSTERS_BY_STATE)
                .tag(cluster.getState().getNumber())
                .text(cluster.getId())
                .toBytes());
        if (isMonitored(cluster)) {
            keys.add(new KeyWriter()
                    .tag(RowKeys.CLUSTERS_MONITORED)
                    .text(cluster.getId())
                    .toBytes());
        }
        for (String dependency : new TreeSet<>(cluster.getDependenciesList())) {
            keys.add(new KeyWriter()
                    .tag(RowKeys.CLUSTERS_BY_DEPENDENCY)
                    .text(dependency)
                    .text(cluster.getId())
                    .toBytes());
        }
        return keys;
    }

    /** Returns true, as for every kind whose records are clusters or belong to one. */
    @Override
    public boolean hasCluster() {
        return true;
    }

    @Override
    public String cluster(Cluster cluster) {
        return cluster.getId();
    }

    @Override
    public long countMax(DomainLimits limits) {
        return limits.clustersMax();
    }

    /** Returns true if a cluster in this state gets neither calls nor shards. */
    public static boolean isOutOfService(ClusterState state) {
        return state == ClusterState.CLUSTER_STATE_DRAINING || state == ClusterState.CLUSTER_STATE_MAINTENANCE;
    }

    @Override
    public List<String> outputOnlyFields() {
        return List.of("change_kind", "failover_epoch", "failed_over_at");
    }
}
