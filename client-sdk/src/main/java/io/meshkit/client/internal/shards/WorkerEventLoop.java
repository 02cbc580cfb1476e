package io.meshkit.client.internal.shards;

import io.meshkit.client.internal.threads.Callbacks;
import java.util.concurrent.Executor;

/**
 * The serial event loop of one shard worker. It has no thread of its own: tasks run one at a time, in order, on
 * whichever thread submits them. The worker's state therefore needs no locks, and tasks must not block.
 */
public final class WorkerEventLoop implements Executor {
    private final OwnerContext context;
    private final Executor serialExecutor = Callbacks.inOrder(Runnable::run);

    public WorkerEventLoop(OwnerContext context) {
        this.context = context;
    }

    @Override
    public void execute(Runnable task) {
        serialExecutor.execute(task);
    }

    /** Runs the task after a delay, unless the client is closed by then. */
    public void schedule(Runnable task, long delayNanos) {
        var unused = context.schedule(() -> execute(task), delayNanos);
    }
}
