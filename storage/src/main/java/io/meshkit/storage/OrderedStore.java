package io.meshkit.storage;

import java.nio.file.Path;
import java.util.function.LongConsumer;

/**
 * A set of ordered tables with atomic batches, consistent snapshots and checkpoints.
 *
 * <p>Invariant: after a crash the store shows the state after some complete batch, at or after the last
 * {@link #flush()} or {@link #checkpoint}, and the same batch for all tables. Later batches must be replayed by the
 * user of the store (from the Raft log).
 *
 * <p>Thread: one writer; any number of readers. Reads on the store itself see the newest batch; readers that need
 * several consistent reads take a snapshot.
 */
public interface OrderedStore extends StoreView, AutoCloseable {
    /**
     * Applies the batch atomically.
     *
     * @throws StorageException if that fails; then nothing of the batch is visible
     */
    void write(WriteBatch batch);

    /** A snapshot of the current state. */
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
     * Reads all of the store's files and verifies their checksums. Slow. A store without files has nothing to verify.
     *
     * @param bytesRead told the size of each piece that was read; it may wait to limit the rate, or throw to cancel
     * @throws CorruptionException naming the first damaged or missing file
     */
    default void verify(LongConsumer bytesRead) {}

    /**
     * Additional disk space, in bytes, that the store may need temporarily to compact its files. 0 if it has no files.
     * Quick.
     */
    long compactionBytes();

    @Override
    void close();
}
