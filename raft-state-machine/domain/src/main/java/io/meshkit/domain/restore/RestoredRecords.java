package io.meshkit.domain.restore;

import com.google.protobuf.Message;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.config.RestoredDocuments;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.kernel.Restoration;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.quotas.NamespaceCounts;
import io.meshkit.domain.quotas.NamespaceQuotaKind;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.services.ServiceKind;
import io.meshkit.domain.shards.DeletedShards;
import io.meshkit.domain.shards.ShardHolders;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyReader;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Shard;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Decides, for each kind of record, what restoring a backup does: whether the existing records are removed, and whether
 * the backup's are restored.
 *
 * <p>Tokens, certificates, revocations and members keep their current state, so a restore cannot revive a credential.
 * Roles and role bindings from the backup are only added. Leaderships, workers and rebalance plans are removed but not
 * restored, because running processes recreate them.
 */
final class RestoredRecords {
    /**
     * The kinds to clear, ordered by their key tag, except that services come directly after quotas. Members of older
     * versions clear them in that order, and all members must produce the same write batch.
     */
    private static final List<AbstractRecordKind<?>> CLEARED_KINDS = RecordKinds.ALL.stream()
            .filter(kind -> kind.onRestore().clears())
            .sorted(Comparator.comparingInt(
                    kind -> kind == ServiceKind.SERVICE ? NamespaceQuotaKind.NAMESPACE_QUOTA.tag() : kind.tag()))
            .toList();

    private RestoredRecords() {}

    /** Returns the number of records that a restore would remove. */
    static long countRemovable(CommandContext context) {
        return CLEARED_KINDS.stream().mapToLong(context::count).sum();
    }

    /**
     * Removes the existing records. In a multi-region setup, the cluster records that represent the regions are kept,
     * because they show which region is currently the primary.
     */
    static void removeAll(CommandContext context) {
        Restoration restoration = context.restoration();
        List<Cluster> regionClusters = Topology.of(context.view()).record().getRegionsList().stream()
                .map(region -> ClusterKind.CLUSTER.get(context.view(), ClusterKind.CLUSTER.ref(region.getName())))
                .filter(Objects::nonNull)
                .toList();
        CLEARED_KINDS.forEach(kind -> restoration.clear(kind, kind.onRestore().indexes()));
        DeletedShards.onRemoved(context);
        restoration.clearLeases();
        restoration.clearQuotas(NamespaceCounts.prefix());
        regionClusters.forEach(cluster -> restoration.put(ClusterKind.CLUSTER.refOf(cluster), cluster));
    }

    /**
     * Returns true if a role or binding may ever have been deleted, so that restoring it could give back access that an
     * administrator took away. It is false only if the audit history is complete and shows no such deletion.
     */
    static boolean mayHaveRevoked(CommandContext context) {
        StoreView view = context.view();
        return StateRows.oldestRetainedRevision(StateRows.read(view)) > 1
                || RecordKinds.ALL.stream()
                        .anyMatch(kind -> kind.onRestore().equals(OnRestore.ADD) && hasRemoved(view, kind));
    }

    private static <T extends Message> boolean hasRemoved(StoreView view, RecordKind<T> kind) {
        byte[] prefix = RowKeys.auditByKindPrefix(kind.name());
        try (Cursor rows = view.scan(Tables.INDEX, prefix, Keys.prefixEnd(prefix))) {
            while (rows.next()) {
                KeyReader key = new KeyReader(rows.key());
                // An audit index key has a tag, the kind and the record's name. Skip to the name.
                key.tag();
                key.text();
                if (!kind.exists(view, kind.ref(key.text()))) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Restores one record of the backup.
     *
     * @return false if it was skipped
     */
    static boolean put(CommandContext context, RegistryRecord record, boolean skipsAccess) {
        // The bindings that let regions read from each other are not restored.
        boolean isRegionBinding = context.featureLevel() >= FeatureLevel.RECOVERY
                && record.getBinding().getId().startsWith(ReplicatedScope.REGION_BINDING);
        if (isRegionBinding || (skipsAccess && (record.hasRole() || record.hasBinding()))) {
            return false;
        }
        Message message = record.hasConfig()
                        && context.featureLevel() >= FeatureLevel.UNIQUE_VERSIONS
                        && ConfigKind.find(context.view(), record.getConfig().getName()) == null
                ? RestoredDocuments.toRecord(context, record.getConfig())
                : RecordKinds.unwrap(record);
        return RecordKinds.ALL.stream()
                .filter(kind -> kind.onRestore().loads() && kind.parser() == message.getParserForType())
                .anyMatch(kind -> put(context, kind, message));
    }

    @SuppressWarnings("unchecked") // The kind was found by the type of the message.
    private static <T extends Message> boolean put(CommandContext context, RecordKind<T> kind, Message message) {
        T record = (T) message;
        RecordRef<T> ref = kind.refOf(record);
        if (kind.exists(context.view(), ref)) {
            return false;
        }
        context.restoration().put(ref, adaptForRestore(context, kind, record));
        return true;
    }

    /** Adapts a backed-up record to the present, and gives it a new etag if that changes it. */
    @SuppressWarnings("unchecked") // The result has the type of the record.
    static <T extends Message> T adaptForRestore(CommandContext context, RecordKind<T> kind, T record) {
        T adaptedRecord = (T) withoutTransientState(context, record);
        if (adaptedRecord.equals(record)) {
            return record;
        }
        RecordMeta meta = kind.meta(record).toBuilder()
                .setModRevision(
                        Math.max(context.nextRevision(), kind.meta(record).getModRevision() + 1))
                .build();
        return kind.withDerivedFields(kind.withMeta(adaptedRecord, meta));
    }

    /**
     * Removes state that was valid only at the time of the backup: a peer's suspect status (its keep-alives were late)
     * and a shard's holder (the worker that was processing it) and last failure.
     */
    private static Message withoutTransientState(CommandContext context, Message record) {
        return switch (record) {
            // A restore restarts every lease with its full TTL, so no peer is late.
            case Peer peer
            when peer.getStatus() == PeerStatus.PEER_STATUS_SUSPECT ->
                PeerKind.withLeaseStatus(context, peer, PeerStatus.PEER_STATUS_ALIVE)
                        .build();
            case Shard shard -> {
                // The owner epoch is a fencing token, so it must exceed every epoch that the shard has had. The
                // restore has already raised the epoch base above all of those.
                long lastEpoch = context.featureLevel() >= FeatureLevel.EPOCHS_FROM_FLOOR
                        ? context.epochBase()
                        : ShardKind.lastOwnerEpoch(context, shard.getNamespace(), shard.getShardId());
                Shard releasedShard = ShardHolders.withoutHolder(shard);
                yield releasedShard.toBuilder()
                        .clearLastFailure()
                        .setOwnerEpoch(Math.max(releasedShard.getOwnerEpoch(), lastEpoch + 1))
                        .build();
            }
            default -> record;
        };
    }
}
