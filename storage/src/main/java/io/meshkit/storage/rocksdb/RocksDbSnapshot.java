package io.meshkit.storage.rocksdb;

import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.Table;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * A {@link StoreSnapshot} backed by a native RocksDB snapshot. Reference counts prevent the use of freed native
 * objects: the snapshot holds a reference to the store, and is freed only when it and all its cursors are closed.
 */
final class RocksDbSnapshot implements StoreSnapshot {
    private final Database database;
    /** The store's open cursors and snapshots, which closing the store force-closes. */
    private final OpenReaders readers;

    private final NativeRefCount storeRefCount;
    private final Snapshot snapshot;
    private final ReadOptions readOptions;
    private final NativeRefCount refCount = new NativeRefCount("snapshot", this::free);

    /** The caller must have acquired a reference to the store; this snapshot releases it when it is freed. */
    private RocksDbSnapshot(Database database, OpenReaders readers, NativeRefCount storeRefCount) {
        this.database = database;
        this.readers = readers;
        this.storeRefCount = storeRefCount;
        this.snapshot = database.db.getSnapshot();
        this.readOptions = new ReadOptions().setSnapshot(snapshot);
    }

    static RocksDbSnapshot open(Database database, OpenReaders readers, NativeRefCount storeRefCount) {
        storeRefCount.acquire();
        RocksDbSnapshot newSnapshot = new RocksDbSnapshot(database, readers, storeRefCount);
        readers.add(newSnapshot.refCount);
        return newSnapshot;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        refCount.acquire();
        try {
            return database.db.get(database.handle(table), readOptions, key);
        } catch (RocksDBException e) {
            throw RocksDbErrors.toStorageException("read", database.directory, e);
        } finally {
            refCount.release();
        }
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return RocksDbCursor.open(
                database, readers, refCount, snapshot, table, from, to, RocksDbCursor.Order.ASCENDING);
    }

    @Override
    public Cursor scanDescending(Table table, byte[] from, byte @Nullable [] to) {
        return RocksDbCursor.open(
                database, readers, refCount, snapshot, table, from, to, RocksDbCursor.Order.DESCENDING);
    }

    @Override
    public Object contentId() {
        refCount.acquire();
        try {
            return new ContentId(database, snapshot.getSequenceNumber());
        } finally {
            refCount.release();
        }
    }

    /** A cache key: snapshots of one database with the same sequence number have the same content. */
    private record ContentId(Database database, long sequenceNumber) {}

    @Override
    public void close() {
        refCount.close();
    }

    private void free() {
        readers.remove(refCount);
        Natives.close(readOptions);
        database.db.releaseSnapshot(snapshot);
        storeRefCount.release();
    }
}
