package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.threads.ClientThreads;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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
    /** The minimum pause between reads, which limits the load that a burst of changes puts on the registry. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Supervision supervision;
    private final Supplier<CompletableFuture<T>> read;
    private final Consumer<T> onChange;
    private volatile CompletableFuture<T> result = new CompletableFuture<>();
    private volatile @Nullable T lastValue;
    private boolean reading;
    private boolean refreshRequested;
    private boolean closed;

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
        synchronized (this) {
            refreshRequested = true;
            if (reading) {
                return;
            }
            reading = true;
        }
        readInBackground();
    }

    private void readInBackground() {
        ClientThreads.BACKGROUND.execute(this::readIfRequested);
    }

    private void readIfRequested() {
        synchronized (this) {
            // After close(), read only if there is no result yet, because a caller may be waiting for the first one.
            reading = refreshRequested && !(closed && result.isDone());
            refreshRequested = false;
            if (!reading) {
                return;
            }
        }
        try {
            var unused = read.get().whenComplete(this::onReadComplete);
        } catch (RuntimeException e) {
            onReadComplete(null, e);
        }
    }

    private void onReadComplete(@Nullable T value, @Nullable Throwable failure) {
        CompletableFuture<T> previousResult = result;
        if (value != null) {
            boolean changed = !value.equals(lastValue);
            lastValue = value;
            result = CompletableFuture.completedFuture(value);
            scheduleNext(null);
            previousResult.complete(value);
            if (changed) {
                onChange.accept(value);
            }
            return;
        }
        Throwable cause = unwrap(failure);
        if (lastValue == null) {
            result = CompletableFuture.failedFuture(cause);
        }
        scheduleNext(cause);
        previousResult.completeExceptionally(cause);
    }

    /** Unwraps the {@link CompletionException} that a future's dependent stages receive. */
    static Throwable unwrap(@Nullable Throwable failure) {
        return Objects.requireNonNull(failure instanceof CompletionException ? failure.getCause() : failure);
    }

    private synchronized void scheduleNext(@Nullable Throwable failure) {
        if (failure == null) {
            supervision.succeeded();
            supervision.schedule(this::readInBackground, PAUSE_NANOS);
        } else {
            refreshRequested = true;
            supervision.retry(Problems.of(failure), this::readInBackground);
        }
    }

    synchronized void close() {
        closed = true;
        supervision.close();
    }
}
