package io.meshkit.server.runtime.clock;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Sleeps for a duration that may change during the sleep, such as an interval from a reloadable setting. Background
 * loops use it so that a new value takes effect without waiting out the old one.
 */
public final class Pause {
    /** How often the duration is read again. */
    private static final long POLL_MS = 500;

    private Pause() {}

    /** Sleeps for the supplied duration, which is polled. While it is 0, the sleep does not end. */
    public static void sleep(LongSupplier durationMs) throws InterruptedException {
        sleep(NodeClock.system(), durationMs);
    }

    /** Pauses by the monotonic time of the clock, so the pause ends early if the clock is advanced. */
    public static void sleep(NodeClock clock, LongSupplier durationMs) throws InterruptedException {
        long startNanos = clock.nanos();
        while (true) {
            long totalMs = durationMs.getAsLong();
            long remainingMs = totalMs - TimeUnit.NANOSECONDS.toMillis(clock.nanos() - startNanos);
            if (totalMs > 0 && remainingMs <= 0) {
                return;
            }
            Thread.sleep(totalMs == 0 ? POLL_MS : Math.min(POLL_MS, remainingMs));
        }
    }
}
