package io.meshkit.raft;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks for passed deadlines at short intervals, which is cheaper than one timer per call.
 *
 * <p>A deadline is therefore noticed up to {@link #INTERVAL_MS} late, or {@link #CALM_INTERVAL_MS}.
 */
public final class Sweeper implements AutoCloseable {
    static final long INTERVAL_MS = 20;

    /** Waking fifty times a second is a third of what an idle node spends. */
    static final long CALM_INTERVAL_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(Sweeper.class);

    private final Thread thread;
    private volatile boolean closed;

    /**
     * @param isCalm whether the next sweep may wait longer
     * @param sweeps called with the clock's value; must be quick
     */
    public Sweeper(String name, LongSupplier nanoTime, BooleanSupplier isCalm, List<LongConsumer> sweeps) {
        this.thread = Thread.ofPlatform().name(name).daemon().start(() -> run(nanoTime, isCalm, List.copyOf(sweeps)));
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    private void run(LongSupplier nanoTime, BooleanSupplier isCalm, List<LongConsumer> sweeps) {
        while (!closed) {
            try {
                Thread.sleep(isCalm.getAsBoolean() ? CALM_INTERVAL_MS : INTERVAL_MS);
            } catch (InterruptedException e) {
                return;
            }
            for (LongConsumer sweep : sweeps) {
                try {
                    sweep.accept(nanoTime.getAsLong());
                } catch (RuntimeException e) {
                    LOG.error("a sweep failed", e);
                }
            }
        }
    }
}
