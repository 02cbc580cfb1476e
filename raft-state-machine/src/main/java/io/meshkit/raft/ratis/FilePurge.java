package io.meshkit.raft.ratis;

import io.meshkit.raft.ApplyProgress;
import io.meshkit.raft.StateFunction;
import io.meshkit.raft.log.LogSize;
import io.meshkit.storage.OrderedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes purged content from this member's files: it deletes the Raft log up to the present, has the store rewritten, and
 * waits for the checkpoints that share the old files.
 * The state says how often that was needed, and the store how often it was done, so a member that was down catches up.
 * One background thread calls {@link #sweep} periodically.
 */
final class FilePurge {
    private static final Logger LOG = LoggerFactory.getLogger(FilePurge.class);
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int PADDING_MISSING_MAX = 8;

    private final StateFunction state;
    private final LiveStore liveStore;
    private final ApplyProgress progress;
    private final RaftLog log;
    private final Path logDirectory;
    private final Supplier<CompletableFuture<Void>> createSnapshot;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    private volatile long nextCheckNanos = System.nanoTime();

    /** The applied index at which nothing was left to do. */
    private volatile long checkedIndex = -1;

    /** The request that is being served, and the index by which the state had made it. Only the running thread uses them. */
    private long request;

    private long requestIndex;
    private List<Path> oldCheckpoints = List.of();

    private volatile long completed;
    private volatile BooleanSupplier appendPadding = () -> false;

    FilePurge(
            StateFunction state,
            LiveStore liveStore,
            ApplyProgress progress,
            RaftLog log,
            Path logDirectory,
            Supplier<CompletableFuture<Void>> createSnapshot) {
        this.state = state;
        this.liveStore = liveStore;
        this.progress = progress;
        this.log = log;
        this.logDirectory = logDirectory;
        this.createSnapshot = createSnapshot;
    }

    /** See {@link Replica#purgesCompleted}. */
    long completed() {
        return completed;
    }

    /** See {@link Replica#setLogPadding}. */
    void setPadding(BooleanSupplier append) {
        appendPadding = append;
    }

    void sweep(long nowNanos) {
        if (nowNanos - nextCheckNanos < 0 || progress.applied().index() == checkedIndex || isRunning.getAndSet(true)) {
            return;
        }
        nextCheckNanos = nowNanos + CHECK_NANOS;
        // Even the check reads the disk, which must not hold up the other periodic tasks if it hangs.
        Thread.ofPlatform().name("file-purge").daemon().start(() -> {
            try {
                liveStore.withStore(this::purgeIfNeeded);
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

    private void purgeIfNeeded(OrderedStore store) {
        long index = progress.applied().index();
        long needed = state.purges(store);
        if (needed > store.lastPurge()) {
            if (needed != request) {
                request = needed;
                requestIndex = progress.applied().index();
            }
            if (!deleteLog()) {
                return;
            }
            store.purgeOldValues(needed);
            oldCheckpoints = liveStore.checkpoints();
        }
        if (oldCheckpoints.stream().anyMatch(Files::exists)) {
            return;
        }
        if (request > 0) {
            request = 0;
            LOG.info("Removed purged content from this node's files");
        }
        completed = needed;
        checkedIndex = index;
    }

    /** Returns true if no log file is left that has an entry up to the request's index. */
    private boolean deleteLog() {
        // Ratis deletes only whole files, and never the last one. Padding stops if it does not arrive in this log.
        for (int missing = 0; fileStarts().noneMatch(start -> start > requestIndex); ) {
            long nextIndex = log.getNextIndex();
            if (missing == PADDING_MISSING_MAX || !appendPadding.getAsBoolean()) {
                return false;
            }
            missing = log.getNextIndex() == nextIndex ? missing + 1 : 0;
        }
        createSnapshot.get().join();
        // A leader's snapshot stays behind while a follower that responds still needs the entries.
        if (progress.snapshot().index() > requestIndex) {
            log.purge(progress.snapshot().index()).join();
        }
        return fileStarts().noneMatch(start -> start <= requestIndex);
    }

    private Stream<Long> fileStarts() {
        try {
            return LogSize.firstIndexes(logDirectory).stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
