package io.meshkit.client.internal.threads;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The process's own clock, and the time for which the machine slept: in that time the own clock stands still, and leases end all the
 * same. The wall clock reveals it, which has then run ahead. One that is set forward by hand looks the same, and only
 * makes leases seem older than they are. Thread-safe.
 */
public final class SleepingClock implements LongSupplier {
    /** Less is no sleep; the margin of every lease is greater. */
    private static final long SLEEP_MS_MIN = 200;

    private final LongSupplier nanoTime;
    private final LongSupplier wallMs;
    /** By how much the wall clock is ahead of the own one. */
    private volatile long aheadMs;

    private volatile long sleptNanos;

    /** @param wallMs as {@link System#currentTimeMillis} */
    SleepingClock(LongSupplier nanoTime, LongSupplier wallMs) {
        this.nanoTime = nanoTime;
        this.wallMs = wallMs;
        this.aheadMs = aheadMs();
    }

    public static SleepingClock ofSystem() {
        return new SleepingClock(System::nanoTime, System::currentTimeMillis);
    }

    /** As {@link System#nanoTime}, for comparison with other values of this clock only. */
    @Override
    public long getAsLong() {
        if (Math.abs(aheadMs() - aheadMs) >= SLEEP_MS_MIN) {
            adjust();
        }
        return nanoTime.getAsLong() + sleptNanos;
    }

    /** The value for a moment that was taken from {@link System#nanoTime}. */
    public long at(long ownNanos) {
        return getAsLong() - (nanoTime.getAsLong() - ownNanos);
    }

    private synchronized void adjust() {
        long now = aheadMs();
        long jumpMs = now - aheadMs;
        if (jumpMs >= SLEEP_MS_MIN) {
            sleptNanos += TimeUnit.MILLISECONDS.toNanos(jumpMs);
            aheadMs = now;
        } else if (jumpMs <= -SLEEP_MS_MIN) {
            // The wall clock was set back: time never goes back here.
            aheadMs = now;
        }
    }

    private long aheadMs() {
        return wallMs.getAsLong() - TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }
}
