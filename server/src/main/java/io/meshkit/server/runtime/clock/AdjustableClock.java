package io.meshkit.server.runtime.clock;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A clock for tests that adds adjustable offsets to a base clock. It can skip time forward, for example to expire
 * leases, or simulate a jump of the wall clock. Thread-safe.
 */
public final class AdjustableClock implements NodeClock {
    private final NodeClock base;
    private final AtomicLong wallOffsetMs = new AtomicLong();
    private final AtomicLong monotonicOffsetNanos = new AtomicLong();

    public AdjustableClock() {
        this(NodeClock.system());
    }

    public AdjustableClock(NodeClock base) {
        this.base = base;
    }

    @Override
    public long millis() {
        return base.millis() + wallOffsetMs.get();
    }

    @Override
    public long nanos() {
        return base.nanos() + monotonicOffsetNanos.get();
    }

    /**
     * Advances both wall time and monotonic time. Leases behave as if the node had been running and had received no
     * keep-alive.
     *
     * @throws IllegalArgumentException if the time is negative
     */
    public void advance(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("monotonic time cannot go back: " + time);
        }
        long nanos = time.toNanos();
        // The wall time moves first, so that an expiry is never recorded with the earlier time.
        jump(time);
        monotonicOffsetNanos.addAndGet(nanos);
    }

    /** Moves only the wall time, forward or back, as an operator or a time service does. */
    public void jump(Duration offset) {
        wallOffsetMs.addAndGet(offset.toMillis());
    }
}
