package io.meshkit.client.internal.shards;

import io.meshkit.client.IncomingShard;
import io.meshkit.client.OwnedShard;
import io.meshkit.client.ShardHandler;
import io.meshkit.client.internal.threads.ApplicationCode;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Invokes the application's {@link ShardHandler} when a worker prepares, acquires, releases or loses a shard. The handler runs on
 * separate threads because it may block, and each outcome is passed back to the worker's serial event loop.
 */
public final class HandlerCalls {
    private static final ScopedValue<HandlerCalls> RUNNING = ScopedValue.newInstance();

    private final ShardHandler handler;
    private final ApplicationCode origin = ApplicationCode.ofCurrentThread();
    private final Executor threads;
    private final WorkerEventLoop eventLoop;

    public HandlerCalls(ShardHandler handler, Executor threads, WorkerEventLoop eventLoop) {
        this.handler = handler;
        this.threads = threads;
        this.eventLoop = eventLoop;
    }

    /** Returns true if the current thread is running this worker's handler. */
    public boolean isHandlerThread() {
        return RUNNING.isBound() && RUNNING.get() == this;
    }

    /** Calls the handler, and passes what it threw, or null, to the callback. */
    void prepare(IncomingShard shard, Consumer<@Nullable Throwable> callback) {
        call(() -> handler.prepare(shard), callback);
    }

    void discard(IncomingShard shard, Consumer<@Nullable Throwable> callback) {
        call(() -> handler.discard(shard), callback);
    }

    void acquired(OwnedShard shard, Consumer<@Nullable Throwable> callback) {
        call(() -> handler.acquired(shard), callback);
    }

    void lost(OwnedShard shard, Consumer<@Nullable Throwable> callback) {
        call(() -> handler.lost(shard), callback);
    }

    private void call(ApplicationCode.Code code, Consumer<@Nullable Throwable> callback) {
        threads.execute(() -> {
            Throwable thrown = run(code);
            eventLoop.execute(() -> callback.accept(thrown));
        });
    }

    private @Nullable Throwable run(ApplicationCode.Code code) {
        Throwable thrown = ScopedValue.where(RUNNING, this).call(() -> origin.run(code));
        // The thread goes on to the handler of another shard.
        var unused = Thread.interrupted();
        return thrown;
    }

    /**
     * Asks the handler to stop working on the shard.
     *
     * @param onReturned runs when the handler has returned its stage, which may still be incomplete
     * @param callback receives the stage's failure, or null
     */
    void released(OwnedShard shard, Runnable onReturned, Consumer<@Nullable Throwable> callback) {
        threads.execute(() -> {
            CompletableFuture<@Nullable Throwable> outcome = new CompletableFuture<>();
            Throwable thrown = run(() -> {
                CompletionStage<?> stage = Objects.requireNonNull(
                        handler.released(shard),
                        "released() returned null: return a stage that completes when the work has stopped");
                var unused = stage.whenComplete((result, failure) -> outcome.complete(failure));
            });
            if (thrown != null) {
                eventLoop.execute(() -> callback.accept(thrown));
                return;
            }
            eventLoop.execute(onReturned);
            var unused = outcome.thenAccept(failure -> eventLoop.execute(() -> callback.accept(failure)));
        });
    }
}
