package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import io.meshkit.domain.validation.Check;

/**
 * The handler of one mutation RPC in the state machine. It validates the request, and then decides the command: it
 * reads the state, stages changes, and returns a response or a rejection.
 *
 * <p>Every replica runs the handler for each command in the Raft log, so it must be deterministic.
 *
 * @param <Q> the RPC's request message
 */
public interface CommandHandler<Q extends Message> {
    /** Returns the RPC's empty request message. */
    Q requestPrototype();

    /** Returns the RPC's empty response message; it has a field {@code result}. */
    Message responsePrototype();

    /** Finds errors in the request that do not depend on the state. The options have been checked already. */
    void check(Q request, Check check);

    /**
     * Returns true if callers whose role bindings cover only some records may use the RPC. Every record that it reads
     * or changes must then go through {@link RecordHandler}, which checks it against those bindings.
     */
    default boolean allowsLimitedBindings() {
        return false;
    }

    /** Returns true if the RPC is allowed while a backup is being restored. */
    default boolean worksDuringRestore() {
        return false;
    }

    /** Returns the request without the fields that differ in each attempt, so that a retry can be recognized. */
    default Q withoutPerAttemptFields(Q request) {
        return request;
    }

    /**
     * Decides the command against the state in the context, and stages the changes there. The staged changes of a
     * rejected command are discarded.
     */
    HandlerReply decide(CommandContext context, Q request);
}
