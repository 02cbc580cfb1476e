package io.meshkit.raft.ratis;

import io.meshkit.raft.ApplyProgress;
import io.meshkit.raft.StateFunction;
import io.meshkit.storage.OrderedStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes purged content from this member's files: it deletes the Raft log up to the present, and has the store rewritten.
 * The state says how often that was needed, and the store how often it was done, so a member that was down catches up.
 * One background thread calls {@link #sweep} periodically.
 */
final class FileEraser {
    private static final Logger LOG = LoggerFactory.getLogger(FileEraser.class);
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final StateFunction state;
    private final LiveStore liveStore;
    private final ApplyProgress progress;
    private final RaftLog log;
    private final Supplier<CompletableFuture<Void>> createSnapshot;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    private volatile long nextCheckNanos = System.nanoTime();

    /** The applied index at which nothing was left to do. */
    private volatile long checkedIndex = -1;

    /** The request that is being served, and the index by which the state had made it. Only the running thread uses them. */
    private long request;

    private long requestIndex;

    FileEraser(
            StateFunction state,
            LiveStore liveStore,
            ApplyProgress progress,
            RaftLog log,
            Supplier<CompletableFuture<Void>> createSnapshot) {
        this.state = state;
        this.liveStore = liveStore;
        this.progress = progress;
        this.log = log;
        this.createSnapshot = createSnapshot;
    }

    void sweep(long nowNanos) {
        if (nowNanos - nextCheckNanos < 0 || progress.applied().index() == checkedIndex || isRunning.getAndSet(true)) {
            return;
        }
        nextCheckNanos = nowNanos + CHECK_NANOS;
        // Even the check reads the disk, which must not hold up the other periodic tasks if it hangs.
        Thread.ofPlatform().name("file-eraser").daemon().start(() -> {
            try {
                liveStore.withStore(this::eraseIfNeeded);
            } catch (RuntimeException e) {
                nextCheckNanos = System.nanoTime() + RETRY_NANOS;
                if (request > 0 && !liveStore.isClosed()) {
                    LOG.warn(
                            "Failed to remove purged content from this node's files; will retry. If this repeats, check the disk and its free space",
                            e);
                }
            } finally {
                isRunning.set(false);
            }
        });
    }

    private void eraseIfNeeded(OrderedStore store) {
        long index = progress.applied().index();
        long needed = state.erasures(store);
        if (needed == 0 || needed <= store.lastErasure()) {
            checkedIndex = index;
            return;
        }
        if (needed != request) {
            request = needed;
            requestIndex = progress.applied().index();
        }
        createSnapshot.get().join();
        // A leader's snapshot stays behind while a follower that responds still needs the entries.
        if (progress.snapshot().index() >= requestIndex) {
            log.purge(requestIndex).join();
            store.eraseOldValues(request);
            request = 0;
            LOG.info("Removed purged content from this node's files");
        }
    }
}
