package io.meshkit.domain.access;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessEnd;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import org.jspecify.annotations.Nullable;

/**
 * Defines the record that says when a principal's access was last ended. Every region gets it, whatever the scope of
 * replication, and then revokes what the principal has there. The record stays, so that a JWT or a certificate from
 * before is refused even after the principal is unblocked.
 */
public final class AccessEndKind extends AbstractRecordKind<AccessEnd> {
    public static final AccessEndKind ACCESS_END = new AccessEndKind();

    private AccessEndKind() {
        super(
                RegistryRecord.RecordCase.ACCESS_END,
                AccessEnd.getDefaultInstance(),
                AccessEnd::getPrincipal,
                AccessEnd::getMeta,
                (end, meta) -> end.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setAccessEnd,
                OnRestore.KEEP);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutation(new EndAccessHandler());
        handlers.addMutation(SeenCallers.handler());
    }

    /** Returns the revision at which the principal's access last ended, or 0. */
    public long revisionOf(StoreView view, String principal) {
        AccessEnd end = get(view, ref(principal));
        return end == null ? 0 : end.getRevision();
    }

    /**
     * Returns true if a record that no region can order by revision is older than the end. A region that joins later
     * receives all earlier ends, and keeps what it has created since.
     */
    static boolean precedes(CommandContext context, RecordMeta meta, AccessEnd end) {
        return !context.caller().isSystem() || Times.unixMs(meta.getUpdatedAt()) <= Times.unixMs(end.getEndedAt());
    }

    @Override
    public void onChange(
            CommandContext context, RecordRef<AccessEnd> ref, @Nullable AccessEnd before, @Nullable AccessEnd after) {
        // A recovery loads the record without staging a change, and its effects are already in the backup.
        if (after != null
                && context.hasChanged(ref)
                && (before == null || before.getRevision() != after.getRevision())) {
            context.kinds().all().forEach(kind -> kind.onAccessEnded(context, after));
        }
    }

    @Override
    public boolean isReplicated(ReplicationScope scope, String name) {
        return true;
    }

    @Override
    public boolean affectsAccess() {
        return true;
    }

    /** No limit may keep an administrator from ending someone's access. */
    @Override
    public long countMax(DomainLimits limits) {
        return Integer.MAX_VALUE;
    }
}
