package io.meshkit.raft;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs periodic checks (sweeps) on one background thread. The Raft member uses them to expire the deadlines of pending
 * calls, which is cheaper than one timer per call.
 *
 * <p>A deadline is noticed up to {@link #INTERVAL_MS} late, or up to {@link #IDLE_INTERVAL_MS} while the node is idle.
 */
public final class Sweeper implements AutoCloseable {
    static final long INTERVAL_MS = 20;

    /** The interval while idle. Waking every 20 ms would account for a third of an idle node's CPU time. */
    static final long IDLE_INTERVAL_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(Sweeper.class);

    private final Thread thread;
    private volatile boolean closed;
    private volatile boolean wakeRequested;
    private volatile boolean parked;

    /**
     * @param isIdle whether the next sweep may wait longer
     * @param sweeps called with the clock's value; must be quick
     */
    public Sweeper(String name, LongSupplier nanoTime, BooleanSupplier isIdle, List<LongConsumer> sweeps) {
        this.thread = Thread.ofPlatform().name(name).daemon().start(() -> run(nanoTime, isIdle, List.copyOf(sweeps)));
    }

    /** Ends an idle period: the next sweep comes within {@link #INTERVAL_MS}. */
    public void wake() {
        wakeRequested = true;
        if (parked) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    private void pause(boolean idle) throws InterruptedException {
        if (!idle || wakeRequested) {
            Thread.sleep(INTERVAL_MS);
            return;
        }
        parked = true;
        if (!wakeRequested) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(IDLE_INTERVAL_MS));
        }
        parked = false;
        // Sleep briefly, because the call that woke this thread usually completes meanwhile, and then one sweep is
        // enough before the next idle period.
        if (wakeRequested || closed) {
            Thread.sleep(INTERVAL_MS / 2);
        }
    }

    private void run(LongSupplier nanoTime, BooleanSupplier isIdle, List<LongConsumer> sweeps) {
        while (!closed) {
            try {
                pause(isIdle.getAsBoolean());
                wakeRequested = false;
            } catch (InterruptedException e) {
                return;
            }
            for (LongConsumer sweep : sweeps) {
                try {
                    sweep.accept(nanoTime.getAsLong());
                } catch (RuntimeException e) {
                    LOG.error(
                            "A periodic Raft task failed; it will run again at the next interval."
                                    + " Timeouts and snapshots may be late meanwhile. If this repeats, restart the"
                                    + " node and report a bug",
                            e);
                }
            }
        }
    }
}
