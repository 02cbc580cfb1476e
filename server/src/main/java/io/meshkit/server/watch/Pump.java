package io.meshkit.server.watch;

import io.meshkit.api.RegistryException;
import io.meshkit.server.verbs.waiting.Waits;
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
 * <p>It visits all of them whenever something has happened; a watcher whose receiver is not ready costs only a check.
 * Signals that arrive during a pass or a rest count as one.
 */
final class Pump {
    private static final Logger LOG = LoggerFactory.getLogger(Pump.class);

    /** The longest sleep without a signal, and so the longest delay of a bookmark. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The same without watchers. */
    private static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A rest is this many times as long as the pass before it, up to {@link #REST_MAX_NANOS}. */
    private static final long REST_PER_PASS = 4;

    private static final long SHORT_PASS_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    /** The longest rest, and so the longest delay that rests add to a delivery. */
    private static final long REST_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final WatchHub hub;
    private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean signalled = new AtomicBoolean();
    private final Thread thread;
    private volatile boolean resting;

    Pump(WatchHub hub, int number) {
        this.hub = hub;
        this.thread = Thread.ofPlatform().name("watch-pump-", number).daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    void add(Watcher watcher) {
        watchers.add(watcher);
        signal();
    }

    /** Signals a new entry, but only if there are watchers: waking a thread costs more than checking. */
    void entryApplied() {
        if (!watchers.isEmpty()) {
            signal();
        }
    }

    /** Signals that a watcher was added or has ended, or that a receiver became ready. */
    void signal() {
        // The order matters: the pump checks the signal after its rest, so a signal set before reading {@code resting}
        // is not lost.
        if (!signalled.getAndSet(true) && !resting) {
            LockSupport.unpark(thread);
        }
    }

    long lagMax(long newest) {
        long lag = 0;
        for (Watcher watcher : watchers) {
            lag = Math.max(lag, newest + 1 - watcher.next());
        }
        return lag;
    }

    void close(RegistryException reason) {
        watchers.forEach(watcher -> watcher.fail(reason));
        signal();
    }

    private void run() {
        while (!hub.isClosed()) {
            if (!signalled.getAndSet(false)) {
                LockSupport.parkNanos(watchers.isEmpty() ? UNUSED_NANOS : IDLE_NANOS);
                signalled.set(false);
            }
            try {
                hub.lookAtReplacedState();
            } catch (RuntimeException e) {
                LOG.error("failed to read the current revision", e);
            }
            boolean more = false;
            long now = System.nanoTime();
            for (Watcher watcher : watchers) {
                more |= turn(watcher, now);
            }
            if (more) {
                signalled.set(true);
            } else {
                rest(System.nanoTime() - now);
            }
        }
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
            return switch (watcher.pump(hub.feed(), now, hub.metrics())) {
                case IDLE -> false;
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
