package io.meshkit.domain;

import io.meshkit.domain.replication.ReplicationKind;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.RecordChange;
import java.util.List;
import java.util.function.Predicate;

/**
 * The result of applying one Raft log entry with {@link RegistryStateMachine}: the writes to the store, the outcome of
 * each command in the entry, and the new audit entries. The replica writes the batch, then responds to the callers and
 * publishes the audit entries to watches.
 *
 * @param batch everything to write atomically, including the entry's term and index
 * @param outcomes one per command, in order
 * @param entries the audit entries, one per new revision, in order; the config documents in them are still encoded
 *     ({@link EncodedDocuments})
 * @param entryBytes the stored size of each audit entry, which would be expensive to compute again
 * @param featureLevel the cluster's feature level (like etcd's cluster version) after the entry
 * @param replacedState true if the entry replaced the whole state, so the audit entries do not show what changed
 * @param firstCommand index in the entry of the command to which the first outcome belongs
 * @param isComplete false if only part of a large entry was applied. The batch then has no log position; the caller
 *     must write it and apply the same entry again, which continues with the next command
 */
public record Applied(
        WriteBatch batch,
        List<CommandOutcome> outcomes,
        List<AuditEntry> entries,
        List<Integer> entryBytes,
        int featureLevel,
        boolean replacedState,
        int firstCommand,
        boolean isComplete) {
    public Applied {
        outcomes = List.copyOf(outcomes);
        entries = List.copyOf(entries);
        entryBytes = List.copyOf(entryBytes);
    }

    /** Creates the result of an entry that was applied completely. */
    public Applied(
            WriteBatch batch,
            List<CommandOutcome> outcomes,
            List<AuditEntry> entries,
            List<Integer> entryBytes,
            int featureLevel,
            boolean replacedState) {
        this(batch, outcomes, entries, entryBytes, featureLevel, replacedState, 0, true);
    }

    /** Returns true if the entry made a matching change. Called for every entry, on the apply thread. */
    public boolean hasChange(Predicate<RecordChange> matcher) {
        for (AuditEntry entry : entries) {
            for (RecordChange change : entry.getChangesList()) {
                if (matcher.test(change)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns true if the entry may have changed the state of replication between regions. */
    public boolean concernsRegions() {
        for (AuditEntry entry : entries) {
            // A backfill copies existing records to another region. The only backfill entry without record changes is
            // the final one, which marks the copy as complete.
            boolean endsBackfill = entry.getVerb().equals("Backfill") && entry.getChangesCount() == 0;
            if (endsBackfill
                    || entry.getVerb().equals("RejoinRegion")
                    || entry.getVerb().equals("FinishRegionRecovery")) {
                return true;
            }
        }
        return hasChange(change -> change.getKind().equals(ReplicationKind.REPLICATION.name()));
    }
}
