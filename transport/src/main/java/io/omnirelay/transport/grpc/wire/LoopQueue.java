package io.omnirelay.transport.grpc.wire;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes tasks from any thread to a Netty event loop, in order, with one wake-up for a whole batch.
 *
 * <p>{@code flush} runs after each batch, so that a response's headers, message and trailers can share a packet.
 */
public final class LoopQueue {
    private static final Logger LOG = LoggerFactory.getLogger(LoopQueue.class);
    private static final int BATCH_TASKS_MAX = 128;

    private final Executor loop;
    private final Runnable flush;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean scheduled;

    public LoopQueue(Executor loop, Runnable flush) {
        this.loop = loop;
        this.flush = flush;
    }

    /** Queues a task. It is dropped if the event loop has shut down, since the connection is then closed. */
    public void add(Runnable task) {
        synchronized (tasks) {
            tasks.add(task);
            if (scheduled) {
                return;
            }
            scheduled = true;
        }
        try {
            loop.execute(this::runBatch);
        } catch (RejectedExecutionException e) {
            synchronized (tasks) {
                tasks.clear();
                scheduled = false;
            }
        }
    }

    private void runBatch() {
        for (int i = 0; i < BATCH_TASKS_MAX; i++) {
            Runnable task;
            synchronized (tasks) {
                task = tasks.poll();
                if (task == null) {
                    scheduled = false;
                    break;
                }
            }
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error(
                        "An I/O task of a gRPC call failed unexpectedly; the call may not complete. If"
                                + " this repeats, report a bug",
                        e);
            }
        }
        flush.run();
        synchronized (tasks) {
            if (!scheduled) {
                return;
            }
        }
        // Yield after a full batch, so that other connections are not starved.
        loop.execute(this::runBatch);
    }
}
