package io.meshkit.storage.rocksdb;

import java.time.Duration;

/**
 * The memory, file and concurrency limits of one RocksDB store.
 *
 * <p>Memory use is about {@code blockCacheBytes}, which includes the write buffers, plus what open cursors pin, plus
 * about 100 bytes per table file.
 *
 * @param blockCacheBytes data, index and filter blocks in memory, write buffers included; default 64 MiB, ≥ 1 MiB.
 *     Below twice writeBufferBytesMax, little room is left for caching reads.
 * @param writeBufferBytesMax writes not yet flushed, over all tables; default 32 MiB, ≥ 64 KiB, at most
 *     blockCacheBytes. Limits what a restart replays; a small value creates many small files.
 * @param openFilesMax table files kept open; default 512, ≥ 16
 * @param backgroundJobs concurrent flushes and compactions; default 2, ≥ 1
 * @param closeWaitMax how long close() waits for open snapshots and cursors before it closes them anyway, so that their
 *     users get IllegalStateException; default 5 s; 0 = does not wait
 */
public record RocksDbOptions(
        long blockCacheBytes, long writeBufferBytesMax, int openFilesMax, int backgroundJobs, Duration closeWaitMax) {

    private static final long KIB = 1024;
    private static final long MIB = 1024 * KIB;

    public RocksDbOptions {
        requireAtLeast("blockCacheBytes", blockCacheBytes, MIB);
        requireAtLeast("writeBufferBytesMax", writeBufferBytesMax, 64 * KIB);
        requireAtLeast("openFilesMax", openFilesMax, 16);
        requireAtLeast("backgroundJobs", backgroundJobs, 1);
        requireAtLeast("closeWaitMax in ms", closeWaitMax.toMillis(), 0);
        if (writeBufferBytesMax > blockCacheBytes) {
            throw new IllegalArgumentException("writeBufferBytesMax (" + writeBufferBytesMax
                    + ") must be at most blockCacheBytes (" + blockCacheBytes + ")");
        }
    }

    public static RocksDbOptions defaults() {
        return new RocksDbOptions(64 * MIB, 32 * MIB, 512, 2, Duration.ofSeconds(5));
    }

    private static void requireAtLeast(String name, long value, long minimum) {
        if (value < minimum) {
            throw new IllegalArgumentException(name + " must be at least " + minimum + ": " + value);
        }
    }
}
