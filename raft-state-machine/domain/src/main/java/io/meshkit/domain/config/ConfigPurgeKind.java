package io.meshkit.domain.config;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.ConfigPurge;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.RevisionRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines the record of a document's purged versions. It is replicated together with the documents, and outlasts them.
 * Each region starts to remove the content when the record arrives, whether as a change, in a full copy or from a backup.
 */
public final class ConfigPurgeKind extends AbstractRecordKind<ConfigPurge> {
    public static final ConfigPurgeKind CONFIG_PURGE = new ConfigPurgeKind();

    private ConfigPurgeKind() {
        super(
                RegistryRecord.RecordCase.CONFIG_PURGE,
                ConfigPurge.getDefaultInstance(),
                ConfigPurge::getName,
                ConfigPurge::getMeta,
                (purge, meta) -> purge.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setConfigPurge,
                OnRestore.KEEP);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutation(PurgeHandler.create());
        handlers.addMutation(PurgeSteps.handler());
        handlers.addMutation(PurgedHashes.copyHandler());
    }

    /** Returns true if the version with this revision was purged. */
    public static boolean covers(ConfigPurge purge, long revision) {
        return contains(purge.getRevisionsList(), revision);
    }

    static List<RevisionRange> revisionsWithoutHashes(ConfigPurge purge) {
        return purge.getSalt().isEmpty() ? purge.getRevisionsList() : purge.getRevisionsWithoutHashesList();
    }

    static boolean contains(List<RevisionRange> ranges, long revision) {
        return ranges.stream().anyMatch(range -> range.getFirst() <= revision && revision <= range.getLast());
    }

    @Override
    public void onChange(
            CommandContext context,
            RecordRef<ConfigPurge> ref,
            @Nullable ConfigPurge before,
            @Nullable ConfigPurge after) {
        if (after != null) {
            PurgeSteps.start(context, ref.name());
        }
    }

    /** A repeated purge is carried out again, because approval requests may have been added since. */
    @Override
    public boolean sameContent(ConfigPurge current, ConfigPurge candidate) {
        return false;
    }

    @Override
    public boolean isReplicated(ReplicationScope scope, String name) {
        return ConfigKind.CONFIG.isReplicated(scope, name);
    }

    @Override
    public boolean hasDocumentName() {
        return true;
    }

    @Override
    public long countMax(DomainLimits limits) {
        return limits.configsMax();
    }
}
