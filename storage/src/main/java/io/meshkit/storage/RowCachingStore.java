package io.meshkit.storage;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A write-through LRU cache of rows in front of another store. It speeds up the state machine, which usually reads a
 * row shortly before it changes it.
 *
 * <p>Only {@link #get} on the store itself uses the cache, and only for the given tables. Snapshots and scans read from
 * the underlying store. Cached gets and writes share one lock.
 */
public final class RowCachingStore extends ForwardingStore {
    /** Approximate memory for the objects and references of a cache entry, in addition to its row. */
    private static final int ENTRY_OVERHEAD_BYTES = 120;

    /** Marks a row that the store lacks, such as a setting that has its default. Compared by identity. */
    private static final byte[] ABSENT = new byte[0];

    private final List<Table> tables;
    private final long bytesMax;

    // The fields below are guarded by this, so that a get cannot cache a row that a write has just replaced.
    /** From the least to the most recently used. */
    private final LinkedHashMap<RowKey, byte[]> rows = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    private record RowKey(Table table, byte[] key) {
        @Override
        public boolean equals(Object other) {
            return other instanceof RowKey rowKey && table.equals(rowKey.table) && Arrays.equals(key, rowKey.key);
        }

        @Override
        public int hashCode() {
            return 31 * table.hashCode() + Arrays.hashCode(key);
        }
    }

    /**
     * @param store closed together with this one
     * @param tables the tables whose rows are cached
     * @param bytesMax the limit on keys, rows and estimated overhead; 0 disables the cache
     */
    public RowCachingStore(OrderedStore store, List<Table> tables, long bytesMax) {
        super(store);
        if (bytesMax < 0) {
            throw new IllegalArgumentException("bytesMax must be at least 0: " + bytesMax);
        }
        this.tables = tables;
        this.bytesMax = bytesMax;
    }

    /** Returns the current size of the cache, which {@code bytesMax} limits. */
    synchronized long bytes() {
        return bytes;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        return tables.contains(table) ? getCached(new RowKey(table, key)) : super.get(table, key);
    }

    private synchronized byte @Nullable [] getCached(RowKey rowKey) {
        byte[] cachedValue = rows.get(rowKey);
        if (cachedValue != null) {
            return cachedValue == ABSENT ? null : cachedValue.clone();
        }
        byte[] storedValue = super.get(rowKey.table, rowKey.key);
        cache(rowKey, storedValue == null ? ABSENT : storedValue);
        return storedValue;
    }

    @Override
    public synchronized void write(WriteBatch batch) {
        try {
            super.write(batch);
        } catch (RuntimeException e) {
            // The store's content is uncertain now, so later gets must read it again.
            evictAll();
            throw e;
        }
        for (WriteBatch.Write write : batch.writes()) {
            if (tables.contains(write.table())) {
                updateCache(write);
            }
        }
    }

    private void updateCache(WriteBatch.Write write) {
        switch (write) {
            case WriteBatch.Put put -> cache(new RowKey(put.table(), put.key()), put.value());
            case WriteBatch.Delete delete -> evict(new RowKey(delete.table(), delete.key()));
            // Evicting everything is acceptable, because the cached tables do not normally get range deletes.
            case WriteBatch.DeleteRange range -> evictAll();
        }
    }

    private void cache(RowKey rowKey, byte[] value) {
        evict(rowKey);
        if (size(rowKey, value) > bytesMax) {
            return;
        }
        rows.put(new RowKey(rowKey.table, rowKey.key.clone()), value == ABSENT ? ABSENT : value.clone());
        bytes += size(rowKey, value);
        while (bytes > bytesMax) {
            Map.Entry<RowKey, byte[]> oldest = rows.firstEntry();
            evict(oldest.getKey());
        }
    }

    private void evict(RowKey rowKey) {
        byte[] value = rows.remove(rowKey);
        if (value != null) {
            bytes -= size(rowKey, value);
        }
    }

    private synchronized void evictAll() {
        rows.clear();
        bytes = 0;
    }

    private static long size(RowKey rowKey, byte[] value) {
        return ENTRY_OVERHEAD_BYTES + rowKey.key.length + (long) value.length;
    }

    @Override
    public void close() {
        super.close();
        // A closed store rejects every get, so the cache must not serve any either.
        evictAll();
    }
}
