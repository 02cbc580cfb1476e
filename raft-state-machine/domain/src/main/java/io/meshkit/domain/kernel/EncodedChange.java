package io.meshkit.domain.kernel;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedParts;
import io.meshkit.domain.rows.JournalRows;
import io.meshkit.v1.RecordChange;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The change of one record by a command, together with the record's serialized form (its row in the store) before and
 * after the change. The journal entry (the stored audit entry of the revision) is assembled from these bytes, so that
 * records are not serialized twice.
 *
 * @param change the change as watchers see it; the JSON content of a config document stays unparsed
 * @param encodedKindAndName the serialized kind and name, which are the first fields of a {@code RecordChange}
 * @param recordFieldNumber the number of the {@code RegistryRecord} field for this kind of record
 * @param before the record's previous row, or null if there was none
 * @param after the record's new row, or null if it was removed
 */
public record EncodedChange(
        RecordChange change,
        byte[] encodedKindAndName,
        int recordFieldNumber,
        byte @Nullable [] before,
        byte @Nullable [] after) {

    static <T extends Message> EncodedChange of(
            RecordRef<T> ref,
            @Nullable T before,
            byte @Nullable [] beforeRow,
            @Nullable T after,
            byte @Nullable [] row) {
        RecordKind<T> kind = ref.kind();
        RecordChange.Builder change =
                RecordChange.newBuilder().setKind(kind.name()).setName(ref.name());
        byte[] encodedKindAndName = Bytes.of(change.build());
        int recordFieldNumber = 0;
        if (before != null) {
            // toReadForm gives the record as it is read from the store, and wrap puts it into a RegistryRecord.
            change.setBefore(kind.wrap(kind.toReadForm(before)));
            recordFieldNumber = change.getBefore().getRecordCase().getNumber();
        }
        if (after != null) {
            change.setAfter(kind.wrap(kind.toReadForm(after)));
            recordFieldNumber = change.getAfter().getRecordCase().getNumber();
        }
        return new EncodedChange(change.build(), encodedKindAndName, recordFieldNumber, beforeRow, row);
    }

    static List<RecordChange> toMessages(List<EncodedChange> changes) {
        return changes.stream().map(EncodedChange::change).toList();
    }

    /** Returns true if the bytes equal the record's new row or, if it was removed, its last row. */
    boolean isLatestRow(byte[] row) {
        return Arrays.equals(after == null ? before : after, row);
    }

    /** Returns the serialized size of the change, without its own protobuf tag and length. */
    int size() {
        return encodedKindAndName.length
                + sizeOfSide(RecordChange.BEFORE_FIELD_NUMBER, before)
                + sizeOfSide(RecordChange.AFTER_FIELD_NUMBER, after);
    }

    /**
     * Writes the serialized change.
     *
     * @param repeats receives the byte ranges that the new row shares with the old one, which the journal uses for
     *     compression; null to skip that search
     */
    void writeTo(CodedOutputStream out, @Nullable List<JournalRows.Repeat> repeats) throws IOException {
        out.writeRawBytes(encodedKindAndName);
        writeSide(out, RecordChange.BEFORE_FIELD_NUMBER, before);
        int beforeEnd = out.getTotalBytesWritten();
        writeSide(out, RecordChange.AFTER_FIELD_NUMBER, after);
        if (repeats != null && before != null && after != null) {
            JournalRows.findRepeats(
                    before, beforeEnd - before.length, after, out.getTotalBytesWritten() - after.length, repeats);
        }
    }

    /** Returns the size of one side of the change, that is, of its {@code before} or {@code after} field. */
    private int sizeOfSide(int sideFieldNumber, byte @Nullable [] record) {
        return record == null
                ? 0
                : EncodedParts.size(sideFieldNumber, EncodedParts.size(recordFieldNumber, record.length));
    }

    private void writeSide(CodedOutputStream out, int sideFieldNumber, byte @Nullable [] record) throws IOException {
        if (record != null) {
            EncodedParts.writeHeader(out, sideFieldNumber, EncodedParts.size(recordFieldNumber, record.length));
            EncodedParts.write(out, recordFieldNumber, record);
        }
    }
}
