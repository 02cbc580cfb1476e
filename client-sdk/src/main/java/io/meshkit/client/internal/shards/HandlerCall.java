package io.meshkit.client.internal.shards;

import java.util.Locale;

/** A call of the application's handler that has not finished. A shard has at most one. */
record HandlerCall(Method method, long startNanos) {
    /** A method of {@link io.meshkit.client.ShardHandler}. RELEASED includes the stage that it returns. */
    enum Method {
        PREPARE,
        DISCARD,
        ACQUIRED,
        RELEASED,
        LOST;

        String description() {
            return "ShardHandler." + name().toLowerCase(Locale.ROOT) + "()";
        }
    }
}
