package io.meshkit.server.security.admission;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * An executor that batches frequent, non-urgent tasks, such as lease keep-alives, by delaying them briefly and starting
 * them together. A task that runs alone has to wake several threads and finds the CPU's caches cold; in a batch, the
 * tasks share these costs. When tasks are rare, they start immediately.
 *
 * <p>Thread-safe. It takes no lock, because a virtual thread that holds one can wait long for the CPU.
 */
final class BatchingExecutor implements Executor {
    /** The maximum batch size. A larger batch would save little more, and would delay other calls. */
    static final int TASKS_MAX = 64;

    private final Executor delegate;
    private final Executor delayedExecutor;
    private final ArrivalRate arrivals;

    private final Queue<Runnable> pendingTasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pendingCount = new AtomicInteger();
    private final AtomicBoolean releaseScheduled = new AtomicBoolean();

    /** @param delegate runs the tasks; its {@code execute} must not block */
    BatchingExecutor(Executor delegate) {
        this(
                delegate,
                CompletableFuture.delayedExecutor(ArrivalRate.WINDOW_NANOS, TimeUnit.NANOSECONDS, Runnable::run),
                System::nanoTime);
    }

    BatchingExecutor(Executor delegate, Executor delayedExecutor, LongSupplier nanoTime) {
        this.delegate = delegate;
        this.delayedExecutor = delayedExecutor;
        this.arrivals = new ArrivalRate(nanoTime);
    }

    @Override
    public void execute(Runnable task) {
        if (!arrivals.countCall()) {
            delegate.execute(task);
            return;
        }
        pendingTasks.add(task);
        if (pendingCount.incrementAndGet() >= TASKS_MAX) {
            release();
        } else if (releaseScheduled.compareAndSet(false, true)) {
            delayedExecutor.execute(() -> {
                releaseScheduled.set(false);
                release();
            });
        }
    }

    private void release() {
        pendingCount.set(0);
        for (Runnable task = pendingTasks.poll(); task != null; task = pendingTasks.poll()) {
            delegate.execute(task);
        }
    }
}
