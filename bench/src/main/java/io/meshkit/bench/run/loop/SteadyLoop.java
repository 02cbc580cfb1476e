package io.meshkit.bench.run.loop;

import io.meshkit.bench.systems.AsyncOperation;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Generates open-loop benchmark load: it starts operations at a fixed rate, whether or not earlier ones have completed.
 * A stall therefore delays every operation that starts during it, as it would for independent clients.
 * Latency counts from the scheduled start, so a generator that falls behind hides no delay.
 */
public final class SteadyLoop implements MeasurementWindow.Loop {
    /** The error code for operations that were not started because too many were in flight. */
    private static final String BACKLOG = "BACKLOG";

    /** Bounds the client's memory when the rate exceeds what the system can serve. */
    private static final int IN_FLIGHT_MAX = 50_000;

    private static final long DRAIN_MS = 15_000;

    private final int perSecond;
    private final WindowRecorder recorder = WindowRecorder.uncapped();
    private final Semaphore slots = new Semaphore(IN_FLIGHT_MAX);
    private final long startNanos = System.nanoTime();
    private volatile boolean stopping;

    /** Creates a loop whose schedule begins now. */
    SteadyLoop(int perSecond) {
        this.perSecond = perSecond;
    }

    /** Runs the load for the given time, and waits for the remaining operations. */
    public static OperationStats run(AsyncOperation operation, int perSecond, Duration duration)
            throws InterruptedException {
        SteadyLoop loop = new SteadyLoop(perSecond);
        loop.generate(operation, Math.max(1, duration.toMillis() * perSecond / 1000));
        loop.drain(DRAIN_MS);
        return loop.recorder.endWindow();
    }

    /** Runs the load in the background until {@link #endWindow} is called. */
    void start(AsyncOperation operation) {
        Thread.ofPlatform().daemon().name("arrivals").start(() -> {
            try {
                generate(operation, Long.MAX_VALUE);
            } catch (InterruptedException e) {
                recorder.recordFailure(e);
            }
        });
    }

    /** Returns the {@link System#nanoTime} at which an operation is due. Operations are numbered from 1. */
    long scheduledNanos(long sequence) {
        return startNanos + Math.round((sequence - 1) * 1e9 / perSecond);
    }

    private void generate(AsyncOperation operation, long count) throws InterruptedException {
        for (long sequence = 1; sequence <= count && !stopping; sequence++) {
            if (slots.tryAcquire()) {
                startOne(operation, sequence);
            } else if (!stopping) {
                recorder.countErrors(BACKLOG, 1);
            }
            TimeUnit.NANOSECONDS.sleep(scheduledNanos(sequence + 1) - System.nanoTime());
        }
    }

    private void startOne(AsyncOperation operation, long sequence) {
        var unused = operation.tryStart(sequence).whenComplete((retryCount, failure) -> {
            if (failure == null) {
                recorder.recordSuccess(scheduledNanos(sequence), retryCount);
            } else {
                recorder.recordFailure(failure);
            }
            slots.release();
        });
    }

    @Override
    public void beginWindow() {
        recorder.beginWindow();
    }

    /** Counts only the successes within the window, so a system that falls behind shows a lower rate. */
    @Override
    public OperationStats endWindow(long drainMs) throws InterruptedException {
        return recorder.endWindow(() -> drain(drainMs));
    }

    /** Stops the load, and waits for the operations in flight. */
    private void drain(long drainMs) throws InterruptedException {
        stopping = true;
        if (!slots.tryAcquire(IN_FLIGHT_MAX, drainMs, TimeUnit.MILLISECONDS)) {
            recorder.countErrors(WindowRecorder.STALLED, (long) IN_FLIGHT_MAX - slots.availablePermits());
        }
    }
}
