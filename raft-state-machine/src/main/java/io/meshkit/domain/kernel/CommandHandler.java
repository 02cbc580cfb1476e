package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import io.meshkit.domain.validation.Check;
import org.jspecify.annotations.Nullable;

/**
 * The handler of one RPC: its request and response types, the checks that do not depend on the state, and the
 * decision.
 *
 * @param <Q> the RPC's request message
 */
public interface CommandHandler<Q extends Message> {
    /** The RPC's empty request message. */
    Q requestPrototype();

    /** The RPC's empty response message; it has a field {@code result}. */
    Message responsePrototype();

    /** Finds errors in the request that do not depend on the state. The options have been checked already. */
    void check(Q request, Check check);

    /**
     * Whether every record that the RPC reads or changes goes through {@link RecordHandler}, which checks it against
     * the scope of the caller's bindings. Otherwise the caller needs the RPC without any restriction of scope.
     */
    default boolean isNarrowable() {
        return false;
    }

    /** Whether the RPC is also decided while a backup is being restored. */
    default boolean worksDuringRestore() {
        return false;
    }

    /** The record on whose size the cost of the valid request depends; null if it may depend on several. */
    default @Nullable RecordRef<?> onlyRecord(Q request) {
        return null;
    }

    /** The request without the fields that the receiving node sets anew at each attempt: identifies retries. */
    default Q identity(Q request) {
        return request;
    }

    /**
     * Decides the command against the state in the context, and stages the changes there. The staged changes of a
     * rejected command are discarded.
     */
    Reply decide(CommandContext context, Q request);
}
