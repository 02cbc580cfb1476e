package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Section.DAY_MS;
import static io.meshkit.server.runtime.config.Section.KIB;
import static io.meshkit.server.runtime.config.Section.MIB;

import io.meshkit.storage.rocksdb.RocksDbOptions;
import java.util.List;

/** The {@code storage.*} settings: RocksDB tuning, free disk space and corruption checks. */
public final class StorageSettings {

    static final Section ALL = new Section();

    public static final Setting<Long> BLOCK_CACHE_BYTES = ALL.number(
                    "storage.block-cache-bytes", "bytes", 64 * MIB, MIB, 1024L * 1024 * MIB)
            .means("Size of the store's block cache, including write buffers.");
    public static final Setting<Long> WRITE_BUFFER_BYTES_MAX = ALL.number(
                    "storage.write-buffer-bytes-max", "bytes", 32 * MIB, 64 * KIB, 64L * 1024 * MIB)
            .means("Maximum size of writes that are not yet flushed; at most storage.block-cache-bytes.")
            .hazard("high: long replay at start; low: many small files");
    public static final Setting<Long> RECENT_ROWS_BYTES_MAX = ALL.number(
                    "storage.recent-rows-bytes-max", "bytes", 32 * MIB, 0, 1024L * MIB)
            .means("Size of the heap cache of recently read or written rows, used when applying the log.")
            .zeroMeans("no cache");
    public static final Setting<Integer> OPEN_FILES_MAX =
            ALL.integer("storage.open-files-max", "files", 512, 16, 1_000_000).means("Table files kept open.");
    public static final Setting<Integer> BACKGROUND_JOBS =
            ALL.integer("storage.background-jobs", "threads", 2, 1, 64).means("Concurrent flushes and compactions.");
    public static final Setting<Long> FREE_BYTES_MIN = ALL.number(
                    "storage.free-bytes-min", "bytes", 512 * MIB, 0, 1024L * 1024 * MIB)
            .means("The node's disk is low when its free space is less than this plus the temporary space for the next"
                    + " compactions (`meshkit_disk_compaction_bytes`). The leader then refuses mutations that"
                    + " add data, until another quarter of this value is free. A checkpoint is fetched from"
                    + " another member only if this much stays free.")
            .zeroMeans("not checked")
            .hazard("low: a write fails first, and halts the node")
            .reloadable();
    public static final Setting<Long> FREE_CHECK_INTERVAL_MS = ALL.number(
                    "storage.free-check-interval-ms", "ms", 1_000, 10, 60_000)
            .means("How often free disk space is checked; a leader also polls the other members.")
            .reloadable();
    public static final Setting<Long> SCRUB_INTERVAL_MS = ALL.number(
                    "storage.scrub-interval-ms", "ms", DAY_MS, 0, 365 * DAY_MS)
            .means("How often the node verifies the checksums of its store and its Raft log. The members take turns"
                    + " within this interval.")
            .zeroMeans("only on request")
            .reloadable();
    public static final Setting<Long> SCRUB_BYTES_PER_SECOND = ALL.number(
                    "storage.scrub-bytes-per-second", "bytes", 16 * MIB, 0, 1024L * 1024 * MIB)
            .means("Maximum rate at which a scrub reads.")
            .zeroMeans("no limit")
            .hazard("high: a scrub slows down writes; low: a restart interrupts it, and it begins again")
            .reloadable();
    public static final Setting<Long> HASH_CHECK_INTERVAL_MS = ALL.number(
                    "storage.hash-check-interval-ms", "ms", 3_600_000, 0, 365 * DAY_MS)
            .means("How often the node compares the hash of its records with those of the other members.")
            .zeroMeans("never")
            .hazard("low: each voter reads all records for every check")
            .reloadable();

    private StorageSettings() {}

    static RocksDbOptions options(ResolvedSettings values, List<String> problems) {
        long cacheBytes = values.get(BLOCK_CACHE_BYTES);
        long writeBufferBytes = values.get(WRITE_BUFFER_BYTES_MAX);
        if (writeBufferBytes > cacheBytes) {
            problems.add("storage.write-buffer-bytes-max must be at most storage.block-cache-bytes (" + cacheBytes
                    + "), but is " + writeBufferBytes);
        }
        return new RocksDbOptions(
                cacheBytes,
                Math.min(cacheBytes, writeBufferBytes),
                values.get(OPEN_FILES_MAX),
                values.get(BACKGROUND_JOBS),
                RocksDbOptions.defaults().closeWaitMax());
    }
}
