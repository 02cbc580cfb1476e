package io.meshkit.domain.query;

import com.google.protobuf.Message;
import io.meshkit.api.internal.ListResponses;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.PageRequest;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The shared implementation of List RPCs for one kind of record: it scans a key range, filters and sorts the records,
 * and returns one page. Records are copied into the response in their stored encoding, and are parsed only if the
 * filter or the sort order needs their content.
 *
 * @param range a range of records, or of index rows that refer to them
 * @param indexLookup maps the key of an index row to its record; unused for a range of records
 * @param filter {@link Filters#all} if the range already selects exactly the wanted records
 */
public record RecordList<T extends Message>(
        RecordKind<T> kind,
        Range range,
        Function<byte[], RecordRef<T>> indexLookup,
        Predicate<? super T> filter,
        Sorting<T> sorting) {
    /** Returns a list of all records of the kind that match the filter, sorted by key. */
    public static <T extends Message> RecordList<T> of(RecordKind<T> kind, Predicate<? super T> filter) {
        return new RecordList<>(kind, Range.ofRecordKind(kind.tag()), RecordList::noIndex, filter, Sorting.byKey());
    }

    /** Returns the list limited to the records whose keys begin with the prefix. */
    public RecordList<T> within(byte[] keyPrefix) {
        return new RecordList<>(kind, Range.prefix(Tables.RECORDS, keyPrefix), indexLookup, filter, sorting);
    }

    /** A matching record in its stored encoding; {@code parsed} is null unless it had to be parsed. */
    private record StoredRecord<T extends Message>(
            RecordKind<T> kind,
            byte[] key,
            byte[] row,
            @Nullable T parsed) {
        /** Returns the size counted against the page limit. A config document costs extra for each JSON value. */
        int pageBytes() {
            long values = kind.tag() == RowKeys.CONFIG ? EncodedDocuments.countValues(row) : 0;
            return Math.toIntExact(row.length + values * EncodedDocuments.VALUE_BYTES);
        }

        T record() {
            return parsed == null ? kind.read(row) : parsed;
        }
    }

    /**
     * Returns the requested page.
     *
     * @param response the RPC's response builder, which must have {@code next_cursor} and one repeated message field
     * @param check collects errors in the page request; if there are any, nothing is read
     */
    public QueryResult respond(
            StoreView view, Message request, PageRequest page, Message.Builder response, Check check) {
        return respond(view, request, page, response, check, ReadMemory.UNLIMITED);
    }

    /** Returns the requested page of a list that can be sorted, which takes memory. */
    public QueryResult respond(
            StoreView view,
            Message request,
            PageRequest page,
            Message.Builder response,
            Check check,
            ReadMemory memory) {
        Pagination pages = Pagination.of(view, request, page, range, check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        Pagination.Page<StoredRecord<T>> recordPage = pages.read(
                view,
                (key, value) -> readIfMatching(view, pages, key, value),
                StoredRecord::pageBytes,
                sorting.adaptTo(StoredRecord::record),
                memory);
        // extraFields are those parts of a record that are stored outside its row, because they change without a
        // revision.
        EncodedRows rows = new EncodedRows(
                ListResponses.recordsField(response.getDescriptorForType()),
                recordPage.items().stream()
                        .map(storedRecord -> new EncodedRows.Row(
                                storedRecord.key(), storedRecord.row(), kind.extraFields(view, storedRecord.key())))
                        .toList());
        response.setField(response.getDescriptorForType().findFieldByName("next_cursor"), recordPage.nextCursor());
        return new QueryResult.Answered(response.build(), rows);
    }

    /** A placeholder for the index lookup when the range holds records; it is never called. */
    public static <T extends Message> RecordRef<T> noIndex(byte[] key) {
        throw new IllegalStateException("this list has no index");
    }

    private @Nullable StoredRecord<T> readIfMatching(StoreView view, Pagination pages, byte[] key, byte[] value) {
        byte[] recordKey = key;
        byte[] row = value;
        // The scanned row belongs to an index, so load the record that it refers to.
        if (range.table() != Tables.RECORDS) {
            RecordRef<T> ref = indexLookup.apply(key);
            recordKey = ref.key();
            row = RecordLookup.readIndexedRow(view, ref);
            pages.addReadBytes(row.length);
        }
        if (filter == Filters.all() && sorting.isByKey()) {
            return new StoredRecord<>(kind, recordKey, row, null);
        }
        T record = kind.read(row);
        return filter.test(record) ? new StoredRecord<>(kind, recordKey, row, record) : null;
    }
}
