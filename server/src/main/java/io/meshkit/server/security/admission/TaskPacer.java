package io.meshkit.server.security.admission;

import io.meshkit.server.security.admission.WaitingTasks.Priority;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Runs the tasks of client calls on virtual threads, and throttles them under load so that they cannot starve the
 * node's other virtual threads.
 *
 * <p>The JDK's scheduler has several queues, and a carrier thread serves one queue until it is empty. If client tasks
 * keep a few queues filled, virtual threads in the other queues wait for many seconds, even those about to finish a
 * mutation or respond to another member. So once the scheduler has had a backlog of client tasks for
 * {@link #BUSY_MAX_NANOS}, new tasks wait in this class instead, ordered by priority, and start in short batches. The
 * pause between batches lets the carriers serve the other queues. Thread-safe.
 */
final class TaskPacer implements AutoCloseable {
    /** How long the tasks of clients may keep the scheduler busy without a break. */
    static final long BUSY_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The pause between batches, long enough for a carrier thread to find its queue empty. */
    private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    static final int BATCH_MIN = 8;

    private final Executor threads;
    private final LongSupplier nanoTime;
    private final Thread dispatcher;

    /** The number of tasks that were submitted directly to the scheduler and have not begun to run. */
    private final AtomicInteger queued = new AtomicInteger();

    private volatile long queuedSinceNanos;
    private volatile boolean pacing;

    /**
     * Tasks on their way to the dispatcher. The queue is lock-free, so that an I/O thread never waits for a lock held
     * by a virtual thread that is itself waiting for a carrier.
     */
    private final BlockingQueue<Arrival> arrivals = new LinkedTransferQueue<>();

    private final AtomicInteger waitingCount = new AtomicInteger();

    /** Accessed only by the dispatcher thread. */
    private final WaitingTasks waitingTasks = new WaitingTasks();

    private record Arrival(Priority priority, Runnable task, long atNanos) {}

    /** @param threads starts a virtual thread for each task */
    TaskPacer(Executor threads, LongSupplier nanoTime) {
        this.threads = threads;
        this.nanoTime = nanoTime;
        this.dispatcher = Thread.ofPlatform().name("task-pacer").daemon().unstarted(this::dispatch);
    }

    void start() {
        dispatcher.start();
    }

    int waiting() {
        return waitingCount.get();
    }

    void execute(Priority priority, Runnable task) {
        long now = nanoTime.getAsLong();
        if (pacing || (queued.get() > 0 && now - queuedSinceNanos > BUSY_MAX_NANOS)) {
            pacing = true;
            waitingCount.incrementAndGet();
            arrivals.add(new Arrival(priority, task, now));
            return;
        }
        if (queued.get() == 0) {
            queuedSinceNanos = now;
        }
        queued.incrementAndGet();
        threads.execute(() -> {
            queued.decrementAndGet();
            task.run();
        });
    }

    private void dispatch() {
        int batchSize = BATCH_MIN;
        Semaphore batchDrained = new Semaphore(0);
        try {
            while (true) {
                List<Runnable> batch = nextBatch(batchSize);
                long startNanos = nanoTime.getAsLong();
                batch.forEach(threads::execute);
                // This marker task is queued behind the batch, so its delay shows how long the batch occupied the
                // scheduler. The batch size is halved if that was too long, and doubled if a full batch was fast
                // enough.
                threads.execute(batchDrained::release);
                batchDrained.acquire();
                if (nanoTime.getAsLong() - startNanos > BUSY_MAX_NANOS) {
                    batchSize = Math.max(BATCH_MIN, batchSize / 2);
                } else if (batch.size() == batchSize) {
                    batchSize *= 2;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (InterruptedException | RejectedExecutionException e) {
            // The node is shutting down.
        }
    }

    private List<Runnable> nextBatch(int batchSize) throws InterruptedException {
        Arrival next = arrivals.poll();
        if (next == null && waitingTasks.size() == 0) {
            pacing = false;
            next = arrivals.take();
        }
        for (; next != null; next = arrivals.poll()) {
            waitingTasks.add(next.priority(), next.task(), next.atNanos());
        }
        List<Runnable> batch = waitingTasks.take(batchSize, nanoTime.getAsLong());
        waitingCount.addAndGet(-batch.size());
        return batch;
    }

    /** Stops the dispatcher. Tasks that are still waiting do not run. */
    @Override
    public void close() {
        dispatcher.interrupt();
    }
}
