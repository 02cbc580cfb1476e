package io.meshkit.domain.shards;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.placement.PlacementStrategies;
import io.meshkit.domain.quotas.NamespaceCounts;
import io.meshkit.domain.quotas.NamespaceQuotaKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.NamespacedKind;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.NamespaceQuota;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardHistory;
import io.meshkit.v1.ShardStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Defines how shards (units of an application's work or data) are stored: keyed by namespace and id, and indexed by
 * owner, leader, holder and label. The owner is the peer to which a shard is assigned, the holder is the peer whose
 * worker process is working on it, and the leader is an optional peer that the application names to lead it.
 *
 * <p>Every change also updates the shard's checksum and the namespace's shard count, and appends a row to the shard's
 * history. The owner epoch is a fencing token that grows with each change of owner.
 */
public final class ShardKind extends NamespacedKind<Shard> {
    public static final ShardKind SHARD = new ShardKind();

    private ShardKind() {
        super(
                RegistryRecord.RecordCase.SHARD,
                Shard.getDefaultInstance(),
                Shard::getNamespace,
                Shard::getShardId,
                Shard::getMeta,
                (shard, meta) -> shard.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setShard,
                OnRestore.replace(
                        RowKeys.SHARDS_BY_OWNER,
                        RowKeys.SHARDS_BY_LEADER,
                        RowKeys.SHARDS_BY_HOLDER,
                        RowKeys.SHARDS_BY_LABEL));
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(ShardHandlers.all());
        handlers.addMutations(HoldHandlers.all());
        handlers.addQueries(ShardQueries.all());
        handlers.addQueries(ShardDiffs.all());
        handlers.addQueries(SimulationQueries.all());
    }

    /** Sets the fields that an upsert may leave out. A shard that exists keeps its status. */
    public static void fillDefaults(Shard.Builder shard, @Nullable Shard current) {
        if (shard.getStrategyId().isEmpty()) {
            shard.setStrategyId(PlacementStrategies.DEFAULT);
        }
        if (shard.getStatus() == ShardStatus.SHARD_STATUS_UNSPECIFIED) {
            shard.setStatus(current == null ? ShardStatus.SHARD_STATUS_ACTIVE : current.getStatus());
        }
    }

    /** Returns the key prefix of the rows of a namespace's shards. */
    public static byte[] namespacePrefix(String namespace) {
        return new KeyWriter().tag(RowKeys.SHARD).text(namespace).toBytes();
    }

    /** Returns the key prefix of the index rows of the shards that a peer owns; namespace and shard id follow. */
    public static byte[] byOwnerPrefix(String owner) {
        return RowKeys.referencesPrefix(RowKeys.SHARDS_BY_OWNER, owner);
    }

    /** As {@link #byOwnerPrefix(String)}, within a namespace. */
    public static byte[] byOwnerPrefix(String owner, String namespace) {
        return new KeyWriter()
                .tag(RowKeys.SHARDS_BY_OWNER)
                .text(owner)
                .text(namespace)
                .toBytes();
    }

    /** Returns the key prefix of the index rows of the shards that a peer leads; namespace and shard id follow. */
    public static byte[] byLeaderPrefix(String leader) {
        return RowKeys.referencesPrefix(RowKeys.SHARDS_BY_LEADER, leader);
    }

    /** Returns the key prefix of the index rows of the shards that a peer holds; namespace and shard id follow. */
    public static byte[] byHolderPrefix(String nodeId) {
        return RowKeys.referencesPrefix(RowKeys.SHARDS_BY_HOLDER, nodeId);
    }

    /** Returns the key prefix of a shard's history rows, oldest first; the revision follows. */
    public static byte[] historyPrefix(String namespace, String shardId) {
        return new KeyWriter().text(namespace).text(shardId).toBytes();
    }

    /**
     * Returns the last owner epoch in the shard's history, which outlives the shard, but at least the epoch base (see
     * {@link #nextOwnerEpoch}). Epochs thus continue to grow when a deleted shard is created again, and an owner of the
     * old shard cannot pass for an owner of the new one.
     */
    public static long lastOwnerEpoch(CommandContext context, String namespace, String shardId) {
        return Math.max(context.epochBase(), lastEpochInHistory(context, namespace, shardId));
    }

    /** Returns the next owner's epoch. {@code epochBase} exceeds all epochs from before a restore or failover. */
    public static long nextOwnerEpoch(long epoch, long epochBase) {
        return Math.max(epoch, epochBase) + 1;
    }

    private static long lastEpochInHistory(CommandContext context, String namespace, String shardId) {
        StoreView view = context.view();
        byte[] prefix = historyPrefix(namespace, shardId);
        if (DeletedShards.mayExist(context)) {
            try (Cursor cursor = view.scanDescending(Tables.HISTORY, prefix, Keys.prefixEnd(prefix))) {
                if (cursor.next()) {
                    return Bytes.parse(ShardHistory.parser(), cursor.value()).getOwnerEpoch();
                }
            }
        }
        return context.featureLevel() >= FeatureLevel.UNUSED_RECORDS ? ForgottenShards.highestEpoch(view) : 0;
    }

    @Override
    public List<byte[]> indexKeys(Shard shard) {
        List<byte[]> keys = new ArrayList<>(3);
        addIndexKey(keys, RowKeys.SHARDS_BY_OWNER, shard.getOwnerNodeId(), shard);
        addIndexKey(keys, RowKeys.SHARDS_BY_LEADER, shard.getLeaderId(), shard);
        addIndexKey(keys, RowKeys.SHARDS_BY_HOLDER, shard.getHolder().getNodeId(), shard);
        return keys;
    }

    @Override
    public List<byte[]> indexKeys(Shard shard, int featureLevel) {
        if (featureLevel < FeatureLevel.SHARD_LABELS || shard.getMeta().getLabelsCount() == 0) {
            return indexKeys(shard);
        }
        List<byte[]> keys = ShardLabelIndex.keys(shard);
        keys.addAll(indexKeys(shard));
        return keys;
    }

    private static void addIndexKey(List<byte[]> keys, int tag, String peer, Shard shard) {
        if (!peer.isEmpty()) {
            keys.add(new KeyWriter()
                    .tag(tag)
                    .text(peer)
                    .text(shard.getNamespace())
                    .text(shard.getShardId())
                    .toBytes());
        }
    }

    /** Returns the shard with its checksum recomputed. */
    @Override
    public Shard withDerivedFields(Shard shard) {
        return shard.toBuilder().setChecksum(ShardChecksum.of(shard)).build();
    }

    @Override
    public void onChange(CommandContext context, RecordRef<Shard> ref, @Nullable Shard before, @Nullable Shard after) {
        if ((before == null) != (after == null)) {
            NamespaceCounts.adjust(context, namespace(ref.name()), before == null ? 1 : -1);
        }
        String previousOwner = before == null ? "" : before.getOwnerNodeId();
        ShardHistory.Builder row = ShardHistory.newBuilder()
                .setRevision(context.nextRevision())
                .setActor(context.principal())
                .setReason(context.options().getReason())
                .setChangeTicket(context.options().getChangeTicket())
                .setChangedAt(context.time())
                .setPreviousOwnerNodeId(previousOwner);
        if (after != null) {
            row.setVersion(after.getMeta().getVersion())
                    .setOwnerNodeId(after.getOwnerNodeId())
                    .setStatus(after.getStatus())
                    .setOwnerEpoch(after.getOwnerEpoch())
                    .setHolderNodeId(after.getHolder().getNodeId());
        } else if (before != null) {
            row.setVersion(before.getMeta().getVersion() + 1)
                    .setStatus(before.getStatus())
                    .setOwnerEpoch(before.getOwnerEpoch() + (previousOwner.isEmpty() ? 0 : 1))
                    .setDeleted(true);
            DeletedShards.onRemoved(context);
        }
        Shard shard = Objects.requireNonNull(after == null ? before : after);
        byte[] key = new KeyWriter()
                .text(shard.getNamespace())
                .text(shard.getShardId())
                .number(context.nextRevision())
                .toBytes();
        context.putRow(Tables.HISTORY, key, row.build());
    }

    @Override
    public @Nullable ErrorDetail checkQuota(CommandContext context, RecordRef<Shard> ref) {
        // No quota has ever been created.
        if (context.quotaRevision() == 0) {
            return null;
        }
        String namespace = namespace(ref.name());
        NamespaceQuota quota = NamespaceQuotaKind.NAMESPACE_QUOTA.effectiveQuota(context.view(), namespace);
        if (quota == null) {
            return null;
        }
        long shards = NamespaceCounts.shards(context.view(), namespace);
        return shards < quota.getShardsMax() ? null : quotaReached(namespace, shards, quota);
    }

    @Override
    public long countMax(DomainLimits limits) {
        return limits.shardsMax();
    }

    @Override
    public void undoHistory(Overlay pastView, Shard shard, long revision) {
        byte[] prefix = historyPrefix(shard.getNamespace(), shard.getShardId());
        pastView.delete(Tables.HISTORY, RowKeys.withRevision(prefix, revision));
    }

    @Override
    public void onJournalCompacted(Overlay overlay, List<AuditEntry> removedEntries, int featureLevel) {
        for (AuditEntry entry : removedEntries) {
            for (RecordChange change : entry.getChangesList()) {
                Shard shard = (change.hasAfter() ? change.getAfter() : change.getBefore()).getShard();
                if (!shard.getShardId().isEmpty()) {
                    removeHistory(overlay, shard, entry.getRevision());
                    if (!change.hasAfter() && featureLevel >= FeatureLevel.UNUSED_RECORDS) {
                        ForgottenShards.forget(overlay, shard, entry.getRevision());
                    }
                }
            }
        }
    }

    /** Removes the shard's history rows up to the revision, except its last one. */
    private static void removeHistory(Overlay overlay, Shard shard, long revision) {
        byte[] prefix = historyPrefix(shard.getNamespace(), shard.getShardId());
        List<byte[]> historyKeys = new ArrayList<>();
        byte[] last = RowKeys.withRevision(prefix, Long.MAX_VALUE);
        try (Cursor cursor = overlay.scan(Tables.HISTORY, RowKeys.withRevision(prefix, 0), last)) {
            while (cursor.next()) {
                historyKeys.add(cursor.key());
                if (RowKeys.revisionOf(cursor.key()) > revision) {
                    break;
                }
            }
        }
        // Keep the last key found: it is either newer than the revision, or the shard's newest row.
        for (byte[] key : historyKeys.subList(0, Math.max(0, historyKeys.size() - 1))) {
            overlay.delete(Tables.HISTORY, key);
        }
    }

    private static ErrorDetail quotaReached(String namespace, long shards, NamespaceQuota quota) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "namespace " + namespace + " has " + shards + (shards == 1 ? " shard; " : " shards; ")
                        + (quota.getNamespace().equals(namespace) ? "its" : "the default") + " quota is "
                        + quota.getShardsMax(),
                "Delete shards that are no longer needed, or have an administrator run: omnirelay mesh quotas put "
                        + namespace + " --shards-max N");
    }

    @Override
    public List<String> outputOnlyFields() {
        return List.of("checksum", "owner_epoch", "holder", "last_failure");
    }
}
