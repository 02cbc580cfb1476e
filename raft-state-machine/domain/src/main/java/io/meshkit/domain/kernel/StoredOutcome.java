package io.meshkit.domain.kernel;

import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedParts;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import java.util.List;

/**
 * A command's outcome in the form in which it is stored so that a retry gets the same response.
 *
 * <p>Most responses consist of one record and little else, and the journal (the change history) already contains that
 * record. Such an outcome is stored without the record, which is read back from the journal on a retry
 * (docs/adr/state-machine.md).
 *
 * @param outcome the outcome, without the response's first field unless {@code recordRevision} is 0
 * @param recordRevision the revision whose only change wrote or removed the record; 0 if nothing is left out
 */
record StoredOutcome(CommandOutcome outcome, long recordRevision) {
    /** The response's field that may be left out. It has the lowest number, so it is encoded first. */
    static final int RECORD_FIELD = 1;

    /** The oneof in which a {@link RegistryRecord} holds its typed record. */
    private static final OneofDescriptor KIND =
            RegistryRecord.getDescriptor().getOneofs().getFirst();

    static StoredOutcome complete(CommandOutcome outcome) {
        return new StoredOutcome(outcome, 0);
    }

    /** Returns the form to store, which omits the response's record if the revision's only change contains it. */
    static StoredOutcome of(HandlerReply.EncodedResponse response, List<EncodedChange> changes, long revision) {
        HandlerReply.EncodedField firstField = response.firstField();
        boolean isJournaled = firstField != null
                && firstField.field().getNumber() == RECORD_FIELD
                && changes.size() == 1
                && changes.getFirst().isLatestRow(firstField.content());
        return isJournaled
                ? new StoredOutcome(Outcomes.of(response.otherFields(), revision), revision)
                : complete(Outcomes.of(response.toByteString(), revision));
    }

    /**
     * Returns the complete outcome.
     *
     * @throws IllegalStateException if the journal lacks the entry
     */
    CommandOutcome restore(StoreView view) {
        if (recordRevision == 0) {
            return outcome;
        }
        byte[] record = Bytes.of(readRecordFromJournal(view));
        return outcome.toBuilder()
                .setResponse(EncodedParts.prependField(RECORD_FIELD, record, outcome.getResponse()))
                .build();
    }

    private Message readRecordFromJournal(StoreView view) {
        AuditEntry entry = Journal.get(view, recordRevision);
        if (entry == null || entry.getChangesCount() != 1) {
            throw new IllegalStateException("a stored response refers to the journal entry of revision "
                    + recordRevision + ", which is missing or does not have exactly one change");
        }
        RegistryRecord record = recordOf(entry);
        return (Message) record.getField(record.getOneofFieldDescriptor(KIND));
    }

    /** Returns the record that the entry's only change wrote or removed. */
    static RegistryRecord recordOf(AuditEntry entry) {
        RecordChange change = entry.getChanges(0);
        return change.hasAfter() ? change.getAfter() : change.getBefore();
    }
}
