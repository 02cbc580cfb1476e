package io.meshkit.domain.replication;

import static io.meshkit.domain.access.BindingKind.BINDING;
import static io.meshkit.domain.clusters.ClusterKind.CLUSTER;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ChangeKind;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.FailoverEpoch;
import io.meshkit.v1.Region;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationScope;

/**
 * Writes the records that configure cross-region replication, for its command handlers. There is one replication
 * record, which lists the regions and failover epochs. Each region also has a cluster record, which is ACTIVE for the
 * primary, and a role binding that lets its nodes read the other regions.
 */
final class RegionRecords {
    private RegionRecords() {}

    /** Stages the replication record and updates this region's role from it. Must be the command's last change. */
    static void put(CommandContext context, Replication.Builder next) {
        Replication record = next.build();
        put(context, ReplicationKind.REPLICATION, record);
        context.region().updateFromTopology(new Topology(record));
    }

    /** Stages a replication record received from another region, unchanged, and updates this region's role from it. */
    static void copy(CommandContext context, Replication record) {
        RecordRef<Replication> ref = ReplicationKind.REPLICATION.ref();
        context.putReplicated(ref, ref.kind().get(context.view(), ref), record);
        context.region().updateFromTopology(new Topology(record));
    }

    /** Grants the region's nodes read access. */
    static void grantReadAccess(CommandContext context, Region region) {
        put(
                context,
                BINDING,
                Binding.newBuilder()
                        .setId(ReplicatedScope.REGION_BINDING + region.getName())
                        .setPrincipal(region.getPrincipal())
                        .setRole("mesh.read")
                        .build());
    }

    static void revokeReadAccess(CommandContext context, Region region) {
        RecordRef<Binding> ref = BINDING.ref(ReplicatedScope.REGION_BINDING + region.getName());
        Binding binding = BINDING.get(context.view(), ref);
        if (binding != null) {
            context.remove(ref, binding);
        }
    }

    /** Creates the region's cluster record if it has none. */
    static void ensureCluster(CommandContext context, Region region) {
        put(context, CLUSTER, clusterOf(context, region).build());
    }

    /** Starts a new failover epoch with the region as primary, and makes its cluster the active one. */
    static void beginEpoch(CommandContext context, Replication.Builder record, Region primary, ChangeKind kind) {
        // A forced failover skips one round of epoch numbers (ID_STRIDE), in case the old primary began an epoch that
        // this region has not received.
        long epochFloor = context.failoverEpoch() + (kind == ChangeKind.CHANGE_KIND_EMERGENCY ? Topology.ID_STRIDE : 0);
        // Epochs are interleaved by region number, so two regions never choose the same one.
        long epoch = Topology.nextIdForRegion(epochFloor, primary.getNumber());
        context.failoverEpoch(epoch);
        Cluster formerPrimaryCluster = CLUSTER.get(context.view(), CLUSTER.ref(new Topology(record.build()).primary()));
        if (formerPrimaryCluster != null && formerPrimaryCluster.getState() == ClusterState.CLUSTER_STATE_ACTIVE) {
            put(
                    context,
                    CLUSTER,
                    formerPrimaryCluster.toBuilder()
                            .setState(ClusterState.CLUSTER_STATE_PASSIVE)
                            .setChangeKind(kind)
                            .build());
        }
        put(
                context,
                CLUSTER,
                clusterOf(context, primary)
                        .setState(ClusterState.CLUSTER_STATE_ACTIVE)
                        .setChangeKind(kind)
                        .setFailoverEpoch(epoch)
                        .build());
        // Keep only the latest epochs. Each records the replication sequence number from which it continues.
        if (record.getEpochsCount() >= DomainLimits.EPOCHS_KEPT) {
            record.removeEpochs(0);
        }
        put(
                context,
                record.addEpochs(FailoverEpoch.newBuilder()
                        .setEpoch(epoch)
                        .setRegion(primary.getName())
                        .setAfterSequence(context.region().row().getPosition().getSequence())));
    }

    private static Cluster.Builder clusterOf(CommandContext context, Region region) {
        Cluster existingCluster = CLUSTER.get(context.view(), CLUSTER.ref(region.getName()));
        return existingCluster != null
                ? existingCluster.toBuilder()
                : Cluster.newBuilder()
                        .setId(region.getName())
                        .setRegion(region.getName())
                        .setState(ClusterState.CLUSTER_STATE_PASSIVE)
                        .addOwners(context.principal());
    }

    /**
     * Renames the role bindings that were created from this quorum's access file (its bootstrap configuration), adding
     * a prefix that excludes them from replication.
     *
     * @return true if replication cannot lock out the local administrators: bindings are not replicated, access control
     *     is not set up, or an administrator's binding is local
     */
    static boolean makeAccessFileBindingsLocal(CommandContext context, ReplicationScope scope) {
        if (!BINDING.isReplicatedByDefault(scope) || context.accessRevision() == 0) {
            return true;
        }
        boolean hasLocalAdmin = false;
        for (Binding binding : BINDING.all(context.view())) {
            boolean isLocalBinding = binding.getId().startsWith(ReplicatedScope.LOCAL_BINDING);
            // Bindings from the access file were written by one of the registry's reserved principals.
            if (!isLocalBinding && Caller.isReserved(binding.getMeta().getUpdatedBy())) {
                context.remove(BINDING.refOf(binding), binding);
                put(
                        context,
                        BINDING,
                        binding.toBuilder()
                                .setId(ReplicatedScope.LOCAL_BINDING + binding.getId())
                                .build());
                isLocalBinding = true;
            }
            hasLocalAdmin |= isLocalBinding && binding.getRole().equals("mesh.admin");
        }
        return hasLocalAdmin;
    }

    private static <T extends Message> void put(CommandContext context, RecordKind<T> kind, T record) {
        RecordRef<T> ref = kind.refOf(record);
        T current = kind.get(context.view(), ref);
        if (current == null) {
            context.create(ref, record);
        } else if (!kind.sameContent(current, record)) {
            context.change(ref, current, record);
        }
    }
}
