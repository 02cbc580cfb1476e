package io.meshkit.domain.rebalance.policy;

import io.meshkit.domain.departures.WorkerDepartures;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.ClusterChoice;
import io.meshkit.v1.OwnerSource;
import io.meshkit.v1.RebalanceMode;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import org.jspecify.annotations.Nullable;

/**
 * Defines how rebalance policies are stored, keyed by namespace. A policy determines which nodes may own the
 * namespace's shards, and when and how fast shards are moved to even out the load.
 */
public final class RebalancePolicyKind extends AbstractRecordKind<RebalancePolicy> {
    public static final RebalancePolicyKind REBALANCE_POLICY = new RebalancePolicyKind();

    private RebalancePolicyKind() {
        super(
                RegistryRecord.RecordCase.REBALANCE_POLICY,
                RebalancePolicy.getDefaultInstance(),
                RebalancePolicy::getNamespace,
                RebalancePolicy::getMeta,
                (policy, meta) -> policy.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setRebalancePolicy,
                OnRestore.replace());
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(RebalancePolicyHandlers.all());
        handlers.addQueries(RebalancePolicyQueries.all());
    }

    /** Returns the policy that the first worker of a namespace creates, without its choice of clusters. */
    public static RebalancePolicy forWorkers(String namespace) {
        return RebalancePolicy.newBuilder()
                .setNamespace(namespace)
                .setMode(RebalanceMode.REBALANCE_MODE_AUTOMATIC)
                .setOwners(OwnerSource.OWNER_SOURCE_WORKERS)
                .build();
    }

    /** Returns true if removing the policy loses nothing, because the next worker would create it again. */
    public static boolean isAsFirstWorkerCreatedIt(RebalancePolicy policy) {
        RecordMeta meta = policy.getMeta();
        return meta.getCreateRevision() == meta.getModRevision()
                && meta.getLabelsCount() + meta.getAnnotationsCount() == 0
                && policy.getClusters() != ClusterChoice.CLUSTER_CHOICE_ALL
                && policy.toBuilder().clearMeta().clearClusters().build().equals(forWorkers(policy.getNamespace()));
    }

    /** Fills in the choice of clusters. A stored policy keeps its own, so that only its owner's choice moves shards. */
    public static RebalancePolicy withDefaults(
            CommandContext context, RebalancePolicy policy, @Nullable RebalancePolicy current) {
        if (policy.getClusters() != ClusterChoice.CLUSTER_CHOICE_UNSPECIFIED
                || context.featureLevel() < FeatureLevel.SHARD_REPORTS) {
            return policy;
        }
        return policy.toBuilder()
                .setClusters(current == null ? ClusterChoice.CLUSTER_CHOICE_BEST : current.getClusters())
                .build();
    }

    @Override
    public void onChange(
            CommandContext context,
            RecordRef<RebalancePolicy> ref,
            @Nullable RebalancePolicy before,
            @Nullable RebalancePolicy after) {
        if (after == null && context.featureLevel() >= FeatureLevel.SHARD_REPORTS) {
            WorkerDepartures.clear(context, ref.name());
        }
    }

    @Override
    public boolean isReplicated(ReplicationScope scope, String name) {
        // A policy is replicated to other regions if its namespace's shards are.
        return ReplicatedScope.coversShards(scope, namespace(name));
    }

    @Override
    public boolean hasNamespace() {
        return true;
    }

    @Override
    public String namespace(String name) {
        return name;
    }

    @Override
    public long countMax(DomainLimits limits) {
        return DomainLimits.REBALANCE_POLICIES_MAX;
    }
}
