package io.meshkit.jepsen.generator;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Paces the threads of a fault-test workload to a fixed total rate for a limited time. The load is open-loop: a late
 * operation stays due and runs as soon as a thread is free, so slow responses do not lower the offered rate.
 * Thread-safe.
 */
public final class RatePacer {
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    private final LongSupplier clockNanos;
    private final LongConsumer sleeper;
    private final long startNanos;
    private final long graceNanos;
    private final double nanosPerOperation;
    private final AtomicLong nextOperation = new AtomicLong();
    private volatile long durationNanos;
    private volatile BooleanSupplier extendCondition = () -> false;
    private volatile boolean stopped;
    private volatile long dropAfterNanos = Long.MAX_VALUE;

    /** @param rate operations per second, > 0 */
    public RatePacer(double rate, long durationNanos, LongSupplier clockNanos) {
        this(rate, durationNanos, 0, clockNanos);
    }

    /**
     * @param rate operations per second
     * @param durationNanos the period in which operations become due
     * @param graceNanos how long after that period late operations may still start
     */
    public RatePacer(double rate, long durationNanos, long graceNanos, LongSupplier clockNanos) {
        this(rate, durationNanos, graceNanos, clockNanos, LockSupport::parkNanos);
    }

    /** @param sleeper sleeps for at most the given time */
    RatePacer(double rate, long durationNanos, long graceNanos, LongSupplier clockNanos, LongConsumer sleeper) {
        this.clockNanos = clockNanos;
        this.sleeper = sleeper;
        this.startNanos = clockNanos.getAsLong();
        this.durationNanos = durationNanos;
        this.graceNanos = graceNanos;
        this.nanosPerOperation = TimeUnit.SECONDS.toNanos(1) / rate;
    }

    /** Waits until the next operation is due. Returns false once the time is up or {@link #stop} was called. */
    public boolean await() {
        // Skip the operations that are overdue by more than dropAfterNanos.
        long oldestAllowedOperation =
                (long) ((clockNanos.getAsLong() - startNanos - dropAfterNanos) / nanosPerOperation);
        nextOperation.accumulateAndGet(oldestAllowedOperation, Math::max);
        long dueNanos = (long) (nextOperation.getAndIncrement() * nanosPerOperation);
        while (!stopped && !Thread.currentThread().isInterrupted()) {
            long elapsedNanos = clockNanos.getAsLong() - startNanos;
            if ((elapsedNanos >= durationNanos + graceNanos || dueNanos >= durationNanos)
                    && !extendCondition.getAsBoolean()) {
                return false;
            }
            if (elapsedNanos >= dueNanos) {
                return true;
            }
            sleeper.accept(Math.min(dueNanos - elapsedNanos, PAUSE_NANOS_MAX));
        }
        return false;
    }

    /** Continues beyond the time limit while the condition holds. */
    public void extendWhile(BooleanSupplier condition) {
        extendCondition = condition;
    }

    /** Drops operations that are overdue by more than this, so that a long outage is not followed by a burst. */
    public void dropIfOverdueBy(Duration maxLateness) {
        dropAfterNanos = maxLateness.toNanos();
    }

    /** Moves the time limit to now. Unlike after {@link #stop}, late operations may still start in the grace period. */
    public void finish() {
        durationNanos = clockNanos.getAsLong() - startNanos;
    }

    public void stop() {
        stopped = true;
    }
}
