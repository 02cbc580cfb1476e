package io.meshkit.storage.rocksdb;

import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;

/**
 * Compacts all tables completely, so that no file has a value that was replaced or deleted. A file in the store's directory
 * remembers that. Checkpoints lack this file, because they may have been written before the compaction. Thread-safe.
 */
final class TablePurge {
    private static final String FILE = "PURGED";
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Database database;

    // Guarded by this.
    private @Nullable CompactRangeOptions running;
    private boolean isCancelled;

    TablePurge(Database database) {
        this.database = database;
    }

    long last() {
        try {
            return Long.parseLong(
                    Files.readString(database.directory.resolve(FILE)).strip());
        } catch (IOException | NumberFormatException missingOrDamaged) {
            return 0;
        }
    }

    void run(long request, OpenReaders readers) throws RocksDBException, IOException {
        // A compaction keeps every value that an open snapshot can see.
        awaitClosed(readers);
        database.flush();
        try (CompactRangeOptions options = new CompactRangeOptions()) {
            options.setExclusiveManualCompaction(false)
                    .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce);
            setRunning(options);
            try {
                for (ColumnFamilyHandle table : database.handles) {
                    requireSpace(database.db.getLongProperty(table, "rocksdb.live-sst-files-size"));
                    database.db.compactRange(table, null, null, options);
                }
            } finally {
                setRunning(null);
            }
        }
        // RocksDB deletes a replaced file only once no cursor uses it.
        awaitClosed(readers);
        DurableFiles.replace(database.directory.resolve(FILE), Long.toString(request));
    }

    private static void awaitClosed(OpenReaders readers) {
        for (BooleanSupplier areClosed = readers.whetherClosed(); !areClosed.getAsBoolean(); ) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** RocksDB stops all writes if a compaction fills the disk. */
    private void requireSpace(long bytes) throws IOException {
        if (Files.getFileStore(database.directory).getUsableSpace() < bytes) {
            throw new IOException("the disk has no room for a copy of a table of " + bytes + " bytes");
        }
    }

    private synchronized void setRunning(@Nullable CompactRangeOptions options) {
        running = options;
        if (isCancelled) {
            cancel();
        }
    }

    /** Makes a running or later compaction fail, so that the store can close. */
    synchronized void cancel() {
        isCancelled = true;
        if (running != null) {
            running.setCanceled(true);
        }
    }
}
