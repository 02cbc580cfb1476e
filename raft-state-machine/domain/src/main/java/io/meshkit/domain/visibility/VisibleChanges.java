package io.meshkit.domain.visibility;

import com.google.protobuf.Message;
import io.meshkit.domain.access.Visibility;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.AuditAction;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import org.jspecify.annotations.Nullable;

/** Removes from changes and audit entries what a caller may not read. */
public final class VisibleChanges {
    private VisibleChanges() {}

    /** Returns true if the record is set, and the caller may read it. */
    public static boolean covers(Visibility visibility, RegistryRecord record) {
        if (record.getRecordCase() == RegistryRecord.RecordCase.RECORD_NOT_SET) {
            return false;
        }
        Message unwrapped = RecordKinds.unwrap(record);
        return visibility.covers(RecordKinds.CATALOG.kindOf(record), unwrapped);
    }

    /** Returns the change without the versions of the record that the caller may not read. */
    public static RecordChange of(Visibility visibility, RecordChange change) {
        RecordChange.Builder visible = change.toBuilder();
        if (!covers(visibility, change.getBefore())) {
            visible.clearBefore();
        }
        if (!covers(visibility, change.getAfter())) {
            visible.clearAfter();
        }
        return visible.build();
    }

    /** Returns what a watch of the caller would show of the entry, or null if that is nothing. */
    static @Nullable AuditEntry of(Visibility visibility, AuditEntry entry) {
        // The other fields, such as the hash, depend on what the caller may not read.
        AuditEntry.Builder visible = AuditEntry.newBuilder()
                .setRevision(entry.getRevision())
                .setTime(entry.getTime())
                .setActor(entry.getActor())
                .setActorName(entry.getActorName())
                .setVerb(entry.getVerb())
                .setReason(entry.getReason())
                .setChangeTicket(entry.getChangeTicket())
                .setRequestId(entry.getRequestId());
        // A failover would tell of a cluster that the caller may not read.
        if (entry.hasAction() && entry.getAction() != AuditAction.AUDIT_ACTION_FAILOVER) {
            visible.setAction(entry.getAction());
        }
        entry.getChangesList().stream()
                .map(change -> of(visibility, change))
                .filter(change -> change.hasBefore() || change.hasAfter())
                .forEach(visible::addChanges);
        return visible.getChangesCount() == 0 ? null : visible.build();
    }
}
