package io.omnirelay.transport.client.http3;

import io.netty.channel.EventLoop;
import io.omnirelay.transport.internal.DaemonThreads;
import io.omnirelay.transport.internal.SerialExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * An event loop that HTTP/3 client channels share, and that ends with the last of them. Tasks still run after that, one
 * at a time on another thread, because a call on a terminated channel must fail instead of hanging. Thread-safe.
 */
final class SharedLoop implements Executor {
    private final EventLoop eventLoop;
    private final Executor afterEnd = new SerialExecutor(DaemonThreads.POOL);
    private final LoopLag lag = new LoopLag(this, System::nanoTime);

    SharedLoop(EventLoop eventLoop) {
        this.eventLoop = eventLoop;
    }

    /** Returns Netty's loop, which only a channel that has not terminated may use. */
    EventLoop eventLoop() {
        return eventLoop;
    }

    boolean isBehind() {
        return lag.isBehind();
    }

    @Override
    public void execute(Runnable task) {
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException _) {
            afterEnd.execute(task);
        }
    }
}
