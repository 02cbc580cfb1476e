package io.meshkit.storage.rocksdb;

import io.meshkit.storage.Table;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Tracks the open snapshots and cursors of a RocksDB store, so that closing the store can force them closed. It
 * also passes on how much the cursors have read. Thread-safe.
 */
final class OpenReaders {
    private final Set<NativeRefCount> openReaders = ConcurrentHashMap.newKeySet();
    private final ScanCompactions compactions;

    OpenReaders(ScanCompactions compactions) {
        this.compactions = compactions;
    }

    void recordScan(Table table, long rows) {
        compactions.recordScan(table, rows);
    }

    void add(NativeRefCount reader) {
        openReaders.add(reader);
    }

    void remove(NativeRefCount reader) {
        openReaders.remove(reader);
    }

    /** Returns a test of whether the readers that are open now have all been closed. */
    BooleanSupplier whetherClosed() {
        Set<NativeRefCount> openNow = Set.copyOf(openReaders);
        return () -> openNow.stream().noneMatch(openReaders::contains);
    }

    /** Closes all open snapshots and cursors, and returns their number. */
    int closeAll() {
        int closedCount = 0;
        for (NativeRefCount reader : openReaders) {
            reader.close();
            closedCount++;
        }
        return closedCount;
    }
}
