package io.meshkit.storage.rocksdb;

import io.meshkit.storage.Table;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.ReadOptions;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteOptions;

/**
 * Builds the tuned RocksDB option objects of one store, with its block cache and Bloom filter, and owns their native
 * memory. Each {@link Table.Usage} has its own compaction and block size. Must be closed after the database.
 */
final class NativeOptions implements AutoCloseable {
    private static final int AUTOMATIC_SHARD_BITS = -1;
    private static final boolean STRICT_CAPACITY_LIMIT = false;
    private static final double BLOOM_BITS_PER_KEY = 10; // About 1% false positives.
    private static final long ARENA_BLOCK_BYTES_MIN = 4 << 10;
    private static final long ARENA_BLOCK_BYTES_MAX = 1 << 20;
    private static final long INFO_LOG_BYTES_MAX = 4 << 20;
    private static final long INFO_LOGS_KEPT = 4;
    /** Writing SSTs in pieces of this size keeps the final sync short. */
    private static final long SYNC_EVERY_BYTES = 1 << 20;

    /**
     * The number of level-0 files (one per flush) that triggers a compaction; twice RocksDB's default. That halves the
     * rewriting of tables with random keys, while Bloom filters keep the extra files cheap to search.
     */
    private static final int FILES_PER_COMPACTION = 8;

    /**
     * The number of sorted runs of files that a scattered table may have before runs of similar size are merged. With
     * levelled compaction, every eight flushes of a few hundred KiB would rewrite the whole table, up to 256 MiB
     * (docs/adr/tuning.md).
     */
    private static final int RUNS_OF_SCATTERED_TABLES = 16;

    /** How many runs beyond that number slow writes down, and how many stop them, when compaction falls behind. */
    private static final int EXTRA_RUNS_BEFORE_SLOWDOWN = 16;

    private static final int EXTRA_RUNS_BEFORE_STOP = 32;

    /**
     * Delays RocksDB's rewrite of last-level files, which only drops sequence numbers. For an append-only table such as
     * the change journal, it would write every row twice; most rows are deleted before this delay ends.
     */
    private static final long REWRITE_AFTER_SECONDS = 24 * 3600;

    private static final int BLOCK_BYTES = 4 << 10;

    /** Each block is compressed by itself, so a larger one stores what neighbouring rows share only once. */
    private static final int APPENDED_BLOCK_BYTES = 32 << 10;

    private static final int INDEX_PARTITION_BYTES = 4 << 10;

    private static final double HIGH_PRIORITY_SHARE = 0.5; // The share of the cache for index and filter blocks.

    private final Deque<AutoCloseable> ownedResources = new ArrayDeque<>();
    final DBOptions dbOptions;
    private final Map<Table.Usage, ColumnFamilyOptions> optionsByUsage = new EnumMap<>(Table.Usage.class);
    final ReadOptions readOptions;
    final WriteOptions writeOptions;
    final FlushOptions flushOptions;

