package io.meshkit.jepsen.generator;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Offers operations at a fixed rate until time is up. An open load: an operation that is late stays due and runs as
 * soon as a thread is free, so that slow responses do not lower the offered rate.
 *
 * <p>Thread: any number.
 */
public final class Pacer {
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    private final LongSupplier clockNanos;
    private final LongConsumer pauseNanos;
    private final long startNanos;
    private final long limitNanos;
    private final long lateNanos;
    private final double nanosPerOperation;
    private final AtomicLong taken = new AtomicLong();
    private volatile BooleanSupplier wantsMore = () -> false;
    private volatile boolean stopped;
    private volatile long forgetNanos = Long.MAX_VALUE;

    /** @param rate operations per second, > 0 */
    public Pacer(double rate, long limitNanos, LongSupplier clockNanos) {
        this(rate, limitNanos, 0, clockNanos);
    }

    /**
     * A pacer.
     *
     * @param rate       operations per second, > 0
     * @param limitNanos period in which operations become due
     * @param lateNanos  how long after that late operations may still run, ≥ 0
     */
    public Pacer(double rate, long limitNanos, long lateNanos, LongSupplier clockNanos) {
        this(rate, limitNanos, lateNanos, clockNanos, LockSupport::parkNanos);
    }

    /** @param pauseNanos waits for this time or less */
    Pacer(double rate, long limitNanos, long lateNanos, LongSupplier clockNanos, LongConsumer pauseNanos) {
        this.clockNanos = clockNanos;
        this.pauseNanos = pauseNanos;
        this.startNanos = clockNanos.getAsLong();
        this.limitNanos = limitNanos;
        this.lateNanos = lateNanos;
        this.nanosPerOperation = TimeUnit.SECONDS.toNanos(1) / rate;
    }

    /**
     * Waits until the next operation is due.
     *
     * @return false once time is up, or after {@link #stop}
     */
    public boolean await() {
        long oldest = (long) ((clockNanos.getAsLong() - startNanos - forgetNanos) / nanosPerOperation);
        taken.accumulateAndGet(oldest, Math::max);
        long dueNanos = (long) (taken.getAndIncrement() * nanosPerOperation);
        while (!stopped && !Thread.currentThread().isInterrupted()) {
            long now = clockNanos.getAsLong() - startNanos;
            if ((now >= limitNanos + lateNanos || dueNanos >= limitNanos) && !wantsMore.getAsBoolean()) {
                return false;
            }
            if (now >= dueNanos) {
                return true;
            }
            pauseNanos.accept(Math.min(dueNanos - now, PAUSE_NANOS_MAX));
        }
        return false;
    }

    /** Extends the time while this condition holds. */
    public void goOnWhile(BooleanSupplier condition) {
        wantsMore = condition;
    }

    /** Drops operations that are later than this, so that the rate after a long outage is the offered one again. */
    public void forgetAfter(Duration late) {
        forgetNanos = late.toNanos();
    }

    /** Ends it early. */
    public void stop() {
        stopped = true;
    }
}
