package io.meshkit.storage.memory;

import io.meshkit.storage.Cursor;
import io.meshkit.storage.EmptyCursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * The read methods that the in-memory store and its snapshots share. A subclass supplies the version of the
 * {@link TableTrees} to read.
 */
abstract class MemoryView implements StoreView {
    /**
     * Returns the tables to read.
     *
     * @throws IllegalStateException if this view is closed
     */
    abstract TableTrees tables();

    /** Throws IllegalStateException if the store is closed. Cursors may outlive a snapshot, but not the store. */
    abstract void requireOpenStore();

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        byte[] value = Treap.get(tables().root(table), key);
        return value == null ? null : value.clone();
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return scan(table, from, to, true);
    }

    @Override
    public Cursor scanDescending(Table table, byte[] from, byte @Nullable [] to) {
        return scan(table, from, to, false);
    }

    private Cursor scan(Table table, byte[] from, byte @Nullable [] to, boolean ascending) {
        Treap root = tables().root(table);
        return Keys.isEmptyRange(from, to)
                ? EmptyCursor.INSTANCE
                : new TreapCursor(root, from, to, ascending, this::requireOpenStore);
    }
}
