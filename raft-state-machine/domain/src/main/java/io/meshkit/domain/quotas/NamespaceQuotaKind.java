package io.meshkit.domain.quotas;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.NamespaceQuota;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import org.jspecify.annotations.Nullable;

/**
 * Defines how quotas are stored, keyed by namespace. A quota limits the number of shards in a namespace. Creating the
 * first one starts the counting of shards per namespace.
 */
public final class NamespaceQuotaKind extends AbstractRecordKind<NamespaceQuota> {
    public static final NamespaceQuotaKind NAMESPACE_QUOTA = new NamespaceQuotaKind();

    /** The quota with this name applies to each namespace that has no quota of its own. */
    public static final String DEFAULT_QUOTA_NAME = "*";

    private NamespaceQuotaKind() {
        super(
                RegistryRecord.RecordCase.NAMESPACE_QUOTA,
                NamespaceQuota.getDefaultInstance(),
                NamespaceQuota::getNamespace,
                NamespaceQuota::getMeta,
                (quota, meta) -> quota.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setNamespaceQuota,
                OnRestore.replace());
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(QuotaHandlers.all());
        handlers.addQueries(QuotaQueries.all());
    }

    @Override
    public boolean isReplicated(ReplicationScope scope, String name) {
        return ReplicatedScope.coversShards(scope, name);
    }

    /** Returns the quota that applies to the namespace: its own, or else the one named {@link #DEFAULT_QUOTA_NAME}; or null. */
    public @Nullable NamespaceQuota effectiveQuota(StoreView view, String namespace) {
        NamespaceQuota namespaceQuota = get(view, ref(namespace));
        return namespaceQuota == null ? get(view, ref(DEFAULT_QUOTA_NAME)) : namespaceQuota;
    }

    @Override
    public void onChange(
            CommandContext context,
            RecordRef<NamespaceQuota> ref,
            @Nullable NamespaceQuota before,
            @Nullable NamespaceQuota after) {
        if (context.quotaRevision() == 0) {
            // This is the first quota ever created (no quota revision yet), so start counting the shards of each
            // namespace.
            NamespaceCounts.countAll(context);
        }
        context.markQuotaChanged();
    }

    @Override
    public long countMax(DomainLimits limits) {
        return DomainLimits.QUOTAS_MAX;
    }
}
