package io.meshkit.server.watch;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Decides when a silent watch gets a bookmark. The first one after another message is due at a random time in the second
 * half of the interval. Otherwise all watchers of one change would get their bookmarks at the same moment, again and
 * again, and delay the changes of that moment.
 *
 * <p>Thread: guarded by its watcher.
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