    NativeOptions(RocksDbOptions options, int tableCount, CompressionType compression) {
        LRUCache cache = closeWithThis(new LRUCache(
                options.blockCacheBytes(), AUTOMATIC_SHARD_BITS, STRICT_CAPACITY_LIMIT, HIGH_PRIORITY_SHARE));
        WriteBufferManager buffers = closeWithThis(new WriteBufferManager(options.writeBufferBytesMax(), cache));
        BloomFilter bloom = closeWithThis(new BloomFilter(BLOOM_BITS_PER_KEY));

        dbOptions = closeWithThis(databaseOptions())
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                // Without a write-ahead log, only an atomic flush makes all tables recover to the same write batch.
                .setAtomicFlush(true)
                .setParanoidChecks(true)
                .setWriteBufferManager(buffers)
                .setMaxOpenFiles(options.openFilesMax())
                .setMaxBackgroundJobs(options.backgroundJobs())
                .setBytesPerSync(SYNC_EVERY_BYTES)
                .setMaxLogFileSize(INFO_LOG_BYTES_MAX)
                .setKeepLogFileNum(INFO_LOGS_KEPT)
                .setStatsDumpPeriodSec(0);

        long writeBufferBytes = options.writeBufferBytesMax() / 2;
        // Every table holds at least one arena block: small blocks keep idle tables from using up the budget.
        long arenaBlockBytes = Math.clamp(
                writeBufferBytes / (8L * Math.max(1, tableCount)), ARENA_BLOCK_BYTES_MIN, ARENA_BLOCK_BYTES_MAX);
        for (Table.Usage usage : Table.Usage.values()) {
            int blockBytes = usage == Table.Usage.APPENDED ? APPENDED_BLOCK_BYTES : BLOCK_BYTES;
            optionsByUsage.put(
                    usage,
                    closeWithThis(compactionOptions(usage))
                            .setWriteBufferSize(writeBufferBytes)
                            .setArenaBlockSize(arenaBlockBytes)
                            .setCompressionType(compression)
                            .setTableFormatConfig(fileFormat(cache, bloom).setBlockSize(blockBytes)));
        }

        readOptions = closeWithThis(new ReadOptions());
        writeOptions = closeWithThis(new WriteOptions()).setDisableWAL(true);
        flushOptions = closeWithThis(new FlushOptions()).setWaitForFlush(true).setAllowWriteStall(true);
    }

    ColumnFamilyOptions forTable(Table requestedTable) {
        return Objects.requireNonNull(optionsByUsage.get(requestedTable.usage()));
    }

    private static BlockBasedTableConfig fileFormat(LRUCache cache, BloomFilter bloom) {
        return new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setFilterPolicy(bloom)
                // Partitioned index and filter: for a large file, the unpartitioned ones would each take a megabyte of
                // the cache, evict one another, and have to be read and decompressed again for every lookup in the
                // file.
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setMetadataBlockSize(INDEX_PARTITION_BYTES)
                .setPinTopLevelIndexAndFilter(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    private static ColumnFamilyOptions compactionOptions(Table.Usage usage) {
        return switch (usage) {
            case UPDATED, APPENDED -> tableOptions().setLevel0FileNumCompactionTrigger(FILES_PER_COMPACTION);
            case SCATTERED ->
                tableOptions()
                        .setCompactionStyle(CompactionStyle.UNIVERSAL)
                        .setLevel0FileNumCompactionTrigger(RUNS_OF_SCATTERED_TABLES)
                        .setLevel0SlowdownWritesTrigger(RUNS_OF_SCATTERED_TABLES + EXTRA_RUNS_BEFORE_SLOWDOWN)
                        .setLevel0StopWritesTrigger(RUNS_OF_SCATTERED_TABLES + EXTRA_RUNS_BEFORE_STOP);
        };
    }

    /** Makes RocksDB record a checksum of each whole table file, for which the Java API has no setter. */
    private static DBOptions databaseOptions() {
        Properties options = new Properties();
        options.setProperty("file_checksum_gen_factory", "FileChecksumGenCrc32cFactory");
        return Objects.requireNonNull(
                DBOptions.getDBOptionsFromProps(options),
                "this build of RocksDB does not support the options " + options);
    }

    /** Returns column family options with the settings for which the Java API has no setter. */
    private static ColumnFamilyOptions tableOptions() {
        Properties options = new Properties();
        options.setProperty("bottommost_file_compaction_delay", Long.toString(REWRITE_AFTER_SECONDS));
        return Objects.requireNonNull(
                ColumnFamilyOptions.getColumnFamilyOptionsFromProps(options),
                "this build of RocksDB does not support the options " + options);
    }

    private <T extends AutoCloseable> T closeWithThis(T resource) {
        ownedResources.push(resource);
        return resource;
    }

    @Override
    public void close() {
        for (AutoCloseable resource : ownedResources) {
            Natives.close(resource);
        }
        ownedResources.clear();
    }
}
