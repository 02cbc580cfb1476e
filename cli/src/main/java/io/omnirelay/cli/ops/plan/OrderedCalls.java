package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Message;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Runs several calls at once, and handles their results in order, on the caller's thread. Not thread-safe. */
final class OrderedCalls {
    /** Fewer calls are in flight if they are large, so that none times out while it waits for the others. */
    private static final int BYTES_MAX = 2 << 20;

    private final Deque<Runnable> handlers = new ArrayDeque<>();

    /** Returns how many calls of this size may be in flight. */
    static int limit(Message message, int concurrency) {
        return Math.clamp(BYTES_MAX / (message.getSerializedSize() + 1), 1, concurrency);
    }

    /** @param handler waits for the call */
    <T> void add(CompletableFuture<T> call, Consumer<CompletableFuture<T>> handler) {
        handlers.add(() -> handler.accept(call));
    }

    /** Handles the oldest calls until fewer than the limit are in flight. */
    void awaitFewerThan(int limit) {
        while (handlers.size() >= limit) {
            handlers.removeFirst().run();
        }
    }

    void awaitAll() {
        awaitFewerThan(1);
    }
}
