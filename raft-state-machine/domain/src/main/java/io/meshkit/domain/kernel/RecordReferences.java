package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.meshkit.domain.outcomes.OutcomeAccount;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rows.WireField;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.DedupeRow;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RecordReference;
import io.meshkit.v1.RegistryRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shrinks a large response that is stored to answer retries, by replacing its records with references (kind, name and
 * revision), and resolves those references on a retry.
 *
 * <p>A referenced record is either still current, or is in the journal (the change history): in the command's own entry
 * or in that of the record's next change. If it has changed and the journal was compacted since, the response is
 * replayed without it. Not thread-safe.
 */
public final class RecordReferences {
    /** A response up to this size is stored as it is. */
    public static final int INLINE_BYTES_MAX = OutcomeAccount.FREE_BYTES;

    private final StoreView view;
    private final KindCatalog kinds;
    private final long revision;

    /** The journal entry that was read last: most records of a response are in the same one. */
    private @Nullable AuditEntry cachedEntry;

    private RecordReferences(StoreView view, KindCatalog kinds, long revision) {
        this.view = view;
        this.kinds = kinds;
        this.revision = revision;
    }

    /**
     * Replaces the records in the row's response by references, if the response is large.
     *
     * @param view the state after the command
     * @param response the protobuf type of the response
     */
    static void shrink(StoreView view, KindCatalog kinds, Descriptor response, DedupeRow.Builder row) {
        CommandOutcome outcome = row.getOutcome();
        if (outcome.getResponse().size() <= INLINE_BYTES_MAX) {
            return;
        }
        RecordReferences references = new RecordReferences(view, kinds, outcome.getRevision());
        List<ByteString> fields = new ArrayList<>();
        for (WireField field : WireField.split(outcome.getResponse())) {
            RecordReference reference = references.referenceTo(response.findFieldByNumber(field.number()), field);
            if (reference != null) {
                row.addReferences(reference.toBuilder().setPosition(fields.size()));
            }
            fields.add(reference == null ? field.encoded() : WireField.encode(field.number(), ByteString.EMPTY));
        }
        row.setOutcome(outcome.toBuilder().setResponse(ByteString.copyFrom(fields)));
    }

    /**
     * Returns a reference for the response field, or null if the field must stay inline because it is not a record, or
     * is a small record that could not be looked up again.
     */
    private @Nullable RecordReference referenceTo(FieldDescriptor type, WireField field) {
        ByteString content = field.content();
        if (content == null || content.isEmpty() || type.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            return null;
        }
        // RegistryRecord is a wrapper with one field for each kind of record.
        boolean wrapped = type.getMessageType().equals(RegistryRecord.getDescriptor());
        RegistryRecord record = wrapped ? EncodedDocuments.readRecord(content) : wrap(type.getMessageType(), content);
        if (record == null) {
            return null;
        }
        RecordReference reference =
                newReference(kinds, record).setWrapped(wrapped).build();
        return content.size() > INLINE_BYTES_MAX || content.equals(find(reference)) ? reference : null;
    }

    private static @Nullable RegistryRecord wrap(Descriptor type, ByteString content) {
        for (FieldDescriptor kind : RegistryRecord.getDescriptor().getFields()) {
            if (kind.getMessageType().equals(type)) {
                return EncodedDocuments.readRecord(WireField.encode(kind.getNumber(), content));
            }
        }
        return null;
    }

    /** Returns a reference to the record, with the default position 0, which is the first field of a response. */
    static RecordReference.Builder newReference(KindCatalog kinds, RegistryRecord record) {
        RecordRef<Message> ref = kinds.refOf(record);
        return RecordReference.newBuilder()
                .setKind(ref.kind().name())
                .setName(ref.name())
                .setModRevision(ref.kind().meta(KindCatalog.unwrap(record)).getModRevision());
    }

    /** Returns the row's outcome with the references replaced by their records. */
    static CommandOutcome restore(StoreView view, KindCatalog kinds, DedupeRow row) {
        CommandOutcome outcome = row.getOutcome();
        RecordReferences references = new RecordReferences(view, kinds, outcome.getRevision());
        List<WireField> storedFields = WireField.split(outcome.getResponse());
        List<ByteString> fields =
                new ArrayList<>(storedFields.stream().map(WireField::encoded).toList());
        for (RecordReference reference : row.getReferencesList()) {
            int position = reference.getPosition();
            ByteString record = references.find(reference);
            if (record != null) {
                fields.set(position, WireField.encode(storedFields.get(position).number(), record));
            } else if (!reference.getWrapped()) {
                // The record can no longer be found, so drop its field. A wrapped record is one of a transaction's
                // results, and stays as an empty field, so that the other results keep their positions.
                fields.set(position, ByteString.EMPTY);
            }
        }
        return outcome.toBuilder().setResponse(ByteString.copyFrom(fields)).build();
    }

    private @Nullable ByteString find(RecordReference reference) {
        RegistryRecord record = readCurrent(kinds.ofName(reference.getKind()), reference.getName());
        if (record == null || !matches(record, reference)) {
            record = findInJournal(reference);
        }
        return record == null
                ? null
                : UnsafeByteOperations.unsafeWrap(
                        Bytes.of(reference.getWrapped() ? record : KindCatalog.unwrap(record)));
    }

    private <T extends Message> @Nullable RegistryRecord readCurrent(RecordKind<T> kind, String name) {
        byte[] row = view.get(Tables.RECORDS, kind.ref(name).key());
        return row == null ? null : kind.wrap(kind.read(row));
    }

    private @Nullable RegistryRecord findInJournal(RecordReference reference) {
        byte[] prefix = RowKeys.auditByRecordPrefix(reference.getKind(), reference.getName());
        try (Cursor index = view.scan(Tables.INDEX, RowKeys.withRevision(prefix, revision), Keys.prefixEnd(prefix))) {
            // Two entries suffice: the command's own change of the record, and the record's next change.
            for (int entries = 0; entries < 2 && index.next(); entries++) {
                for (RecordChange change : changesAt(RowKeys.revisionOf(index.key()))) {
                    if (!change.getName().equals(reference.getName())) {
                        continue;
                    }
                    if (change.hasAfter() && matches(change.getAfter(), reference)) {
                        return change.getAfter();
                    }
                    if (change.hasBefore() && matches(change.getBefore(), reference)) {
                        return change.getBefore();
                    }
                }
            }
        }
        return null;
    }

    private List<RecordChange> changesAt(long entryRevision) {
        if (cachedEntry == null || cachedEntry.getRevision() != entryRevision) {
            cachedEntry = Journal.get(view, entryRevision);
        }
        return cachedEntry == null ? List.of() : cachedEntry.getChangesList();
    }

    private boolean matches(RegistryRecord record, RecordReference reference) {
        RecordReference.Builder actualReference = newReference(kinds, record);
        return actualReference.getKind().equals(reference.getKind())
                && actualReference.getModRevision() == reference.getModRevision();
    }
}
