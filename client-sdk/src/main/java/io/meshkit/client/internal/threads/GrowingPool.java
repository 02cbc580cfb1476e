package io.meshkit.client.internal.threads;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs any number of short tasks on four threads, and replaces a thread while it is in {@link #runBlocking}. A
 * ForkJoinPool can do that too, but the application's parallel streams would then run on it and block it. Thread-safe.
 */
public final class GrowingPool implements Executor {
    private static final int THREADS = 4;
    private static final int FREE_THREADS_MIN = 2;
    private static final ScopedValue<GrowingPool> CURRENT = ScopedValue.newInstance();

    private final ThreadPoolExecutor pool;
    private int blocked;

    GrowingPool(ThreadFactory threads, Duration idleTime) {
        pool = new ThreadPoolExecutor(
                THREADS, THREADS, idleTime.toNanos(), TimeUnit.NANOSECONDS, new LinkedBlockingQueue<>());
        pool.allowCoreThreadTimeOut(true);
        pool.setThreadFactory(worker -> threads.newThread(() -> {
            ScopedValue.where(CURRENT, this).run(worker);
            startThreadIfNeeded();
        }));
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(() -> Callbacks.invoke("a step of a call or a watch", task));
        startThreadIfNeeded();
    }

    /** The free threads may exit just as a task arrives, and the executor would leave it to a blocked one. */
    private void startThreadIfNeeded() {
        if (!pool.getQueue().isEmpty()) {
            pool.prestartCoreThread();
        }
    }

    /** Runs code that may block, on the current thread. */
    public static void runBlocking(Runnable code) {
        if (!CURRENT.isBound()) {
            code.run();
            return;
        }
        GrowingPool current = CURRENT.get();
        current.addBlocked(1);
        try {
            code.run();
        } finally {
            current.addBlocked(-1);
        }
    }

    private synchronized void addBlocked(int count) {
        blocked += count;
        int needed = Math.max(THREADS, blocked + FREE_THREADS_MIN);
        if (needed > pool.getCorePoolSize()) {
            pool.setMaximumPoolSize(needed);
            pool.setCorePoolSize(needed);
        } else if (needed <= pool.getCorePoolSize() / 2) {
            // Shrinking wakes every idle thread, so it is done in large steps.
            pool.setCorePoolSize(needed);
            pool.setMaximumPoolSize(needed);
        }
    }
}
