package io.meshkit.domain.query;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rows.JournalRows;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.rows.PositionTokens.Purpose;
import io.meshkit.domain.rows.PositionTokens.Verification;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PageRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Implements pagination for List RPCs. It reads one page of matching rows from a key range, within limits on the number
 * of items, their size and the bytes scanned. Not thread-safe; use one instance per request.
 *
 * <p>The page cursor is signed, and contains the key of the last row, the list's revision and a hash of the request.
 * The hash prevents its use with another request, and the revision lets the caller read all pages from the same state
 * ({@link HistoricalView}). A page may be short or empty if it has scanned too many rows that do not match. The last
 * page may be empty too, because looking ahead for a match could mean reading to the end of the table.
 */
public final class Pagination {
    /** The most bytes of the journal (the stored log of all changes) that one page scans, even without a match. */
    public static final long JOURNAL_READ_BYTES_MAX = 32 << 20;

    /** The most record bytes that one page scans; enough for a million ordinary records. */
    public static final long RECORD_READ_BYTES_MAX = 512 << 20;

    /** The most heap for the keys that one scan of a sorted list finds for later pages; about 60,000 rows. */
    private static final long SORTED_KEYS_BYTES_MAX = 8 << 20;

    private final Range range;
    /** The key of the previous page's last row, or null for the first page. */
    private final byte @Nullable [] previousPageLastKey;

    private final int pageSize;
    /** The hash of the request without its read and page options, which ties a cursor to one list. */
    private final byte[] listHash;

    private final PositionTokens tokens;
    private final Check check;
    private long readBytes;
    private byte @Nullable [] lastScannedKey;

    private Pagination(
            Range range,
            byte @Nullable [] previousPageLastKey,
            int pageSize,
            byte[] listHash,
            PositionTokens tokens,
            Check check) {
        this.range = range;
        this.previousPageLastKey = previousPageLastKey;
        this.pageSize = pageSize;
        this.listHash = listHash;
        this.tokens = tokens;
        this.check = check;
    }

    /** Creates an item from a row; returns null if the row does not match. */
    public interface RowReader<T> {
        @Nullable
        T read(byte[] key, byte[] value);
    }

    /** One page of a list. {@code nextCursor} is empty on the last page. */
    public record Page<T>(List<T> items, String nextCursor) {}

    /**
     * Validates the page request and its cursor, and returns a reader for that page.
     *
     * @param view at the cursor's revision, if there is a cursor
     * @param request the whole request: a cursor is only valid for the same request, apart from {@code read} and
     *     {@code page}
     * @param range the rows of the whole list
     */
    public static Pagination of(StoreView view, Message request, PageRequest page, Range range, Check check) {
        check.that(
                page.getSize() >= 0 && page.getSize() <= DomainLimits.PAGE_SIZE_MAX,
                () -> Errors.outOfRangeOrUnset("page.size", page.getSize(), DomainLimits.PAGE_SIZE_MAX));
        int pageSize = page.getSize() == 0 ? DomainLimits.PAGE_SIZE_DEFAULT : page.getSize();
        byte[] listHash = listHash(view, request);
        PositionTokens tokens = PositionTokens.of(view);
        if (page.getCursor().isEmpty() || !check.isClean()) {
            return new Pagination(range, null, pageSize, listHash, tokens, check);
        }
        Verification decodedCursor = tokens.verify(page.getCursor(), Purpose.CURSOR, listHash);
        if (decodedCursor instanceof Verification.Valid validCursor && range.contains(validCursor.position())) {
            return new Pagination(range, validCursor.position(), pageSize, listHash, tokens, check);
        }
        check.fail(invalidCursorError(decodedCursor));
        return new Pagination(range, null, pageSize, listHash, tokens, check);
    }

    /** If a caller's rights change between two pages, the pages would not make up one list. */
    private static byte[] listHash(StoreView view, Message request) {
        byte[] hash = PositionTokens.hashOf(request, "page");
        return view instanceof LimitedView limited ? limited.withRights(hash) : hash;
    }

    /** Returns the revision in the request's cursor; empty for a first page and for an invalid cursor. */
    public static OptionalLong revision(StoreView view, Message request) {
        return cursor(view, request).stream()
                .mapToLong(Verification.Valid::revision)
                .findFirst();
    }

    /**
     * Chooses the index range to scan among the given key prefixes. The first page uses the prefix with the fewest
     * rows. Later pages use the one that contains their cursor, even if a better index has been added since. Returns
     * empty if the records must be scanned instead.
     */
    public static Optional<Range> narrowestIndex(StoreView view, Message request, List<byte[]> prefixes) {
        Optional<byte[]> position = cursor(view, request).map(Verification.Valid::position);
        return (position.isPresent() ? prefixes.stream() : IndexScans.narrowest(view, prefixes).stream())
                .map(prefix -> Range.prefix(Tables.INDEX, prefix))
                .filter(range -> position.isEmpty() || range.contains(position.get()))
                .findFirst();
    }

