package io.meshkit.bench.systems;

import java.util.concurrent.CompletableFuture;

/** An asynchronous call to a system under test, which a benchmark's load generator repeats. Thread-safe. */
@FunctionalInterface
public interface AsyncOperation {
    /**
     * Starts one operation.
     *
     * @param sequence a number that is unique within the measurement
     * @return a future of the number of retries, which fails if the operation fails
     */
    CompletableFuture<Integer> start(long sequence);

    /** Like {@link #start}, but returns a failed future instead of throwing. */
    default CompletableFuture<Integer> tryStart(long sequence) {
        try {
            return start(sequence);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
