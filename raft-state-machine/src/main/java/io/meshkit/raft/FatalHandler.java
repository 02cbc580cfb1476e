package io.meshkit.raft;

import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.StorageException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops or restarts the node when its Raft member cannot safely continue: for example after a failed write, an entry
 * that cannot be applied, or a term or vote that cannot be made durable.
 */
@FunctionalInterface
public interface FatalHandler {
    /** Exit status of a halted node, {@code EX_SOFTWARE}. */
    int EXIT_STATUS = 70;

    /** Exit status of a node that was removed from the quorum, {@code EX_UNAVAILABLE}. */
    int REMOVED_STATUS = 69;

    /** Logs and halts the JVM at once, without shutdown hooks: they could block on what has failed. */
    FatalHandler HALT = (message, cause) -> {
        Logger log = LoggerFactory.getLogger(FatalHandler.class);
        log.error(
                "FATAL, halting this node: {}. Fix the cause below, and start the node again. If it halts again, see"
                        + " docs/operations/troubleshooting.md",
                message,
                cause);
        // Standard error bypasses the log's redaction, so print an exception's message only for types that cannot quote
        // a record's value.
        boolean isSafeToPrint =
                cause instanceof StorageException || cause instanceof IOException || cause instanceof Error;
        System.err.println("FATAL, halting this node: " + message + ": "
                + (isSafeToPrint ? cause : cause.getClass().getName()));
        Runtime.getRuntime().halt(EXIT_STATUS);
    };

    void fatal(String message, Throwable cause);

    /**
     * Reports that this member's data is damaged, so it must stop serving and leading. May be called by any thread, and
     * more than once. If the call returns, the caller fails the operation that found the damage.
     */
    default void corrupted(CorruptionException damage) {
        fatal("its data is corrupted", damage);
    }

    /**
     * Requests a restart of the node, which either clears the problem or fails with instructions for the operator. The
     * default implementation halts the node.
     */
    default void restart(String reason) {
        fatal("the node must be restarted", new IllegalStateException(reason));
    }

    /** Requests a planned {@link #restart}; does nothing if the member cannot restart itself. */
    default void restartOnPurpose() {}

    /** Halts the node because it has been removed from the quorum, which no longer relies on its data. */
    default void removed(NodeId self) {
        String message =
                "Member " + self + " was removed from the quorum; it is stopping, and cannot restart under this id";
        LoggerFactory.getLogger(FatalHandler.class).error(message);
        System.err.println(message + ". To bring it back, move its data directory aside and add it under a new id.");
        Runtime.getRuntime().halt(REMOVED_STATUS);
    }
}