    /** Verifies and decodes the request's cursor; empty if it is absent or invalid. */
    private static Optional<Verification.Valid> cursor(StoreView view, Message request) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("page");
        if (field == null
                || !(request.getField(field) instanceof PageRequest page)
                || page.getCursor().isEmpty()) {
            return Optional.empty();
        }
        byte[] listHash = listHash(view, request);
        return PositionTokens.of(view).verify(page.getCursor(), Purpose.CURSOR, listHash)
                        instanceof Verification.Valid validCursor
                ? Optional.of(validCursor)
                : Optional.empty();
    }

    private static ErrorDetail invalidCursorError(Verification decodedCursor) {
        return switch (decodedCursor) {
            case Verification.OtherQuorum foreign ->
                Errors.invalid(
                        "page.cursor",
                        "the page cursor was issued by another quorum",
                        "Restart the list without a cursor.");
            case Verification.OtherRequest other -> cursorOfAnotherList();
            case Verification.Forged forged ->
                Errors.invalid(
                        "page.cursor",
                        "the page cursor was not issued by this registry",
                        "Pass next_cursor unchanged, or restart the list without a cursor.");
            case Verification.Valid validButOutOfRange -> cursorOfAnotherList();
        };
    }

    public <T extends Message> Page<T> read(StoreView view, RowReader<T> reader) {
        return read(view, reader, Message::getSerializedSize);
    }

    /**
     * Reads a page of audit entries. The range holds journal (change history) rows, or index rows for them.
     *
     * @param scanner opens a part of the range, and may leave out rows that cannot match
     */
    public <T> Page<T> readJournal(
            StoreView view,
            Function<Range, Cursor> scanner,
            Function<AuditEntry, @Nullable T> reader,
            ToIntFunction<T> sizeInBytes) {
        RowReader<T> entryReader = (key, value) -> {
            long revision = RowKeys.revisionOf(key);
            byte[] row =
                    range.table().equals(Tables.JOURNAL) ? value : view.get(Tables.JOURNAL, RowKeys.journal(revision));
            if (row == null) {
                throw new StorageException(
                        "the store is inconsistent: an index refers to the missing audit entry " + revision);
            }
            byte[] unpackedRow = JournalRows.unpack(row);
            // The scan has already counted the scanned value, so add only the rest of the uncompressed row.
            addReadBytes(unpackedRow.length - value.length);
            return reader.apply(EncodedDocuments.readAuditEntry(unpackedRow));
        };
        return read(view, scanner, entryReader, sizeInBytes, JOURNAL_READ_BYTES_MAX);
    }

    /** Counts bytes that a reader has read in addition to the row that it was given. */
    public void addReadBytes(long bytes) {
        readBytes += bytes;
    }

    /**
     * Returns the revision of the last entry that {@link #readJournal} scanned. Call it only if there is a next page.
     */
    public long lastRevision() {
        return RowKeys.revisionOf(Objects.requireNonNull(lastScannedKey));
    }

    private <T> Page<T> read(StoreView view, RowReader<T> reader, ToIntFunction<T> sizeInBytes) {
        return read(view, part -> part.scan(view), reader, sizeInBytes, RECORD_READ_BYTES_MAX);
    }

    private <T> Page<T> read(
            StoreView view,
            Function<Range, Cursor> scanner,
            RowReader<T> reader,
            ToIntFunction<T> sizeInBytes,
            long readBytesMax) {
        long revision = StateRows.read(view).getRevision();
        List<T> items = new ArrayList<>();
        long bytes = 0;
        try (Cursor cursor = scanner.apply(previousPageLastKey == null ? range : range.after(previousPageLastKey))) {
            while (cursor.next()) {
                if (lastScannedKey != null && (items.size() == pageSize || readBytes >= readBytesMax)) {
                    return new Page<>(items, cursor(revision, lastScannedKey));
                }
                byte[] key = cursor.key();
                T item = reader.read(key, countScannedBytes(cursor.value()));
                if (item != null) {
                    bytes += sizeInBytes.applyAsInt(item);
                    if (lastScannedKey != null && !items.isEmpty() && bytes > DomainLimits.PAGE_BYTES_MAX) {
                        return new Page<>(items, cursor(revision, lastScannedKey));
                    }
                    items.add(item);
                }
                lastScannedKey = key;
            }
        }
        return new Page<>(items, "");
    }

    private byte[] countScannedBytes(byte[] row) {
        addReadBytes(Budget.ROW_BYTES + row.length);
        return row;
    }

    /**
     * Reads a page of a list that may be sorted by something other than the row key. That takes a scan of all rows of
     * the list. From the second page on, the node keeps the keys that the scan has found for the following pages.
     *
     * <p>Fails the check with LIMIT_EXCEEDED if there are more than {@link DomainLimits#SORTED_ROWS_MAX} rows.
     *
     * @param sizeInBytes the size of an item in the page
     */
    public <T> Page<T> read(
            StoreView view, RowReader<T> reader, ToIntFunction<T> sizeInBytes, Sorting<T> sorting, ReadMemory memory) {
        if (sorting.isByKey()) {
            return read(view, reader, sizeInBytes);
        }
        byte[] afterSortKey = Bytes.NONE;
        if (previousPageLastKey != null) {
            // The cursor holds only a row key, so reread that item to find its place in the sort order.
            T lastItem = readItem(view, reader, previousPageLastKey);
            if (lastItem == null) {
                check.fail(invalidCursorError(new Verification.OtherRequest()));
                return new Page<>(List.of(), "");
            }
            afterSortKey = sorting.sortKey(lastItem, previousPageLastKey);
        }
        List<byte[]> keys = memory.recall(listAt(view)) instanceof SortedKeys known
                ? known.rowKeysAfter(afterSortKey, pageSize + 1)
                : null;
        if (keys == null) {
            keys = firstKeysAfter(view, reader, sorting, afterSortKey, memory);
        }
        List<T> items = new ArrayList<>();
        long bytes = 0;
        for (byte[] key : keys) {
            T item = readItem(view, reader, key);
            if (item == null) {
                // Cannot happen: the same row matched at the same revision.
                throw new IllegalStateException("a row changed while its snapshot was being read");
            }
            bytes += sizeInBytes.applyAsInt(item);
            if (items.size() == pageSize || (!items.isEmpty() && bytes > DomainLimits.PAGE_BYTES_MAX)) {
                return new Page<>(items, cursor(StateRows.read(view).getRevision(), keys.get(items.size() - 1)));
            }
            items.add(item);
        }
        return new Page<>(items, "");
    }

    private <T> @Nullable T readItem(StoreView view, RowReader<T> reader, byte[] key) {
        byte[] value = view.get(range.table(), key);
        return value == null ? null : reader.read(key, value);
    }

    /** Returns the row keys of the first items that sort after the given sort key, one more than fits on a page. */
    private <T> List<byte[]> firstKeysAfter(
            StoreView view, RowReader<T> reader, Sorting<T> sorting, byte[] afterSortKey, ReadMemory memory) {
        // Most callers read only the first page.
        SortedKeys.Collector collector =
                new SortedKeys.Collector(afterSortKey, pageSize + 1, isFirstPage() ? 0 : SORTED_KEYS_BYTES_MAX);
        int rows = 0;
        try (Cursor cursor = range.scan(view)) {
            while (cursor.next()) {
                rows++;
                if (rows > DomainLimits.SORTED_ROWS_MAX || readBytes > RECORD_READ_BYTES_MAX) {
                    check.fail(Errors.ofField(
                            ErrorCode.LIMIT_EXCEEDED,
                            "orderBy",
                            "the list has more than " + DomainLimits.SORTED_ROWS_MAX + " rows or "
                                    + (RECORD_READ_BYTES_MAX >> 20) + " MiB to sort",
                            "Omit the sort order. Alternatively, filter shards by namespace or owner, or peers"
                                    + " by cluster."));
                    return List.of();
                }
                byte[] key = cursor.key();
                T item = reader.read(key, countScannedBytes(cursor.value()));
                if (item != null) {
                    memory.hold(collector.add(sorting.sortKey(item, key), key));
                }
            }
        }
        SortedKeys keys = collector.finish();
        keep(view, memory, keys, keys.bytes());
        return Objects.requireNonNull(keys.rowKeysAfter(afterSortKey, pageSize + 1));
    }

    /** Returns the revisions that the list consists of. From the second page on, the node keeps them for the following pages. */
    public long[] revisions(StoreView view, ReadMemory memory, Supplier<long[]> search) {
        if (memory.recall(listAt(view)) instanceof long[] known) {
            return known;
        }
        long[] revisions = search.get();
        keep(view, memory, revisions, (long) Long.BYTES * revisions.length);
        return revisions;
    }

    private void keep(StoreView view, ReadMemory memory, Object value, long bytes) {
        if (!isFirstPage()) {
            memory.keep(listAt(view), value, bytes);
        }
    }

    private boolean isFirstPage() {
        return previousPageLastKey == null;
    }

    /** Identifies the list by its request, the caller's rights, the scanned range and the revision. */
    private ByteString listAt(StoreView view) {
        return ByteString.copyFrom(
                        RowKeys.withRevision(listHash, StateRows.read(view).getRevision()))
                .concat(ByteString.copyFrom(range.from()));
    }

    private String cursor(long revision, byte[] lastKey) {
        // Encodes the revision, the request's hash and the key of the page's last row, and signs them.
        return tokens.sign(Purpose.CURSOR, revision, listHash, lastKey);
    }

    private static ErrorDetail cursorOfAnotherList() {
        return Errors.invalid(
                "page.cursor",
                "the page cursor belongs to a different list or filter, or the caller's rights have changed",
                "Pass next_cursor unchanged and with the same filter, or restart the list without a cursor.");
    }
}
