package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Setting.number;

import io.meshkit.storage.rocksdb.RocksDbOptions;
import java.util.List;

/**
 * Declares the {@code storage.*} settings (RocksDB tuning, free disk space and corruption checks), and reads their
 * values into {@link ServerConfig}. A scrub is a background verification of the checksums of all stored data.
 *
 * <p>A setting is declared with its key, unit, default, minimum, maximum and description. {@code hazard} documents the
 * risk of a bad value, and {@code reloadable} means that a change needs no restart.
 */
final class StorageSettings {
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;
    private static final long DAY_MS = 86_400_000;

    private StorageSettings() {}

    static final List<Setting> ALL = List.of(
            number(
                    "storage.block-cache-bytes",
                    "bytes",
                    64 * MIB,
                    MIB,
                    1024L * 1024 * MIB,
                    "Size of the store's block cache, including write buffers."),
            number(
                            "storage.write-buffer-bytes-max",
                            "bytes",
                            32 * MIB,
                            64 * KIB,
                            64L * 1024 * MIB,
                            "Maximum size of writes that are not yet flushed; at most storage.block-cache-bytes.")
                    .hazard("high: long replay at start; low: many small files"),
            number(
                            "storage.recent-rows-bytes-max",
                            "bytes",
                            32 * MIB,
                            0,
                            1024L * MIB,
                            "Size of the heap cache of recently read or written rows, used when applying the log.")
                    .zeroMeans("no cache"),
            number("storage.open-files-max", "files", 512, 16, 1_000_000, "Table files kept open."),
            number("storage.background-jobs", "threads", 2, 1, 64, "Concurrent flushes and compactions."),
            number(
                            "storage.free-bytes-min",
                            "bytes",
                            512 * MIB,
                            0,
                            1024L * 1024 * MIB,
                            "The node's disk is low when its free space is less than this plus the temporary space for"
                                    + " the next compactions (`meshkit_disk_compaction_bytes`). The leader then refuses"
                                    + " mutations that add data, until another quarter of this value is free. A"
                                    + " checkpoint is fetched from another member only if this much stays free.")
                    .zeroMeans("not checked")
                    .hazard("low: a write fails first, and halts the node")
                    .reloadable(),
            number(
                            "storage.free-check-interval-ms",
                            "ms",
                            1_000,
                            10,
                            60_000,
                            "How often free disk space is checked; a leader also polls the other members.")
                    .reloadable(),
            number(
                            "storage.scrub-interval-ms",
                            "ms",
                            DAY_MS,
                            0,
                            365 * DAY_MS,
                            "How often the node verifies the checksums of its store and its Raft log. The members take"
                                    + " turns within this interval.")
                    .zeroMeans("only on request")
                    .reloadable(),
            number(
                            "storage.scrub-bytes-per-second",
                            "bytes",
                            16 * MIB,
                            0,
                            1024L * 1024 * MIB,
                            "Maximum rate at which a scrub reads.")
                    .zeroMeans("no limit")
                    .hazard("high: a scrub slows down writes; low: a restart interrupts it, and it begins again")
                    .reloadable(),
            number(
                            "storage.hash-check-interval-ms",
                            "ms",
                            3_600_000,
                            0,
                            365 * DAY_MS,
                            "How often the node compares the hash of its records with those of the other members.")
                    .zeroMeans("never")
                    .hazard("low: each voter reads all records for every check")
                    .reloadable());

    static ServerConfig.Scrubbing readScrubbing(ResolvedSettings values) {
        return new ServerConfig.Scrubbing(
                values.number("storage.scrub-interval-ms"),
                values.number("storage.scrub-bytes-per-second"),
                values.number("storage.hash-check-interval-ms"));
    }

    static ServerConfig.Storage readStorage(ResolvedSettings values, List<String> problems) {
        return new ServerConfig.Storage(
                options(values, problems),
                values.number("storage.recent-rows-bytes-max"),
                values.number("storage.free-bytes-min"),
                values.number("storage.free-check-interval-ms"));
    }

    private static RocksDbOptions options(ResolvedSettings values, List<String> problems) {
        long cacheBytes = values.number("storage.block-cache-bytes");
        long writeBufferBytes = values.number("storage.write-buffer-bytes-max");
        if (writeBufferBytes > cacheBytes) {
            problems.add("storage.write-buffer-bytes-max must be at most storage.block-cache-bytes (" + cacheBytes
                    + "), but is " + writeBufferBytes);
        }
        return new RocksDbOptions(
                cacheBytes,
                Math.min(cacheBytes, writeBufferBytes),
                (int) values.number("storage.open-files-max"),
                (int) values.number("storage.background-jobs"),
                RocksDbOptions.defaults().closeWaitMax());
    }
}
