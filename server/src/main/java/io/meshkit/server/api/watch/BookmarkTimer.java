package io.meshkit.server.api.watch;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Decides when an idle watch gets a bookmark, a message that only advances its position and keeps the connection alive.
 * The first bookmark after a change is due at a random time in the second half of the interval. Otherwise, all watchers
 * of that change would get their bookmarks at the same moment, and these bursts would delay real changes.
 *
 * <p>Not thread-safe; guarded by the watcher that owns it.
 */
final class BookmarkTimer {
    private final long intervalNanos;
    private long dueNanos;

    BookmarkTimer(long intervalNanos, long nowNanos) {
        this.intervalNanos = intervalNanos;
        this.dueNanos = nowNanos + intervalNanos;
    }

    boolean isDue(long nowNanos) {
        return nowNanos - dueNanos >= 0;
    }

    void messageSent(long nowNanos) {
        dueNanos = nowNanos + intervalNanos - ThreadLocalRandom.current().nextLong(intervalNanos / 2 + 1);
    }

    void bookmarkSent(long nowNanos) {
        dueNanos = nowNanos + intervalNanos;
    }
}
