package io.meshkit.bench.run.sidebyside;

import io.meshkit.bench.systems.AsyncOperation;
import io.meshkit.bench.systems.Driver;
import io.meshkit.bench.systems.Stamps;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Measures how soon a system serves requests after a start or a failover, by sending a new request every 10 ms until
 * one succeeds. Every system is polled in the same way, so its client's timeouts and backoff do not affect the result.
 */
final class AvailabilityProbe {
    private static final int PROBE_KEY = 0;
    private static final long PROBE_INTERVAL_MS = 10;
    private static final int OUTSTANDING_MAX = 500;

    private AvailabilityProbe() {}

    /**
     * Returns the nanoseconds from {@code fromNanos}, a {@link System#nanoTime} value, until the first new put is
     * acknowledged, or -1 if none is within the timeout.
     */
    static long nanosUntilPut(Driver driver, Stamps stamps, long fromNanos, int timeoutSeconds)
            throws InterruptedException {
        // Each stamp is a unique number, so that every put changes the value.
        return nanosUntilSuccess(sequence -> driver.put(PROBE_KEY, stamps.next()), fromNanos, timeoutSeconds);
    }

    /** Like {@link #nanosUntilPut}, but for a local read, which needs no other node. */
    static long nanosUntilLocalRead(Driver driver, long fromNanos, int timeoutSeconds) throws InterruptedException {
        return nanosUntilSuccess(sequence -> driver.readLocal(0), fromNanos, timeoutSeconds);
    }

    private static long nanosUntilSuccess(AsyncOperation attempt, long fromNanos, int timeoutSeconds)
            throws InterruptedException {
        CompletableFuture<Long> firstSuccessNanos = new CompletableFuture<>();
        Semaphore slots = new Semaphore(OUTSTANDING_MAX);
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        while (!firstSuccessNanos.isDone() && System.nanoTime() - deadlineNanos < 0) {
            if (slots.tryAcquire()) {
                var unused = attempt.tryStart(0).whenComplete((retries, failure) -> {
                    slots.release();
                    if (failure == null) {
                        firstSuccessNanos.complete(System.nanoTime() - fromNanos);
                    }
                });
            }
            Thread.sleep(PROBE_INTERVAL_MS);
        }
        return firstSuccessNanos.getNow(-1L);
    }
}
