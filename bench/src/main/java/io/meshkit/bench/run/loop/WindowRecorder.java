package io.meshkit.bench.run.loop;

import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.FutureFailures;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Recorder;

/** Records the latencies, retries and errors of a load generator. Any thread may record; one controls the window. */
final class WindowRecorder {
    /** The error code for operations that never complete, so that a client that loses calls does not look fast. */
    static final String STALLED = "STALLED";

    private static final int SIGNIFICANT_DIGITS = 3;

    private final Recorder latency;
    private final long latencyNanosMax;
    private final LongAdder retries = new LongAdder();
    private final Map<String, Long> errors = new ConcurrentHashMap<>();
    private long windowStartNanos = System.nanoTime();

    /** Stops the load and waits for the operations in flight. */
    interface Drain {
        void await() throws InterruptedException;
    }

    private WindowRecorder(Recorder latency, long latencyNanosMax) {
        this.latency = latency;
        this.latencyNanosMax = latencyNanosMax;
    }

    static WindowRecorder uncapped() {
        return new WindowRecorder(new Recorder(SIGNIFICANT_DIGITS), Long.MAX_VALUE);
    }

    /** Returns a recorder of a fixed size, which counts longer latencies as the maximum. */
    static WindowRecorder cappedAt(long latencyNanosMax) {
        return new WindowRecorder(new Recorder(latencyNanosMax, SIGNIFICANT_DIGITS), latencyNanosMax);
    }

    void recordSuccess(long startNanos, int retryCount) {
        latency.recordValue(Math.clamp(System.nanoTime() - startNanos, 0, latencyNanosMax));
        retries.add(retryCount);
    }

    /** Counts a failure under the registry's error code, or otherwise under the name of its class. */
    void recordFailure(Throwable failure) {
        Throwable cause = FutureFailures.unwrap(failure);
        String code = cause instanceof RegistryException registryError
                ? registryError.code().name()
                : cause.getClass().getSimpleName();
        countErrors(code, 1);
    }

    void countErrors(String code, long count) {
        errors.merge(code, count, Long::sum);
    }

    /** Discards the successes of the warm-up, but keeps its failures. */
    void beginWindow() {
        latency.reset();
        retries.reset();
        windowStartNanos = System.nanoTime();
    }

    /** Returns the successes until now, and the failures until the end of the drain. */
    OperationStats endWindow(Drain drain) throws InterruptedException {
        OperationStats window = endWindow();
        drain.await();
        return new OperationStats(
                window.latencyNanos(), window.elapsedNanos(), window.retries(), new TreeMap<>(errors));
    }

    OperationStats endWindow() {
        long elapsedNanos = Math.max(1, System.nanoTime() - windowStartNanos);
        return new OperationStats(latency.getIntervalHistogram(), elapsedNanos, retries.sum(), new TreeMap<>(errors));
    }
}
