package io.meshkit.storage.memory;

import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.Table;
import io.meshkit.storage.WriteBatch;
import java.nio.file.Path;
import java.util.List;

/**
 * An in-memory {@link OrderedStore} for tests and simulations. Its tables are immutable trees, so snapshots cost
 * nothing.
 *
 * <p>{@link #simulateCrash()} simulates a crash, which loses every write since the last flush. RocksDB may also flush on its
 * own after any batch; to simulate that, flush after the batch. Thread-safe.
 */
public final class MemoryStore extends MemoryView implements OrderedStore {
    private volatile TableTrees currentTables;
    private volatile TableTrees flushedTables;
    private volatile boolean closed;

    private MemoryStore(TableTrees tables) {
        currentTables = tables;
        flushedTables = tables;
    }

    public static MemoryStore create(List<Table> tables) {
        return new MemoryStore(TableTrees.empty(tables));
    }

    /**
     * A new store with a checkpoint's content.
     *
     * @throws io.meshkit.storage.StorageException if the checkpoint cannot be read, is damaged, or holds other tables
     */
    public static MemoryStore restore(Path checkpoint, List<Table> tables) {
        MemoryStore store = create(tables);
        store.write(CheckpointFile.read(checkpoint, store.currentTables.names()));
        store.flush();
        return store;
    }

    /** Closes this store and returns a new one with the state of the last flush, as after a crash and restart. */
    public synchronized MemoryStore simulateCrash() {
        closed = true;
        return new MemoryStore(flushedTables);
    }

    @Override
    TableTrees tables() {
        requireOpenStore();
        return currentTables;
    }

    @Override
    void requireOpenStore() {
        if (closed) {
            throw new IllegalStateException("the store is closed");
        }
    }

    @Override
    public synchronized void write(WriteBatch batch) {
        currentTables = tables().withBatch(batch);
    }

    @Override
    public StoreSnapshot snapshot() {
        return new Snapshot(tables());
    }

    @Override
    public synchronized void flush() {
        flushedTables = tables();
    }

    @Override
    public void checkpoint(Path directory) {
        TableTrees tables;
        synchronized (this) {
            flush();
            tables = flushedTables;
        }
        CheckpointFile.write(directory, tables);
    }

    @Override
    public long compactionBytes() {
        requireOpenStore();
        return 0;
    }

    @Override
    public synchronized void close() {
        closed = true;
    }

    private final class Snapshot extends MemoryView implements StoreSnapshot {
        private final TableTrees tables;
        private volatile boolean released;

        Snapshot(TableTrees tables) {
            this.tables = tables;
        }

        @Override
        TableTrees tables() {
            if (released) {
                throw new IllegalStateException("the snapshot is closed");
            }
            requireOpenStore();
            return tables;
        }

        /** Fails once the store is closed, to behave like a RocksDB snapshot, which cannot outlive its store. */
        @Override
        void requireOpenStore() {
            MemoryStore.this.requireOpenStore();
        }

        @Override
        public void close() {
            released = true;
        }
    }
}
