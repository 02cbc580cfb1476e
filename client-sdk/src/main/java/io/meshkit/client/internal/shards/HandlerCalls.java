package io.meshkit.client.internal.shards;

import io.meshkit.client.OwnedShard;
import io.meshkit.client.ShardHandler;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Calls a user's handler on threads of its own, and reports the outcomes as steps. */
public final class HandlerCalls {
    private final ShardHandler handler;
    private final HandlerThreads threads;
    private final Steps steps;

    public HandlerCalls(ShardHandler handler, HandlerThreads threads, Steps steps) {
        this.handler = handler;
        this.threads = threads;
        this.steps = steps;
    }

    /** What a handler does; it may throw whatever it likes. */
    private interface Code {
        void run() throws Exception;
    }

    /** @param then receives what was thrown, or null */
    void acquired(OwnedShard shard, Consumer<@Nullable Throwable> then) {
        call(() -> handler.acquired(shard), then);
    }

    /** As {@link #acquired}. */
    void lost(OwnedShard shard, Consumer<@Nullable Throwable> then) {
        call(() -> handler.lost(shard), then);
    }

    private void call(Code code, Consumer<@Nullable Throwable> then) {
        threads.execute(() -> {
            Throwable thrown = null;
            try {
                code.run();
            } catch (Throwable e) { // Also an Error: else the shard would wait for its handler for ever.
                thrown = e;
            }
            Throwable outcome = thrown;
            steps.execute(() -> then.accept(outcome));
        });
    }

    /**
     * @param returned the handler has returned, and its stage is not complete yet
     * @param then     receives the outcome of the stage
     */
    void released(OwnedShard shard, Runnable returned, Consumer<@Nullable Throwable> then) {
        threads.execute(() -> {
            CompletionStage<?> stage;
            try {
                stage = Objects.requireNonNull(
                        handler.released(shard),
                        "released() returned null: return a stage that completes when the work has stopped");
            } catch (Throwable e) { // As above.
                steps.execute(() -> then.accept(e));
                return;
            }
            steps.execute(returned);
            var unused = stage.whenComplete((result, thrown) -> steps.execute(() -> then.accept(thrown)));
        });
    }
}
