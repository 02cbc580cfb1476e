package io.meshkit.client.internal.shards;

import io.meshkit.client.internal.threads.Callbacks;
import io.meshkit.client.internal.threads.Scheduler;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the handlers of one shard owner. Thousands that are quick take a few threads; where they block, there are soon as many as
 * there are handlers, so that none waits for another. Thread-safe.
 */
public final class HandlerThreads implements Executor {
    private static final int FEW = 16;
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Executor callbacks;
    private final Scheduler scheduler;
    private final ThreadLocal<Boolean> own = new ThreadLocal<>();
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int few = FEW;
    private int running;
    private boolean looking;

    public HandlerThreads(Executor callbacks, Scheduler scheduler) {
        this.callbacks = callbacks;
        this.scheduler = scheduler;
    }

    @Override
    public void execute(Runnable handler) {
        boolean more;
        synchronized (this) {
            waiting.add(handler);
            more = running < few;
            if (more) {
                running++;
            } else if (!looking) {
                looking = scheduler.later(this::look, PATIENCE_NANOS);
            }
        }
        start(more ? 1 : 0);
    }

    private void start(int more) {
        for (int i = 0; i < more; i++) {
            callbacks.execute(this::run);
        }
    }

    /** A task that still waits has waited for handlers that block: twice as many may run. */
    private void look() {
        int more;
        synchronized (this) {
            more = Math.min(waiting.size(), running);
            running += more;
            looking = !waiting.isEmpty() && scheduler.later(this::look, PATIENCE_NANOS);
        }
        start(more);
    }

    /** Each handler has its thread at once: nothing will wake this any more. */
    public void hurry() {
        int more;
        synchronized (this) {
            few = Integer.MAX_VALUE;
            more = waiting.size();
            running += more;
        }
        start(more);
    }

    private void run() {
        own.set(true);
        try {
            for (Runnable next = next(); next != null; next = next()) {
                Callbacks.invoke("a shard handler", next);
            }
        } finally {
            own.remove();
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable next = waiting.poll();
        if (next == null) {
            running--;
        }
        return next;
    }

    /** Whether the caller is a handler. */
    public boolean isHandler() {
        return own.get() != null;
    }
}
