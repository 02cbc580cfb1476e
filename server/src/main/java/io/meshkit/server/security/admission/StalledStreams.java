package io.meshkit.server.security.admission;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Tracks the response streams whose clients have stopped reading, and closes them when another call needs their memory.
 * The node limits the memory that each client identity may hold, so a few frozen application instances could otherwise
 * block all the other instances that share their identity. Thread-safe.
 */
final class StalledStreams {
    static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LongSupplier nanoTime;
    private final Map<ChargedStream<?, ?>, Long> stalledSinceNanos = new ConcurrentHashMap<>();
    private final AtomicLong lastCheckNanos;

    StalledStreams(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.lastCheckNanos = new AtomicLong(nanoTime.getAsLong());
    }

    void add(ChargedStream<?, ?> stream) {
        stalledSinceNanos.put(stream, nanoTime.getAsLong());
    }

    void remove(ChargedStream<?, ?> stream) {
        stalledSinceNanos.remove(stream);
    }

    /** Closes the streams that have stalled for {@link #STALLED_NANOS}. The caller must not hold a stream's lock. */
    void closeStalled() {
        long now = nanoTime.getAsLong();
        long lastCheck = lastCheckNanos.get();
        if (now - lastCheck < CHECK_INTERVAL_NANOS || !lastCheckNanos.compareAndSet(lastCheck, now)) {
            return;
        }
        stalledSinceNanos.forEach((stream, stalledSince) -> {
            if (now - stalledSince >= STALLED_NANOS) {
                stream.fail(RegistryException.of(
                        ErrorCode.OVERLOADED,
                        "the stream was closed to free memory, because the client has stopped reading it",
                        "Resume the stream, and read its messages as they arrive."));
            }
        });
    }
}
