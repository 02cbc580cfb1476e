package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.client.internal.supervision.Loop;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.client.internal.supervision.Supervision;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the result of an asynchronous registry read for the {@link ServiceCache}, and repeats the read whenever
 * {@link #refresh} is called. Only one read runs at a time, and refreshes that arrive meanwhile share the next one. A
 * failed read is retried with backoff while the last result stays in use. Thread-safe.
 */
final class CachedRead<T> {
    /** The minimum interval of reads, which limits the load that a burst of changes puts on the registry. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Supervision supervision;
    private final Supplier<CompletableFuture<T>> read;
    private final Consumer<T> onChange;
    private final Loop loop;
    private volatile CompletableFuture<T> result = new CompletableFuture<>();
    private volatile @Nullable T lastValue;
    private volatile long nextReadNanos = System.nanoTime();

    /**
     * Creates an empty cache.
     *
     * @param supervision receives the failures, and is closed with this cache
     * @param onChange called after {@link #result} has changed
     */
    CachedRead(Supervision supervision, Supplier<CompletableFuture<T>> read, Consumer<T> onChange) {
        this.onChange = onChange;
        this.supervision = supervision;
        this.read = read;
        this.loop = Loop.async(supervision, this::readOnce);
    }

    /** Returns the last result. It is pending or failed only until a read succeeds. Callers must not complete it. */
    CompletableFuture<T> result() {
        return result;
    }

    @Nullable
    T lastValue() {
        return lastValue;
    }

    /** Returns why the last read has failed, or null. */
    @Nullable
    RegistryException lastFailure() {
        return supervision.currentFailure();
    }

    void refresh() {
        // After close(), read only if there is no result yet, because a caller may be waiting for the first one.
        if (!supervision.isClosed() || !result.isDone()) {
            loop.wakeWithin(Duration.ofNanos(nextReadNanos - System.nanoTime()));
        }
    }

    private CompletableFuture<Duration> readOnce() {
        nextReadNanos = System.nanoTime() + INTERVAL_NANOS;
        return CompletableFuture.completedFuture(read)
                .thenCompose(Supplier::get)
                .whenComplete((value, failure) -> {
                    if (failure == null) {
                        publish(value);
                    } else {
                        publishFailure(FutureFailures.unwrap(failure));
                    }
                })
                .thenApply(_ -> Loop.UNTIL_WOKEN);
    }

    /** Updates the supervision before the result, because a caller that is woken may ask for {@link #lastFailure}. */
    private void publish(T value) {
        CompletableFuture<T> previousResult = result;
        boolean hasChanged = !value.equals(lastValue);
        lastValue = value;
        result = CompletableFuture.completedFuture(value);
        supervision.succeeded();
        previousResult.complete(value);
        if (hasChanged) {
            onChange.accept(value);
        }
    }

    private void publishFailure(Throwable cause) {
        CompletableFuture<T> previousResult = result;
        if (lastValue == null) {
            result = CompletableFuture.failedFuture(cause);
        }
        supervision.failed(Problems.of(cause));
        previousResult.completeExceptionally(cause);
    }

    void close() {
        supervision.close();
    }
}
