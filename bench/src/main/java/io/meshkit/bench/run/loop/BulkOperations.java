package io.meshkit.bench.run.loop;

import io.meshkit.bench.systems.AsyncOperation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs an asynchronous operation once for each number in a range, with bounded concurrency. The benchmarks use it to
 * write and delete their keys.
 *
 * <p>Operation {@code n} starts only after operation {@code n - inFlight} has succeeded. An interrupted run therefore
 * leaves gaps only within {@code inFlight} of the highest number that it completed.
 */
public final class BulkOperations {
    private BulkOperations() {}

    /**
     * Runs the operation for 0 to {@code count - 1}.
     *
     * @param operation returns a future of its number of retries, which is ignored here
     * @param inFlight the maximum number of concurrent operations, at least 1
     * @param isIgnorable selects the failures to ignore
     * @param progress called before each operation with the number started so far
     * @throws RuntimeException the first failure, thrown after all operations in flight have completed
     */
    public static void forEach(
            int count,
            int inFlight,
            IntFunction<CompletableFuture<Integer>> operation,
            Predicate<Throwable> isIgnorable,
            IntConsumer progress)
            throws InterruptedException {
        AsyncOperation numberedOperation = number -> operation.apply((int) number);
        Deque<CompletableFuture<Boolean>> pendingOperations = new ArrayDeque<>();
        AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
        for (int number = 0; number < count && firstFailure.get() == null; number++) {
            if (pendingOperations.size() == inFlight) {
                await(pendingOperations.remove());
                if (firstFailure.get() != null) {
                    break;
                }
            }
            progress.accept(number);
            pendingOperations.add(numberedOperation.tryStart(number).handle((retries, failure) -> {
                if (failure != null && !isIgnorable.test(failure)) {
                    firstFailure.compareAndSet(null, failure);
                }
                return true;
            }));
        }
        while (!pendingOperations.isEmpty()) {
            await(pendingOperations.remove());
        }
        Throwable failure = firstFailure.get();
        if (failure instanceof RuntimeException runtimeException) {
            throw runtimeException;
        } else if (failure != null) {
            throw new IllegalStateException(failure);
        }
    }

    private static void await(CompletableFuture<Boolean> completion) throws InterruptedException {
        try {
            completion.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("failed to check whether a failure is tolerated", e.getCause());
        }
    }
}
