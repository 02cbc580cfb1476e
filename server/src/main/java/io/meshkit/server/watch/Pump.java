package io.meshkit.server.watch;

import io.meshkit.api.RegistryException;
import io.meshkit.server.verbs.waiting.Waits;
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
 * A thread that sends the feed to its share of the watchers.
 *
 * <p>A pass visits the watchers that have a topic of the new revisions, and those that were woken. At intervals it visits
 * all, for bookmarks and to check their rights. Signals that arrive during a pass or a rest count as one.
 */
final class Pump {
    private static final Logger LOG = LoggerFactory.getLogger(Pump.class);

    /** The time between two visits of all watchers, and so the longest delay of a bookmark. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The longest sleep without watchers. */
    private static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A rest is this many times as long as the pass before it, up to {@link #REST_MAX_NANOS}. */
    private static final long REST_PER_PASS = 4;

    private static final long SHORT_PASS_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    /** The longest rest, and so the longest delay that rests add to a delivery. */
    private static final long REST_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final WatchHub hub;
    private final Watchers watchers = new Watchers();
    private final Set<Watcher> woken = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean signalled = new AtomicBoolean();
    private final Thread thread;
    private volatile boolean resting;

    /** For each revision up to this one, the watchers that it can match were visited. */
    private volatile long dispatched;

    private long visitedAllNanos = System.nanoTime();

    Pump(WatchHub hub, int number) {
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

    /** Has the watcher visited soon, because it is new or has ended, or because its receiver became ready. */
    void wake(Watcher watcher) {
        woken.add(watcher);
        signal();
    }

    /** Signals a new entry, but only if there are watchers: waking a thread costs more than checking. */
    void entryApplied() {
        if (!watchers.isEmpty()) {
            signal();
        }
    }

    /** Asks for a pass. */
    void signal() {
        // The order matters: the pump checks the signal after its rest, so a signal set before reading {@code resting}
        // is not lost.
        if (!signalled.getAndSet(true) && !resting) {
            LockSupport.unpark(thread);
        }
    }

    long lagMax(long newest) {
        long lag = 0;
        for (Watcher watcher : watchers.all()) {
            lag = Math.max(lag, newest + 1 - watcher.nextAfter(dispatched));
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
                        watchers.isEmpty() ? UNUSED_NANOS : visitedAllNanos + IDLE_NANOS - System.nanoTime());
                signalled.set(false);
            }
            try {
                hub.lookAtReplacedState();
            } catch (RuntimeException e) {
                LOG.error("failed to read the current revision", e);
            }
            long now = System.nanoTime();
            if (!pass(now)) {
                rest(System.nanoTime() - now);
            }
        }
    }

    /** @return whether a watcher needs another turn at once */
    private boolean pass(long now) {
        List<Watcher> due = new ArrayList<>(woken);
        due.forEach(woken::remove);
        long newest = hub.feed().newest();
        Set<String> topics = now - visitedAllNanos < IDLE_NANOS ? hub.feed().topics(dispatched, newest) : null;
        if (topics == null) {
            visitedAllNanos = now;
            due = watchers.all();
        } else {
            due.addAll(watchers.of(topics));
        }
        boolean more = false;
        for (Watcher watcher : due) {
            if (turn(watcher, now)) {
                wake(watcher);
                more = true;
            }
        }
        dispatched = newest;
        return more;
    }

    /**
     * Rests after a long pass, so that changes in the meantime share the next pass and their messages share writes to
     * the sockets.
     */
    private void rest(long passNanos) {
        if (passNanos < SHORT_PASS_NANOS) {
            return;
        }
        long until = System.nanoTime() + Math.min(passNanos * REST_PER_PASS, REST_MAX_NANOS);
        resting = true;
        for (long left = until - System.nanoTime(); left > 0; left = until - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        resting = false;
    }

    /** Whether the watcher needs another turn at once. */
    private boolean turn(Watcher watcher, long now) {
        if (watcher.hasEnded()) {
            watchers.remove(watcher);
            return false;
        }
        try {
            return switch (watcher.pump(hub.feed(), dispatched, now, hub.metrics())) {
                case IDLE -> false;
                case UNSYNCED -> {
                    woken.add(watcher);
                    yield false;
                }
                case MORE -> true;
                case READ -> {
                    hub.read(watcher, this);
                    yield false;
                }
            };
        } catch (RuntimeException e) {
            LOG.error("a watch failed", e);
            watcher.fail(Waits.asRegistryException(e));
            return false;
        }
    }
}
