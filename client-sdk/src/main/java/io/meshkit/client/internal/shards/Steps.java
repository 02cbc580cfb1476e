package io.meshkit.client.internal.shards;

import io.meshkit.client.internal.threads.Callbacks;
import java.util.concurrent.Executor;

/**
 * Runs the steps of one shard owner one after the other, on whichever thread brings the next. So its state needs no locks, and
 * no step may block.
 */
public final class Steps implements Executor {
    private final OwnerContext context;
    private final Executor inOrder = new Callbacks(Runnable::run).inOrder();

    public Steps(OwnerContext context) {
        this.context = context;
    }

    @Override
    public void execute(Runnable step) {
        inOrder.execute(step);
    }

    /** Never, if the client is closed by then. */
    public void later(Runnable step, long delayNanos) {
        var unused = context.later(() -> execute(step), delayNanos);
    }
}
