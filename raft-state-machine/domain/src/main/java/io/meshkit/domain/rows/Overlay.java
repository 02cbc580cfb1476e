package io.meshkit.domain.rows;

import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory buffer of writes on top of a read-only store view. Reads see the buffered writes, so each command of a
 * Raft log entry sees the changes of those before it, and {@link #toBatch} turns them into one atomic write.
 *
 * <p>Overlays stack: a command's overlay lies over that of its entry, and is merged into it or discarded as a whole.
 * Not thread-safe.
 */
public final class Overlay implements StoreView {
    /** Marks a deleted row; compared by identity, because a row may be empty. */
    private static final byte[] DELETED = new byte[0];

    private final StoreView base;
    /** The pending writes, by table index; null for a table without any. */
    private final @Nullable TreeMap<byte[], byte[]>[] writesByTable = newTables();
    /** The deleted key ranges, which apply before all writes. Nearly always empty. */
    private final List<KeyRange> deletedRanges = new ArrayList<>();

    public Overlay(StoreView base) {
        this.base = base;
    }

    public void put(Table table, byte[] key, byte[] value) {
        rows(table).put(key, value);
    }

    public void delete(Table table, byte[] key) {
        rows(table).put(key, DELETED);
    }

    /** Deletes all rows of the range without reading them. */
    public void clear(KeyRange range) {
        rows(range.table()).subMap(range.from(), true, range.to(), false).clear();
        deletedRanges.add(range);
    }

    /**
     * Returns true if a key range was deleted with {@link #clear}. Audit entries do not list the rows deleted that way.
     */
    public boolean hasDeletedRanges() {
        return !deletedRanges.isEmpty();
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        TreeMap<byte[], byte[]> rows = writesByTable[Tables.indexOf(table)];
        byte[] value = rows == null ? null : rows.get(key);
        if (value == null) {
            return isCleared(table, key) ? null : base.get(table, key);
        }
        return isDeleted(value) ? null : value;
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return merge(table, from, to, false);
    }

    @Override
    public Cursor scanDescending(Table table, byte[] from, byte @Nullable [] to) {
        return merge(table, from, to, true);
    }

    /** Applies the writes of a child overlay to this one. */
    public void merge(Overlay child) {
        child.deletedRanges.forEach(this::clear);
        for (int tableIndex = 0; tableIndex < writesByTable.length; tableIndex++) {
            TreeMap<byte[], byte[]> rows = child.writesByTable[tableIndex];
            if (rows != null) {
                rows(tableIndex).putAll(rows);
            }
        }
    }

    /** Returns the writes as one batch: one write per key, sorted by table and key. */
    public WriteBatch toBatch() {
        WriteBatch batch = new WriteBatch();
        deletedRanges.forEach(range -> batch.deleteRange(range.table(), range.from(), range.to()));
        for (int tableIndex = 0; tableIndex < writesByTable.length; tableIndex++) {
            TreeMap<byte[], byte[]> rows = writesByTable[tableIndex];
            if (rows == null) {
                continue;
            }
            Table table = Tables.ALL.get(tableIndex);
            rows.forEach((key, value) -> {
                if (isDeleted(value)) {
                    batch.delete(table, key);
                } else {
                    batch.put(table, key, value);
                }
            });
        }
        return batch;
    }

    private Cursor merge(Table table, byte[] from, byte @Nullable [] to, boolean descending) {
        Cursor baseRows =
                withoutCleared(table, descending ? base.scanDescending(table, from, to) : base.scan(table, from, to));
        TreeMap<byte[], byte[]> rows = writesByTable[Tables.indexOf(table)];
        if (rows == null || (to != null && Arrays.compareUnsigned(from, to) >= 0)) {
            return baseRows;
        }
        NavigableMap<byte[], byte[]> range = to == null ? rows.tailMap(from, true) : rows.subMap(from, true, to, false);
        return range.isEmpty()
                ? baseRows
                : new MergeCursor(baseRows, descending ? range.descendingMap() : range, descending);
    }

    private boolean isCleared(Table table, byte[] key) {
        for (KeyRange range : deletedRanges) {
            if (range.table().equals(table) && range.contains(key)) {
                return true;
            }
        }
        return false;
    }

    private Cursor withoutCleared(Table table, Cursor baseRows) {
        return deletedRanges.stream().noneMatch(range -> range.table().equals(table))
                ? baseRows
                : new FilteredCursor(baseRows, key -> !isCleared(table, key));
    }

    private TreeMap<byte[], byte[]> rows(Table table) {
        return rows(Tables.indexOf(table));
    }

    private TreeMap<byte[], byte[]> rows(int tableIndex) {
        TreeMap<byte[], byte[]> rows = writesByTable[tableIndex];
        if (rows == null) {
            rows = new TreeMap<>(Arrays::compareUnsigned);
            writesByTable[tableIndex] = rows;
        }
        return rows;
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of generic types.
    private static @Nullable TreeMap<byte[], byte[]>[] newTables() {
        return new TreeMap[Tables.COUNT];
    }

    @SuppressWarnings("ArrayEquals")
    static boolean isDeleted(byte[] value) {
        return value == DELETED;
    }
}
