package io.meshkit.client;

import io.meshkit.client.internal.calls.Backoff;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last result of a read that is repeated on request. One read runs at a time, and requests that arrive meanwhile share
 * the next one. A read that fails is retried, and the last result stays in place. Thread-safe.
 */
final class CachedRead<T> {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceCache.class);
    /** Limits the load that a burst of changes puts on the registry. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final MeshKitClient client;
    private final String what;
    private final Supplier<CompletableFuture<T>> read;
    private final Consumer<T> onChange;
    private volatile CompletableFuture<T> result = new CompletableFuture<>();
    private volatile @Nullable T last;
    private boolean reading;
    private boolean requested;
    private boolean closed;
    private int failures;

    /**
     * @param what     is read, for the log
     * @param onChange is called once {@link #result} returns a new value
     */
    CachedRead(MeshKitClient client, String what, Supplier<CompletableFuture<T>> read, Consumer<T> onChange) {
        this.onChange = onChange;
        this.client = client;
        this.what = what;
        this.read = read;
    }

    /** Waits for the first read only, and fails only until a read has succeeded. The future is shared: do not complete it. */
    CompletableFuture<T> result() {
        return result;
    }

    @Nullable
    T last() {
        return last;
    }

    void refresh() {
        synchronized (this) {
            requested = true;
            if (reading) {
                return;
            }
            reading = true;
        }
        client.callbacks().execute(this::next);
    }

    private void next() {
        synchronized (this) {
            // Somebody may be waiting for the first result, even after a close.
            reading = requested && !(closed && result.isDone());
            requested = false;
            if (!reading) {
                return;
            }
        }
        try {
            var unused = read.get().whenComplete(this::done);
        } catch (RuntimeException e) {
            done(null, e);
        }
    }

    private void done(@Nullable T value, @Nullable Throwable failure) {
        CompletableFuture<T> waiting = result;
        if (value != null) {
            boolean changed = !value.equals(last);
            last = value;
            result = CompletableFuture.completedFuture(value);
            scheduleNext(null);
            waiting.complete(value);
            if (changed) {
                onChange.accept(value);
            }
            return;
        }
        Throwable cause = unwrap(failure);
        if (last == null) {
            result = CompletableFuture.failedFuture(cause);
        }
        scheduleNext(cause);
        waiting.completeExceptionally(cause);
    }

    /** The failure of a future, without the wrapper that its dependent stages see. */
    static Throwable unwrap(@Nullable Throwable failure) {
        return Objects.requireNonNull(failure instanceof CompletionException ? failure.getCause() : failure);
    }

    private synchronized void scheduleNext(@Nullable Throwable failure) {
        long pauseNanos = PAUSE_NANOS;
        if (failure == null) {
            failures = 0;
        } else {
            if (failures == 0 && !closed) {
                LOG.warn("failed to read {}; will retry: {}", what, failure.getMessage());
            }
            pauseNanos = Backoff.nanos(client.retryPolicy(), failures);
            failures = Math.min(failures + 1, 62);
            requested = true;
        }
        var unused = client.later(() -> client.callbacks().execute(this::next), pauseNanos);
    }

    synchronized void close() {
        closed = true;
    }
}
