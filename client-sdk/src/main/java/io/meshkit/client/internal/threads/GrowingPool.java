package io.meshkit.client.internal.threads;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs any number of short tasks, four at a time, and replaces a thread while it is in {@link #runBlocking}. A
 * ForkJoinPool can do that too, but the application's parallel streams would then run on it and block it. Thread-safe.
 */
public final class GrowingPool implements Executor {
    private static final int WORKERS = 4;
    private static final int FREE_WORKERS_MIN = 2;
    private static final ScopedValue<GrowingPool> CURRENT = ScopedValue.newInstance();

    private final Executor threads;

    // Guarded by this.
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private int workers;
    private int blocked;

    /** @param threads runs each task at once, on a thread that the pool borrows until it has nothing to do */
    GrowingPool(Executor threads) {
        this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            tasks.add(task);
        }
        addWorkerIfNeeded();
    }

    private void addWorkerIfNeeded() {
        synchronized (this) {
            if (tasks.isEmpty() || workers >= workersMax()) {
                return;
            }
            workers++;
        }
        try {
            threads.execute(() -> ScopedValue.where(CURRENT, this).run(this::work));
        } catch (RuntimeException | Error noThread) {
            removeWorker();
            throw noThread;
        }
    }

    private int workersMax() {
        return Math.max(WORKERS, blocked + FREE_WORKERS_MIN);
    }

    private void work() {
        try {
            for (Runnable task = next(); task != null; task = next()) {
                Callbacks.invoke("a step of a call or a watch", task);
                // An interrupt must not reach the next task.
                var unused = Thread.interrupted();
            }
        } finally {
            removeWorker();
            addWorkerIfNeeded();
        }
    }

    private synchronized @Nullable Runnable next() {
        return workers > workersMax() ? null : tasks.poll();
    }

    private synchronized void removeWorker() {
        workers--;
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
            current.addWorkerIfNeeded();
            code.run();
        } finally {
            current.addBlocked(-1);
        }
    }

    private synchronized void addBlocked(int count) {
        blocked += count;
    }
}
