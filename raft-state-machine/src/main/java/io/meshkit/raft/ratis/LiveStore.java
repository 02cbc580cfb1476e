package io.meshkit.raft.ratis;

import io.meshkit.domain.kernel.StateRows;
import io.meshkit.storage.ForwardingView;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreSnapshot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Holds the Raft member's current store, and lets a snapshot install replace it while reads are in progress.
 *
 * <p>It counts the readers of each store and closes a replaced one only after the last has finished, because closing
 * RocksDB under an open snapshot would crash the process. Reads are thread-safe; {@link #replace} and {@link #close}
 * must not run concurrently.
 */
final class LiveStore implements AutoCloseable {
    /** Held during a checkpoint, and while a large log entry is being written in several batches (parts). */
    private final ReentrantLock checkpointLock = new ReentrantLock(true);

    private final Set<Path> checkpoints = ConcurrentHashMap.newKeySet();

    private volatile Generation currentGeneration;

    LiveStore(OrderedStore store) {
        this.currentGeneration = new Generation(store);
    }

    /** Returns the current store without counting a reference. Only for the apply thread, which also replaces it. */
    OrderedStore storeForWriting() {
        return currentGeneration.store;
    }

    /** A snapshot that stays valid when the store is replaced. */
    StoreSnapshot snapshot() {
        Generation generation = acquire();
        try {
            return new CountedSnapshot(generation.store.snapshot(), generation);
        } catch (RuntimeException e) {
            generation.release();
            throw e;
        }
    }

    /** Runs the work on the current store, which stays open meanwhile. */
    void withStore(Consumer<OrderedStore> work) {
        Generation generation = acquire();
        try {
            work.accept(generation.store);
        } finally {
            generation.release();
        }
    }

    /** Blocks checkpoints until {@link #endMultiBatchEntry}. Called before each batch but the last of a large entry. */
    void beginMultiBatchEntry() {
        if (!checkpointLock.isHeldByCurrentThread()) {
            checkpointLock.lock();
        }
    }

    /** Allows checkpoints again. Does nothing if the entry was written in one batch. */
    void endMultiBatchEntry() {
        if (checkpointLock.isHeldByCurrentThread()) {
            checkpointLock.unlock();
        }
    }

    /**
     * Writes a checkpoint (a copy of the store's files, which shares its table files), and then verifies the store. A
     * checkpoint never contains a partly applied log entry, because a member that installed it would not have that entry in
     * its log, and could not apply the rest.
     *
     * @throws io.meshkit.storage.CorruptionException if the store is damaged; the checkpoint must then be discarded
     * @throws StorageException if an entry that a restart interrupted is still only partly applied
     */
    void checkpoint(Path directory) {
        checkpointLock.lock();
        try {
            withStore(store -> {
                if (StateRows.hasPartialEntry(store)) {
                    throw new StorageException("the store is in the middle of applying a log entry; try again");
                }
                checkpoints.removeIf(Files::notExists);
                store.checkpoint(directory);
                checkpoints.add(directory);
            });
        } finally {
            checkpointLock.unlock();
        }
        verify(bytes -> {});
    }

    /** Returns the checkpoints that may not have been deleted yet, including one that is being written. */
    List<Path> checkpoints() {
        checkpointLock.lock();
        try {
            return List.copyOf(checkpoints);
        } finally {
            checkpointLock.unlock();
        }
    }

    /**
     * Runs {@link OrderedStore#verify}. If the store is replaced meanwhile, it starts over with the new one, so that a
     * slow verification does not keep the old one on disk.
     */
    void verify(LongConsumer bytesRead) {
        while (true) {
            Generation generation = acquire();
            try {
                generation.store.verify(bytes -> {
                    bytesRead.accept(bytes);
                    if (generation != currentGeneration) {
                        throw new StorageException(
                                "the store was replaced by a snapshot from another member; try again");
                    }
                });
                return;
            } catch (StorageException e) {
                if (generation == currentGeneration) {
                    throw e;
                }
            } finally {
                generation.release();
            }
        }
    }

    /** Makes the other store the live one. The old one is closed when it has no more readers, and then the action runs. */
    void replace(OrderedStore newStore, Runnable afterOldIsClosed) {
        Generation oldGeneration = currentGeneration;
        oldGeneration.afterClose = afterOldIsClosed;
        currentGeneration = new Generation(newStore);
        oldGeneration.release();
    }

    /** Refuses new readers and closes the store, which itself waits for its open readers. Idempotent. */
    @Override
    public void close() {
        currentGeneration.retire();
    }

    boolean isClosed() {
        return currentGeneration.retired.get();
    }

    private Generation acquire() {
        while (true) {
            Generation generation = currentGeneration;
            if (generation.tryAcquire()) {
                return generation;
            }
            if (generation == currentGeneration) {
                throw new StorageException("the store is closed, because this node is stopping; retry on another node");
            }
        }
    }

    /** One store and its reference count. Being the current store counts as one reference. */
    private static final class Generation {
        private final OrderedStore store;
        private final AtomicLong referenceCount = new AtomicLong(1);
        private final AtomicBoolean retired = new AtomicBoolean();
        private final AtomicBoolean closed = new AtomicBoolean();
        private volatile Runnable afterClose = () -> {};

        Generation(OrderedStore store) {
            this.store = store;
        }

        boolean tryAcquire() {
            while (true) {
                long count = referenceCount.get();
                if (count == 0 || retired.get()) {
                    return false;
                }
                if (referenceCount.compareAndSet(count, count + 1)) {
                    return true;
                }
            }
        }

        void retire() {
            if (retired.compareAndSet(false, true)) {
                closeOnce();
            }
        }

        void release() {
            if (referenceCount.decrementAndGet() == 0) {
                closeOnce();
            }
        }

        private void closeOnce() {
            if (closed.compareAndSet(false, true)) {
                store.close();
                afterClose.run();
            }
        }
    }

    private static final class CountedSnapshot extends ForwardingView implements StoreSnapshot {
        private final StoreSnapshot snapshot;
        private final Generation generation;
        private final AtomicBoolean closed = new AtomicBoolean();

        CountedSnapshot(StoreSnapshot snapshot, Generation generation) {
            super(snapshot);
            this.snapshot = snapshot;
            this.generation = generation;
        }

        @Override
        public Object contentId() {
            return snapshot.contentId();
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                try {
                    snapshot.close();
                } finally {
                    generation.release();
                }
            }
        }
    }
}
