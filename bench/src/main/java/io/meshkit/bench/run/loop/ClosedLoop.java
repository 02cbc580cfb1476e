package io.meshkit.bench.run.loop;

import io.meshkit.bench.systems.AsyncOperation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Generates closed-loop benchmark load: each of N slots starts its next operation when its previous one completes.
 *
 * <p>A closed loop offers less load while the system stalls, so its latencies do not predict those of independently
 * arriving requests. A slot pauses after a failure, so that fast rejections do not dominate the measurement.
 *
 * <p>Call {@link #start}, warm up, call {@link #beginWindow}, wait, and call {@link #endWindow}. Thread-safe.
 */
public final class ClosedLoop implements MeasurementWindow.Loop {
    private static final long ERROR_PAUSE_MS = 10;
    private static final long LATENCY_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

    /** The measured operation. Its future completes with the number of retries that it needed. */
    private final AsyncOperation operation;

    private final Executor retryExecutor;
    private final WindowRecorder recorder = WindowRecorder.cappedAt(LATENCY_NANOS_MAX);
    private final AtomicLong sequence = new AtomicLong();
    /** Has one registered party for each active slot and one for the caller of {@link #endWindow}. */
    private final Phaser activeSlots = new Phaser(1);

    private volatile boolean stopping;

    public ClosedLoop(AsyncOperation operation) {
        this(operation, CompletableFuture.delayedExecutor(ERROR_PAUSE_MS, TimeUnit.MILLISECONDS));
    }

    /** Creates a loop in which {@code retryExecutor} starts a slot's next operation after a failure. */
    ClosedLoop(AsyncOperation operation, Executor retryExecutor) {
        this.operation = operation;
        this.retryExecutor = retryExecutor;
    }

    public void start(int outstanding) {
        for (int i = 0; i < outstanding; i++) {
            activeSlots.register();
            // The slot keeps starting operations until endWindow is called.
            new Slot().startNext();
        }
    }

    /** Starts the measurement window. Discards the successes of the warm-up, but keeps its failures. */
    @Override
    public void beginWindow() {
        recorder.beginWindow();
    }

    /**
     * Stops counting successes, starts no more operations and waits for those in flight.
     *
     * @param drainMs how long to wait before counting the remaining operations as {@link WindowRecorder#STALLED}
     */
    @Override
    public OperationStats endWindow(long drainMs) throws InterruptedException {
        return recorder.endWindow(() -> drain(drainMs));
    }

    private void drain(long drainMs) throws InterruptedException {
        stopping = true;
        int phase = activeSlots.arriveAndDeregister();
        try {
            activeSlots.awaitAdvanceInterruptibly(phase, drainMs, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            recorder.countErrors(WindowRecorder.STALLED, activeSlots.getUnarrivedParties());
        }
    }

    /** Runs one operation at a time. */
    private final class Slot {
        /**
         * The number of pending requests to start an operation. The thread that raises it to 1 handles them all in a
         * loop, so that operations that complete synchronously cause no recursion.
         */
        private final AtomicInteger pendingStarts = new AtomicInteger();

        void startNext() {
            if (pendingStarts.getAndIncrement() > 0) {
                return;
            }
            do {
                startOne();
            } while (pendingStarts.decrementAndGet() > 0);
        }

        private void startOne() {
            if (stopping) {
                activeSlots.arriveAndDeregister();
                return;
            }
            long startedNanos = System.nanoTime();
            CompletableFuture<Integer> result = operation.tryStart(sequence.getAndIncrement());
            var unused = result.whenComplete((retryCount, failure) -> onCompleted(startedNanos, retryCount, failure));
        }

        private void onCompleted(long startedNanos, @Nullable Integer retryCount, @Nullable Throwable failure) {
            if (failure == null) {
                recorder.recordSuccess(startedNanos, retryCount == null ? 0 : retryCount);
                startNext();
                return;
            }
            recorder.recordFailure(failure);
            if (stopping) {
                startNext();
            } else {
                retryExecutor.execute(this::startNext);
            }
        }
    }
}
