package io.meshkit.server.runtime.clock;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * A clock that ignores large jumps of the system clock, so that a wrong wall time cannot expire credentials or delete
 * data (docs/adr/state-machine.md). It computes the expected time from the last trusted reading plus the elapsed
 * monotonic time. If the system clock is within {@link #TOLERANCE_MS} of the expected time, it returns the system time,
 * and otherwise the expected time. To accept a jump, call {@link #set}. Thread-safe.
 */
public final class CheckedClock implements NodeClock {
    /** Two clocks are considered to agree if they differ by at most this much. */
    public static final long TOLERANCE_MS = 30_000;

    /** How long a forward jump is excluded from {@link #settledMillis}. */
    private static final long SETTLE_NANOS = TimeUnit.DAYS.toNanos(1);

    private final NodeClock systemClock;
    private final long toleranceMs;
    private final List<Step> forwardSteps = new CopyOnWriteArrayList<>();
    private volatile Anchor anchor;
    private volatile OptionalLong setAtNanos = OptionalLong.empty();

    /** The last trusted wall time, with the monotonic time at which it was read. */
    private record Anchor(long nanos, long ms) {
        long msAt(long nowNanos) {
            return ms + TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos);
        }
    }

    /** A forward jump of {@code ms} that this clock accepted at the monotonic time {@code atNanos}. */
    private record Step(long atNanos, long ms) {}

    private CheckedClock(NodeClock systemClock, long toleranceMs) {
        this.systemClock = systemClock;
        this.toleranceMs = toleranceMs;
        this.anchor = new Anchor(systemClock.nanos(), systemClock.millis());
    }

    /** Wraps the clock, unless it is already a CheckedClock. */
    public static CheckedClock of(NodeClock clock) {
        return clock instanceof CheckedClock checked ? checked : new CheckedClock(clock, TOLERANCE_MS);
    }

    /** Returns a clock that follows every jump, for a node whose time is set on purpose. */
    public static CheckedClock trusting(NodeClock clock) {
        return new CheckedClock(clock, Long.MAX_VALUE);
    }

    public static boolean agree(long oneMs, long otherMs) {
        return Math.abs(oneMs - otherMs) <= TOLERANCE_MS;
    }

    @Override
    public long millis() {
        return trustedTimeMs(systemClock.millis(), systemClock.nanos());
    }

    private long trustedTimeMs(long systemMs, long nanos) {
        long extrapolatedMs = anchor.msAt(nanos);
        return Math.abs(systemMs - extrapolatedMs) <= toleranceMs ? systemMs : extrapolatedMs;
    }

    @Override
    public long nanos() {
        return systemClock.nanos();
    }

    /** Returns the raw time of the system clock, even after a jump that this clock ignores. */
    public long systemMillis() {
        return systemClock.millis();
    }

    /** Returns how far the system clock is ahead of this one, or 0 while they agree. */
    public long offsetMs() {
        long systemMs = systemClock.millis();
        return systemMs - trustedTimeMs(systemMs, systemClock.nanos());
    }

    /**
     * Takes the system time as the new trusted reading if it is within the tolerance. Call this regularly, so that
     * small corrections of the system clock do not add up to an apparent jump.
     */
    public synchronized void synchronize() {
        long systemMs = systemClock.millis();
        long nanos = systemClock.nanos();
        if (trustedTimeMs(systemMs, nanos) == systemMs) {
            anchor = new Anchor(nanos, systemMs);
        }
        forwardSteps.removeIf(step -> nanos - step.atNanos() >= SETTLE_NANOS);
    }

    /** Sets the trusted time. The system clock is used again whenever it agrees with that time. */
    public synchronized void set(long timeMs) {
        recordForwardStep(timeMs - millis());
        anchor = new Anchor(systemClock.nanos(), timeMs);
        setAtNanos = OptionalLong.of(anchor.nanos());
    }

    public boolean wasSetWithin(Duration time) {
        OptionalLong lastSetNanos = setAtNanos;
        return lastSetNanos.isPresent() && systemClock.nanos() - lastSetNanos.getAsLong() < time.toNanos();
    }

    /** Records a forward jump that the monotonic clock did not measure, such as the node's downtime. */
    public void recordForwardStep(long stepMs) {
        if (stepMs > toleranceMs) {
            forwardSteps.add(new Step(systemClock.nanos(), stepMs));
        }
    }

    /**
     * Returns the time minus the forward jumps of the last day. Old data is deleted by this time, so that a mistaken
     * jump can be corrected before anything is lost.
     */
    public long settledMillis() {
        long nowMs = millis();
        long nanos = systemClock.nanos();
        return nowMs
                - forwardSteps.stream()
                        .filter(step -> nanos - step.atNanos() < SETTLE_NANOS)
                        .mapToLong(Step::ms)
                        .sum();
    }
}
