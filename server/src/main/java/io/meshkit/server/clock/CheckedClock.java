package io.meshkit.server.clock;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * A clock that does not follow jumps of the system clock. While the system clock is more than {@link #TOLERANCE_MS} away
 * from the time that the monotonic clock implies, it returns that implied time, until it is {@linkplain #set set}
 * (ADR-0004). Thread-safe.
 */
public final class CheckedClock implements NodeClock {
    /** Clocks that differ by at most this much agree. */
    public static final long TOLERANCE_MS = 30_000;

    /** How long a step forward does not count towards the age of what is deleted. */
    private static final long SETTLE_NANOS = TimeUnit.DAYS.toNanos(1);

    private final NodeClock system;
    private final long toleranceMs;
    private final List<Step> steps = new CopyOnWriteArrayList<>();
    private volatile Anchor anchor;
    private volatile OptionalLong setAtNanos = OptionalLong.empty();

    private record Anchor(long nanos, long ms) {
        long msAt(long nowNanos) {
            return ms + TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos);
        }
    }

    private record Step(long atNanos, long ms) {}

    private CheckedClock(NodeClock system, long toleranceMs) {
        this.system = system;
        this.toleranceMs = toleranceMs;
        this.anchor = new Anchor(system.nanos(), system.millis());
    }

    /** Returns the clock itself if it is already checked. */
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
        return choose(system.millis(), system.nanos());
    }

    private long choose(long systemMs, long nanos) {
        long impliedMs = anchor.msAt(nanos);
        return Math.abs(systemMs - impliedMs) <= toleranceMs ? systemMs : impliedMs;
    }

    @Override
    public long nanos() {
        return system.nanos();
    }

    /** The time of the system clock, whether or not this clock follows it. */
    public long systemMillis() {
        return system.millis();
    }

    /** By how much the system clock is ahead of this one; 0 while this one follows it. */
    public long offsetMs() {
        long systemMs = system.millis();
        return systemMs - choose(systemMs, system.nanos());
    }

    /** Called regularly, so that small corrections of the system clock do not add up to a jump. */
    public synchronized void follow() {
        long systemMs = system.millis();
        long nanos = system.nanos();
        if (choose(systemMs, nanos) == systemMs) {
            anchor = new Anchor(nanos, systemMs);
        }
        steps.removeIf(step -> nanos - step.atNanos() >= SETTLE_NANOS);
    }

    /** Continues from the given time, or from the system clock's if that agrees with it. */
    public synchronized void set(long timeMs) {
        distrust(timeMs - millis());
        anchor = new Anchor(system.nanos(), timeMs);
        setAtNanos = OptionalLong.of(anchor.nanos());
    }

    public boolean wasSetWithin(Duration time) {
        OptionalLong at = setAtNanos;
        return at.isPresent() && system.nanos() - at.getAsLong() < time.toNanos();
    }

    /** Notes that time has moved forward by so much without the monotonic clock, as it does while a node is down. */
    public void distrust(long stepMs) {
        if (stepMs > toleranceMs) {
            steps.add(new Step(system.nanos(), stepMs));
        }
    }

    /** The time without the steps forward of the last day. Deletions by age use it, because they cannot be undone. */
    public long settledMillis() {
        long nowMs = millis();
        long nanos = system.nanos();
        return nowMs
                - steps.stream()
                        .filter(step -> nanos - step.atNanos() < SETTLE_NANOS)
                        .mapToLong(Step::ms)
                        .sum();
    }
}
