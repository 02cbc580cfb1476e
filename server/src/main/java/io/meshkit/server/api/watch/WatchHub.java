package io.meshkit.server.api.watch;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Applied;
import io.meshkit.domain.StateMeta;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.security.admission.MessageSizes;
import io.meshkit.server.security.admission.TurnQueue;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.AuditEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The center of a node's watch implementation. The apply thread appends each entry of the journal (the change history,
 * with one entry per revision) to a shared buffer, the {@link Feed}, from which two dispatcher threads send it to the
 * watchers.
 *
 * <p>Watchers that need their initial state, or are behind the buffer, are served from the store on other threads, at
 * most {@link WatchLimits#catchUpsMax} at a time and round-robin by client. After a Raft snapshot is installed, the
 * buffer is empty and all watchers continue from the journal in the store. Thread-safe.
 */
public final class WatchHub implements ApplyListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchHub.class);
    private static final int DISPATCHERS = 2;

    /**
     * How many revisions are buffered while there are no watchers, for clients that fail over to this node. The number
     * is small, because the garbage collector would keep copying a full buffer that nobody reads.
     */
    static final int UNWATCHED_REVISIONS = 256;

    private static final int SMALL_ENTRY_BYTES = 4 << 10;
    private static final long SWEEP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Supplier<WatchLimits> limits;
    private final WatchMetrics metrics;
    private final Feed feed;
    private final List<WatchDispatcher> dispatchers = new ArrayList<>();
    private final AtomicInteger watcherCount = new AtomicInteger();
    private final PeerWatches peerWatches = new PeerWatches();
    private final AtomicLong lastSweepNanos = new AtomicLong(System.nanoTime());
    private volatile boolean snapshotInstalled;
    private volatile boolean closed;
    private final Replica replica;
    private final StoreReader reader;
    private final Executor executor;

    /**
     * Creates the hub without starting it.
     *
     * @param storeExecutor runs the reads from the store
     */
    public WatchHub(Supplier<WatchLimits> limits, WatchMetrics metrics, Replica replica, Executor storeExecutor) {
        this.limits = limits;
        this.metrics = metrics;
        this.replica = replica;
        this.executor = storeExecutor;
        WatchLimits initialLimits = limits.get();
        this.feed =
                new Feed(initialLimits.bufferRevisionsMax(), () -> limits.get().bufferBytesMax());
        int readsMax = initialLimits.catchUpsMax();
        int readsPerClientMax = readsMax;
        this.reader = new StoreReader(replica, feed, metrics, TurnQueue.withoutRefusals(readsMax, readsPerClientMax));
        for (int i = 0; i < DISPATCHERS; i++) {
            dispatchers.add(new WatchDispatcher(this, i));
        }
        metrics.registerGauges(this);
    }

    /** Starts the dispatcher threads. Until then, entries are only buffered. */
    public void start() {
        restartFeedAtStoreRevision();
        dispatchers.forEach(WatchDispatcher::start);
    }

    /** Frees buffered records that watchers are unlikely to need. They can still read them from the store. */
    void sweepIfDue(long nowNanos) {
        long lastNanos = lastSweepNanos.get();
        if (nowNanos - lastNanos >= SWEEP_INTERVAL_NANOS && lastSweepNanos.compareAndSet(lastNanos, nowNanos)) {
            feed.shrinkIfQuiet();
            reader.sweepCache();
        }
    }

    @Override
    public void onApplied(long index, Applied applied) {
        if (!applied.entries().isEmpty()) {
            boolean hasWatchers = hasWatchers();
            for (int i = 0; i < applied.entries().size(); i++) {
                AuditEntry entry = applied.entries().get(i);
                int bytes = applied.entryBytes().get(i);
                // The buffer assumes that an entry takes HEAP_PER_BYTE times its encoded size on the heap. Some take
                // far more, so measure the entry, unless it is small and there are no watchers.
                boolean shouldMeasure = hasWatchers || bytes > SMALL_ENTRY_BYTES;
                feed.add(
                        entry,
                        shouldMeasure
                                ? Math.max(bytes, MessageSizes.objectOverhead(entry) / Feed.HEAP_PER_BYTE)
                                : bytes,
                        hasWatchers);
            }
            if (!hasWatchers) {
                feed.trim(UNWATCHED_REVISIONS);
            }
            dispatchers.forEach(WatchDispatcher::entryApplied);
        }
    }

    @Override
    public boolean hasWatchers() {
        return watcherCount.get() > 0;
    }

    @Override
    public void onStateReplaced(long index) {
        snapshotInstalled = true;
        signal();
    }

    /** If a Raft snapshot has been installed since the last call, restarts the buffer at the store's revision. */
    void refreshIfReplaced() {
        if (snapshotInstalled) {
            snapshotInstalled = false;
            restartFeedAtStoreRevision();
        }
    }

    private void restartFeedAtStoreRevision() {
        try (StoreSnapshot snapshot = replica.snapshot()) {
            feed.skipTo(StateMeta.revision(snapshot));
        }
    }

    private void signal() {
        dispatchers.forEach(WatchDispatcher::signal);
    }

    Feed feed() {
        return feed;
    }

    WatchMetrics metrics() {
        return metrics;
    }

    boolean isClosed() {
        return closed;
    }

    public PeerWatches peerWatches() {
        return peerWatches;
    }

    /** Returns the number of open watches. */
    public int watchers() {
        return watcherCount.get();
    }

    /** Returns how many revisions the slowest watcher is behind. */
    public long lagMax() {
        long newest = feed.newest();
        long lag = 0;
        for (WatchDispatcher dispatcher : dispatchers) {
            lag = Math.max(lag, dispatcher.maxLag(newest));
        }
        return lag;
    }

    /** Counts a watcher before it is created, so that the buffer is not trimmed while the watch starts. */
    WatcherSlot admit() {
        if (closed) {
            throw shuttingDown();
        }
        watcherCount.incrementAndGet();
        return new WatcherSlot();
    }

    /**
     * Starts serving the watcher.
     *
     * @return a callback to run when its client becomes ready or disconnects
     */
    Runnable add(Watcher watcher) {
        WatchDispatcher dispatcher = dispatchers.get(Math.floorMod(System.identityHashCode(watcher), DISPATCHERS));
        dispatcher.add(watcher);
        if (closed) {
            watcher.fail(shuttingDown());
        }
        return () -> dispatcher.wake(watcher);
    }

    /** Serves the watcher from the store, on another thread. */
    void scheduleStoreRead(Watcher watcher, WatchDispatcher dispatcher) {
        try {
            executor.execute(() -> serveFromStore(watcher, dispatcher));
        } catch (RejectedExecutionException e) {
            watcher.fail(shuttingDown());
        }
    }

    private void serveFromStore(Watcher watcher, WatchDispatcher dispatcher) {
        try {
            reader.serve(watcher);
        } catch (RuntimeException e) {
            RegistryException error = Waits.asRegistryException(e);
            if (error.getCause() != null && !closed) {
                LOG.error(
                        "Failed to read the store for a watch; closing it: {}. The client can resume it"
                                + " on another node. If this repeats, check this node's disk",
                        error.getMessage(),
                        error);
            }
            watcher.fail(error);
        } finally {
            watcher.endReading();
            dispatcher.wake(watcher);
        }
    }

    /** Ends all watches; their callers resume on other nodes. */
    @Override
    public void close() {
        closed = true;
        dispatchers.forEach(dispatcher -> dispatcher.close(shuttingDown()));
    }

    /** Counts one watcher until it is closed. */
    final class WatcherSlot implements AutoCloseable {
        private boolean released;

        @Override
        public synchronized void close() {
            if (!released) {
                released = true;
                watcherCount.decrementAndGet();
            }
        }
    }

    private static RegistryException shuttingDown() {
        return RegistryException.of(
                ErrorCode.NO_LEADER,
                "this node is shutting down",
                "Resume the watch on another node, with the last resume token.");
    }
}
