package io.meshkit.server.admission;

import io.grpc.Context;
import java.util.concurrent.CompletableFuture;

/** A call's turn to read from the store. Only lists have to wait for it, and it ends when the response is encoded. */
public interface ListTurn {
    Context.Key<ListTurn> KEY =
            Context.keyWithDefault("list turn", remainingMs -> CompletableFuture.completedFuture(null));

    /** Completes when the call may read, or fails with OVERLOADED. */
    CompletableFuture<Void> take(long remainingMs);

    /** Lets other lists run while this one waits for something else. */
    default void release() {}
}
