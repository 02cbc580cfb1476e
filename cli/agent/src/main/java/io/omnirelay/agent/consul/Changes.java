package io.omnirelay.agent.consul;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Numbers the changes of the agent's catalog, and wakes the threads that wait for them. A change wakes only the threads
 * that it affects, because hundreds of blocking queries may be waiting for other services. Thread-safe.
 */
final class Changes {
    private final Map<CountDownLatch, BooleanSupplier> waiters = new HashMap<>();
    private long count;

    /** Passes the number of a new change to the recorder, and then wakes the threads whose condition holds. */
    synchronized void signal(LongConsumer recorder) {
        recorder.accept(++count);
        waiters.forEach((wakeup, condition) -> {
            if (condition.getAsBoolean()) {
                wakeup.countDown();
            }
        });
    }

    /** Waits until the condition holds or the time has passed. The condition must not block; each change tests it. */
    void await(BooleanSupplier condition, long timeoutNanos) throws InterruptedException {
        CountDownLatch wakeup = new CountDownLatch(1);
        synchronized (this) {
            if (condition.getAsBoolean()) {
                return;
            }
            waiters.put(wakeup, condition);
        }
        try {
            boolean unused = wakeup.await(timeoutNanos, TimeUnit.NANOSECONDS);
        } finally {
            synchronized (this) {
                waiters.remove(wakeup);
            }
        }
    }
}
