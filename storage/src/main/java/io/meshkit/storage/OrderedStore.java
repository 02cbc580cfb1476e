package io.meshkit.storage;

import java.nio.file.Path;
import java.util.function.LongConsumer;

/**
 * The embedded key-value store that holds a replica's state: a set of tables sorted by key, with atomic write batches,
 * consistent snapshots, and checkpoints on disk.
 *
 * <p>A write is not durable at once. A crash may lose the latest batches, but always whole batches and in all tables
 * alike, and none from before the last {@link #flush()} or {@link #checkpoint}. The caller replays later batches from
 * the Raft log.
 *
 * <p>One thread may write while any number read. Reads on the store itself see the newest batch; take a snapshot for
 * several consistent reads.
 */
public interface OrderedStore extends StoreView, AutoCloseable {
    /**
     * Applies the batch atomically.
     *
     * @throws StorageException if that fails; then nothing of the batch is visible
     */
    void write(WriteBatch batch);

    StoreSnapshot snapshot();

    /** Makes everything written so far durable. Idempotent. */
    void flush();

    /**
     * Writes a durable, self-contained copy of the current state.
     *
     * @param directory must not exist; its parent must
     * @throws StorageException if it exists or cannot be written
     */
    void checkpoint(Path directory);

    /**
     * Reads all of the store's files and verifies their checksums, which is slow.
     *
     * @param bytesRead receives the size of each chunk that was read; it may block to limit the rate, or throw to
     *     cancel
     * @throws CorruptionException naming the first damaged or missing file
     */
    default void verify(LongConsumer bytesRead) {}

    /**
     * Rewrites the store's files without the values that were replaced or deleted, which is slow. Open snapshots delay it.
     *
     * @param request is remembered until the store is copied; see {@link #lastPurge}
     * @throws StorageException if that fails, or the disk has too little space for it
     */
    default void purgeOldValues(long request) {}

    /** Returns the argument of the last finished {@link #purgeOldValues} on these files, or 0. A store without files needs none. */
    default long lastPurge() {
        return Long.MAX_VALUE;
    }

    /** Returns the extra disk space that compaction may need temporarily, in bytes. This call is cheap. */
    long compactionBytes();

    @Override
    void close();
}
