package io.meshkit.storage.rocksdb;

import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.Keys;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.Table;
import io.meshkit.storage.WriteBatch;
import io.meshkit.storage.WriteBatch.Delete;
import io.meshkit.storage.WriteBatch.DeleteRange;
import io.meshkit.storage.WriteBatch.Put;
import io.meshkit.storage.WriteBatch.Write;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompressionType;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link OrderedStore} that nodes use in production, backed by RocksDB.
 *
 * <p>Writes go to memory and, when a buffer fills or {@link #flush()} is called, to table files, atomically over all
 * tables. There is no write-ahead log: what a crash loses is replayed from the Raft log.
 *
 * <p>Closing refuses new calls at once, waits for running calls, flushes, and frees the database. Snapshots and cursors
 * that are still open after {@link RocksDbOptions#closeWaitMax()} are closed by force. Any later use throws
 * IllegalStateException.
 */
public final class RocksDbStore implements OrderedStore {
    private static final @Nullable Snapshot NO_SNAPSHOT = null;
    private static final Logger log = LoggerFactory.getLogger(RocksDbStore.class);
    private static final List<CompressionType> COMPRESSIONS =
            List.of(CompressionType.LZ4_COMPRESSION, CompressionType.NO_COMPRESSION);

    /** How often {@link #close} force-closes readers again, since a running call may just have opened a cursor. */
    private static final long CLOSE_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    final Database database;
    private final RocksDbOptions options;
    private final CountDownLatch freedLatch = new CountDownLatch(1);
    private final NativeRefCount refCount = new NativeRefCount("store", this::free);
    private final OpenReaders readers;
    private final TablePurge tablePurge;

    private RocksDbStore(Database database, RocksDbOptions options) {
        this.database = database;
        this.options = options;
        this.tablePurge = new TablePurge(database);
        this.readers = new OpenReaders(new ScanCompactions(database, refCount));
    }

    /** As {@link #open(Path, List, RocksDbOptions)}, with default limits. */
    public static RocksDbStore open(Path directory, List<Table> tables) {
        return open(directory, tables, RocksDbOptions.defaults());
    }

    /**
     * Opens the store, creating the directory and missing tables.
     *
     * @param tables all tables that the directory may hold, each name once
     * @throws StorageException if it is open elsewhere, is corrupted, or holds tables not in the list
     */
    public static RocksDbStore open(Path directory, List<Table> tables, RocksDbOptions options) {
        return open(directory, tables, options, COMPRESSIONS);
    }

    static RocksDbStore open(
            Path directory, List<Table> tables, RocksDbOptions options, List<CompressionType> compressions) {
        if (new HashSet<>(tables).size() != tables.size() || tables.contains(new Table("default"))) {
            throw new IllegalArgumentException(
                    "table names must be distinct, and none may be named default: " + tables);
        }
        return new RocksDbStore(Database.open(directory, List.copyOf(tables), options, compressions), options);
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        refCount.acquire();
        try {
            return database.db.get(database.handle(table), database.options.readOptions, key);
        } catch (RocksDBException e) {
            throw RocksDbErrors.toStorageException("read", database.directory, e);
        } finally {
            refCount.release();
        }
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return RocksDbCursor.open(
                database, readers, refCount, NO_SNAPSHOT, table, from, to, RocksDbCursor.Order.ASCENDING);
    }

    @Override
    public Cursor scanDescending(Table table, byte[] from, byte @Nullable [] to) {
        return RocksDbCursor.open(
                database, readers, refCount, NO_SNAPSHOT, table, from, to, RocksDbCursor.Order.DESCENDING);
    }

    @Override
    public StoreSnapshot snapshot() {
        return RocksDbSnapshot.open(database, readers, refCount);
    }

    @Override
    public void write(WriteBatch batch) {
        refCount.acquire();
        try (org.rocksdb.WriteBatch writes = new org.rocksdb.WriteBatch()) {
            for (Write write : batch.writes()) {
                add(writes, write);
            }
            database.db.write(database.options.writeOptions, writes);
        } catch (RocksDBException e) {
            throw RocksDbErrors.toStorageException("write", database.directory, e);
        } finally {
            refCount.release();
        }
    }

    private void add(org.rocksdb.WriteBatch writes, Write write) throws RocksDBException {
        ColumnFamilyHandle table = database.handle(write.table());
        switch (write) {
            case Put put -> writes.put(table, put.key(), put.value());
            case Delete delete -> writes.delete(table, delete.key());
            case DeleteRange range -> {
                if (!Keys.isEmptyRange(range.from(), range.to())) {
                    writes.deleteRange(table, range.from(), range.to());
                }
            }
        }
    }

    @Override
    public void flush() {
        run("flush", database::flush);
    }

    @Override
    public void checkpoint(Path directory) {
        refCount.acquire();
        try (Checkpoint checkpoint = Checkpoint.create(database.db)) {
            if (Files.exists(directory)) {
                throw new StorageException("cannot write the checkpoint: " + directory + " already exists");
            }
            // This also flushes, and it links the table files.
            checkpoint.createCheckpoint(directory.toString());
            DurableFiles.syncTree(directory);
            DurableFiles.sync(DurableFiles.parentOf(directory));
        } catch (RocksDBException e) {
            throw RocksDbErrors.toStorageException("write a checkpoint of", database.directory, e);
        } catch (IOException e) {
            throw RocksDbErrors.toStorageException("write the checkpoint", directory, e);
        } finally {
            refCount.release();
        }
    }

    @Override
    public void purgeOldValues(long request) {
        run("compact", () -> tablePurge.run(request, readers));
    }

    @Override
    public long lastPurge() {
        return tablePurge.last();
    }

    @Override
    public long compactionBytes() {
        return call("list the files of", () -> CompactionSpace.estimateBytes(database, options.backgroundJobs()));
    }

    /**
     * Verifies the checksums of all files. A concurrent {@link #close()} does not wait for the verification, which then
     * throws IllegalStateException.
     *
     * @param bytesRead receives the number of bytes read at each step
     */
    @Override
    public void verify(LongConsumer bytesRead) {
        try {
            bytesRead.accept(call("verify", database::verifyManifest));
            for (TableFile file : liveFiles()) {
                verify(file, bytesRead);
            }
        } catch (IOException e) {
            throw RocksDbErrors.toStorageException("verify", database.directory, e);
        }
    }

    private void verify(TableFile file, LongConsumer bytesRead) throws IOException {
        try {
            file.verify(bytes -> {
                refCount.requireOpen();
                bytesRead.accept(bytes);
            });
        } catch (CorruptionException e) {
            // A compaction may have replaced the file meanwhile.
            if (liveFiles().contains(file)) {
                throw e;
            }
        }
    }

    private List<TableFile> liveFiles() {
        return call("list the files of", () -> TableFile.listLive(database));
    }

    private interface Query<T> {
        T get() throws RocksDBException, IOException;
    }

    private interface Task {
        void run() throws RocksDBException, IOException;
    }

    /** Keeps the database open during the query. The action is the verb in the message of a failure. */
    private <T> T call(String action, Query<T> query) {
        refCount.acquire();
        try {
            return query.get();
        } catch (RocksDBException e) {
            throw RocksDbErrors.toStorageException(action, database.directory, e);
        } catch (IOException e) {
            throw RocksDbErrors.toStorageException(action, database.directory, e);
        } finally {
            refCount.release();
        }
    }

    private void run(String action, Task task) {
        var unused = call(action, () -> {
            task.run();
            return true;
        });
    }

    @Override
    public void close() {
        refCount.close();
        tablePurge.cancel();
        boolean interrupted = false;
        long waitNanos = options.closeWaitMax().toNanos();
        while (true) {
            try {
                if (freedLatch.await(waitNanos, TimeUnit.NANOSECONDS)) {
                    break;
                }
                int forciblyClosedCount = readers.closeAll();
                if (forciblyClosedCount > 0) {
                    log.warn(
                            "Closed the store {} with {} snapshots and cursors still in use; reads through them"
                                    + " will fail. No data is lost, and no action is needed",
                            database.directory,
                            forciblyClosedCount);
                }
                waitNanos = CLOSE_RETRY_NANOS;
            } catch (InterruptedException e) {
                interrupted = true;
                waitNanos = 0;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs once nothing uses the database any more. */
    private void free() {
        try {
            database.flush();
        } catch (RocksDBException e) {
            log.warn(
                    "Failed to flush the store {} while closing it; the next start replays the missing"
                            + " writes from the Raft log. Check this disk",
                    database.directory,
                    e);
        }
        database.close();
        freedLatch.countDown();
    }
}
