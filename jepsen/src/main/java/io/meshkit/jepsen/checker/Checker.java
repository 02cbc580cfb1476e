package io.meshkit.jepsen.checker;

import io.meshkit.jepsen.history.History;

/**
 * Checks one guarantee of the registry against the history of operations that a fault test recorded.
 *
 * <p>Implementations are immutable. {@code Checkers} lists them by workload, and the package {@code history}
 * describes the events that each one reads.
 */
public interface Checker {
    /** Returns the name of the guarantee, for example {@code linearizable}. */
    String name();

    /**
     * Returns true if the history has events for this checker. It is consulted only for checkers that belong to no
     * particular workload.
     */
    default boolean appliesTo(History history) {
        return true;
    }

    /**
     * Checks the history. The verdict is VALID only if there was something to check and all of it was checked.
     *
     * @throws io.meshkit.jepsen.history.HistoryException if the history is malformed
     */
    Judgement check(History history);
}
