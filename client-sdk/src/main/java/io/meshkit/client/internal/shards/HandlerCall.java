package io.meshkit.client.internal.shards;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.ShardReport;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A call of the application's handler that has not finished. A shard has at most one. */
final class HandlerCall {
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(30);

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

    final Method method;
    final long startNanos;

    /** True if {@code released} has returned, and only its stage is unfinished. Another method may then be called. */
    boolean hasReturnedStage;

    /** True if the shard was given up while this call was stuck. */
    boolean isAbandoned;

    /** The last report about this call, so that it is sent only once. */
    @Nullable
    ShardReport lastReport;

    private @Nullable Supervision slowReport;

    HandlerCall(Method method, long startNanos) {
        this.method = method;
        this.startNanos = startNanos;
    }

    /** Shows in the worker's status that the call is slow, until it {@linkplain #end ends}. */
    void reportIfSlow(String shardId, Supervision supervision, long nowNanos) {
        if (slowReport == null && nowNanos - startNanos > SLOW_NANOS) {
            slowReport = supervision.part();
            slowReport.degraded(RegistryException.of(
                    ErrorCode.DEADLINE_EXCEEDED,
                    "shard " + shardId + ": " + (hasReturnedStage ? "the CompletionStage of " : "")
                            + method.description() + " has not finished after "
                            + TimeUnit.NANOSECONDS.toSeconds(SLOW_NANOS) + " s",
                    "If it has thrown, see the earlier entry in this log. Otherwise take a thread dump to see"
                            + " where it is blocked."));
        }
    }

    void end() {
        if (slowReport != null) {
            slowReport.close();
        }
    }
}
