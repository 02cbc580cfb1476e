package io.meshkit.client.internal.shards;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Retries a worker's failed steps. They usually share their cause, such as a database that is down, so one shard at a
 * time is retried, and its success retries all others. Must be used only on the worker's event loop.
 */
final class Retries {
    private static final long PAUSE_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PAUSE_MAX_NANOS = 8 * PAUSE_MIN_NANOS;

    private final OwnerContext context;
    private final WorkerEventLoop eventLoop;
    private final Consumer<ShardSlot> retry;

    /** The slots that have failed, the earliest first. */
    private final Set<ShardSlot> waiting = new LinkedHashSet<>();

    private long pauseNanos = PAUSE_MIN_NANOS;
    private boolean isScheduled;

    Retries(OwnerContext context, WorkerEventLoop eventLoop, Consumer<ShardSlot> retry) {
        this.context = context;
        this.eventLoop = eventLoop;
        this.retry = retry;
    }

    void add(ShardSlot slot) {
        waiting.add(slot);
        schedule();
    }

    void remove(ShardSlot slot) {
        waiting.remove(slot);
    }

    void retryAll() {
        pauseNanos = PAUSE_MIN_NANOS;
        eventLoop.execute(
                () -> List.copyOf(waiting).stream().filter(waiting::contains).forEach(retry));
    }

    /** The pause doubles, and jitter shortens it by up to half. */
    private void schedule() {
        if (isScheduled) {
            return;
        }
        isScheduled = true;
        eventLoop.schedule(this::retryOne, pauseNanos - (long) (context.random() * pauseNanos / 2));
    }

    private void retryOne() {
        isScheduled = false;
        if (waiting.isEmpty()) {
            pauseNanos = PAUSE_MIN_NANOS;
            return;
        }
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_MAX_NANOS);
        retry.accept(waiting.iterator().next());
        schedule();
    }
}
