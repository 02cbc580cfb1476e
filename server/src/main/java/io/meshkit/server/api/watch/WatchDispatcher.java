package io.meshkit.server.api.watch;

import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.calls.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A dispatcher thread that sends new revisions from the shared watch buffer ({@link Feed}) to its share of the node's
 * watchers.
 *
 * <p>Each pass visits only the watchers that were woken, or whose filter has a topic (an index key) of a new revision.
 * Periodically it visits all watchers, to send bookmarks (progress notifications) and recheck authorization. After a
 * long pass it pauses briefly, so that further changes are batched.
 */
final class WatchDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(WatchDispatcher.class);

    /** The time between two visits of all watchers, and so the longest delay of a bookmark. */
    private static final long FULL_PASS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The longest sleep without watchers. */
    private static final long EMPTY_SLEEP_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A pause is this many times as long as the pass before it, up to {@link #PAUSE_MAX_NANOS}. */
    private static final long PAUSE_FACTOR = 4;

    private static final long SHORT_PASS_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    /** The longest pause, and so the longest delay that pauses add to a delivery. */
    private static final long PAUSE_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final WatchHub hub;
    private final Watchers watchers = new Watchers();
    private final Set<Watcher> wokenWatchers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean signalled = new AtomicBoolean();
    private final Thread thread;
    private volatile boolean pausing;

    /** All watchers that can match a revision up to this one have been visited. */
    private volatile long dispatchedRevision;

    private long lastFullPassNanos = System.nanoTime();

    WatchDispatcher(WatchHub hub, int number) {
        this.hub = hub;
        this.thread = Thread.ofPlatform().name("watch-pump-", number).daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    void add(Watcher watcher) {
        watchers.add(watcher);
        wake(watcher);
    }

    /** Schedules a visit of the watcher, because it is new or has ended, or its client became ready. */
    void wake(Watcher watcher) {
        wokenWatchers.add(watcher);
        signal();
    }

    /** Signals a new entry, but only if there are watchers: waking a thread costs more than checking. */
    void entryApplied() {
        if (!watchers.isEmpty()) {
            signal();
        }
    }

    /** Requests a pass. */
    void signal() {
        // Set the flag before reading {@code pausing}: the thread checks the flag after each pause, so no signal is
        // lost.
        if (!signalled.getAndSet(true) && !pausing) {
            LockSupport.unpark(thread);
        }
    }

    /** Returns the number of revisions by which the slowest watcher is behind. */
    long maxLag(long newestRevision) {
        long lag = 0;
        for (Watcher watcher : watchers.all()) {
            lag = Math.max(lag, newestRevision + 1 - watcher.nextRevisionAfter(dispatchedRevision));
        }
        return lag;
    }

    void close(RegistryException reason) {
        watchers.all().forEach(watcher -> watcher.fail(reason));
        signal();
    }

    private void run() {
        while (!hub.isClosed()) {
            if (!signalled.getAndSet(false)) {
                LockSupport.parkNanos(
                        watchers.isEmpty()
                                ? EMPTY_SLEEP_NANOS
                                : lastFullPassNanos + FULL_PASS_INTERVAL_NANOS - System.nanoTime());
                signalled.set(false);
            }
            try {
                hub.refreshIfReplaced();
            } catch (RuntimeException e) {
                LOG.error(
                        "Failed to read the current revision for watches; will retry. Watch events from"
                                + " this node may be delayed meanwhile. If this repeats, restart the node",
                        e);
            }
            long now = System.nanoTime();
            hub.sweepIfDue(now);
            if (!runPass(now)) {
                pauseAfterPass(System.nanoTime() - now);
            }
        }
    }

    /** Visits the watchers that are due. Returns true if one of them has more to send right away. */
    private boolean runPass(long now) {
        List<Watcher> dueWatchers = new ArrayList<>(wokenWatchers);
        dueWatchers.forEach(wokenWatchers::remove);
        long newestRevision = hub.feed().newest();
        Set<String> topics = now - lastFullPassNanos < FULL_PASS_INTERVAL_NANOS
                ? hub.feed().topics(dispatchedRevision, newestRevision)
                : null;
        // A full pass is due, or some of the new revisions are not in the buffer.
        if (topics == null) {
            lastFullPassNanos = now;
            dueWatchers = watchers.all();
        } else {
            dueWatchers.addAll(watchers.matching(topics));
        }
        boolean hasMoreWork = false;
        for (Watcher watcher : dueWatchers) {
            if (visit(watcher, now)) {
                wake(watcher);
                hasMoreWork = true;
            }
        }
        dispatchedRevision = newestRevision;
        return hasMoreWork;
    }

    /** Pauses after a long pass, so that further changes share the next pass and its socket writes. */
    private void pauseAfterPass(long passNanos) {
        if (passNanos < SHORT_PASS_NANOS) {
            return;
        }
        long endNanos = System.nanoTime() + Math.min(passNanos * PAUSE_FACTOR, PAUSE_MAX_NANOS);
        pausing = true;
        for (long remainingNanos = endNanos - System.nanoTime();
                remainingNanos > 0;
                remainingNanos = endNanos - System.nanoTime()) {
            LockSupport.parkNanos(remainingNanos);
        }
        pausing = false;
    }

    /** Serves one watcher. Returns true if it has more to send right away. */
    private boolean visit(Watcher watcher, long now) {
        if (watcher.hasEnded()) {
            watchers.remove(watcher);
            return false;
        }
        try {
            return switch (watcher.runTurn(hub.feed(), dispatchedRevision, now, hub.metrics())) {
                case IDLE -> false;
                // The watcher is not synced yet: visit it in the next pass even if no topic matches.
                case UNSYNCED -> {
                    wokenWatchers.add(watcher);
                    yield false;
                }
                case MORE -> true;
                // The watcher needs data that is not in the buffer, so it must be read from the store.
                case READ -> {
                    hub.scheduleStoreRead(watcher, this);
                    yield false;
                }
            };
        } catch (RuntimeException e) {
            LOG.error(
                    "Failed to send events to a watch; closing it. The client can resume it with its last"
                            + " resume token. If this repeats, report it as a bug",
                    e);
            watcher.fail(Waits.asRegistryException(e));
            return false;
        }
    }
}
