package io.meshkit.server.security.admission;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Tells whether calls arrive so often that it pays to delay them and handle them together. Thread-safe; it takes no
 * lock.
 */
public final class ArrivalRate {
    static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The rate is high once this many calls arrive in one window. Fewer cost little CPU time even one by one. */
    static final int THRESHOLD = 20;

    private final LongSupplier nanoTime;
    private final AtomicReference<Window> window;

    /** Counts the calls that have arrived in the current window and in the one before it. */
    private record Window(long startNanos, int calls, int previousWindowCalls) {
        Window withCallAt(long nowNanos) {
            long windowsPassed = (nowNanos - startNanos) / WINDOW_NANOS;
            return windowsPassed <= 0
                    ? new Window(startNanos, calls + 1, previousWindowCalls)
                    : new Window(nowNanos, 1, windowsPassed == 1 ? calls : 0);
        }
    }

    public ArrivalRate(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.window = new AtomicReference<>(new Window(nanoTime.getAsLong(), 0, 0));
    }

    /** Counts a call, and returns true if the rate is high. */
    public boolean countCall() {
        long nowNanos = nanoTime.getAsLong();
        Window counts = window.updateAndGet(current -> current.withCallAt(nowNanos));
        return Math.max(counts.calls(), counts.previousWindowCalls()) >= THRESHOLD;
    }
}
