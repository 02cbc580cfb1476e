package io.meshkit.client.internal.threads;

import io.omnirelay.transport.internal.DaemonThreads;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The timer of one client. Its tasks run one at a time, and must not block or call the application's code.
 *
 * <p>All clients of a process share one thread. A client has dozens of small tasks each second, and with a thread for
 * each client, waking them would take the CPU from the threads that read the responses. Thread-safe.
 */
public final class ClientTimer implements Scheduler {
    /** Delays end at multiples of this time, so that one wake-up runs all tasks that are due. */
    private static final long RESOLUTION_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final ScheduledExecutorService THREAD =
            DaemonThreads.timer(ClientThreads.clientThreads("meshkit-timer"));

    private final Map<Long, Future<?>> pending = new HashMap<>();
    private long lastId;
    private boolean closed;

    @Override
    public synchronized boolean schedule(Runnable task, long delayNanos) {
        if (closed) {
            return false;
        }
        long id = ++lastId;
        pending.put(id, THREAD.schedule(() -> run(id, task), roundUp(delayNanos), TimeUnit.NANOSECONDS));
        return true;
    }

    private static long roundUp(long delayNanos) {
        long roundedNanos = delayNanos + Math.floorMod(-(System.nanoTime() + delayNanos), RESOLUTION_NANOS);
        // The sum overflows for the longest delays.
        return delayNanos > 0 ? Math.max(delayNanos, roundedNanos) : 0;
    }

    private void run(long id, Runnable task) {
        synchronized (this) {
            if (pending.remove(id) == null) {
                return;
            }
        }
        Callbacks.invoke("a timer task", task);
    }

    /** Runs the task again and again, with this delay before each run. */
    public void repeat(Runnable task, long delayNanos) {
        schedule(
                () -> {
                    Callbacks.invoke("a timer task", task);
                    repeat(task, delayNanos);
                },
                delayNanos);
    }

    /** Drops the tasks that have not started, and refuses new ones. */
    public synchronized void close() {
        closed = true;
        pending.values().forEach(task -> task.cancel(false));
        pending.clear();
    }
}
