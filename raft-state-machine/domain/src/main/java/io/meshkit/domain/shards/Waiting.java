package io.meshkit.domain.shards;

/** Tells which waits are over at a given time, and remembers when the next one ends. Not thread-safe. */
public final class Waiting {
    /** A start this far in the future was stored under a wrong clock, and must not hold shards back. */
    private static final long CLOCK_ERROR_MS = 60_000;

    private final long nowMs;
    private long nextEndMs = Long.MAX_VALUE;

    public Waiting(long nowMs) {
        this.nowMs = nowMs;
    }

    static boolean isOver(long startMs, long lengthMs, long nowMs) {
        return nowMs >= startMs + lengthMs || startMs > nowMs + CLOCK_ERROR_MS;
    }

    public boolean isOver(long startMs, long lengthMs) {
        boolean isOver = isOver(startMs, lengthMs, nowMs);
        if (!isOver) {
            until(startMs + lengthMs);
        }
        return isOver;
    }

    /** Notes a time, Unix ms, at which to check again. */
    public void until(long endMs) {
        nextEndMs = Math.min(nextEndMs, endMs);
    }

    public long nowMs() {
        return nowMs;
    }

    /** Returns the earliest end of the waits so far, Unix ms, or {@link Long#MAX_VALUE}. */
    public long nextEndMs() {
        return nextEndMs;
    }
}
