package io.meshkit.domain;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.CommandHandler;
import java.util.Collection;

/**
 * The table of all mutation handlers, keyed by the type of the request message. The state machine uses it to find the
 * handler of each command in the Raft log.
 *
 * <p>Immutable and thread-safe.
 */
public final class CommandHandlers {
    private CommandHandlers() {}

    /**
     * Returns the handler of the request.
     *
     * @throws IllegalStateException if this version has no such handler; the replica must then halt
     */
    public static CommandHandler<?> forRequest(Message operation) {
        return Handlers.ALL.mutation(operation);
    }

    public static Collection<CommandHandler<?>> all() {
        return Handlers.ALL.mutations();
    }
}
