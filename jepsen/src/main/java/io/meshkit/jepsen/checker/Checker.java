package io.meshkit.jepsen.checker;

import io.meshkit.jepsen.history.History;

/**
 * Checks one guarantee of the registry against the history of operations that a fault test recorded.
 *
 * <p>Implementations are immutable. {@code Checkers} lists them by workload, and the package {@code history}
 * describes the events that each one reads.
 */
public abstract class Checker {
    private final String name;
    private final String requiredCounter;

    /** @param requiredCounter the counter of the {@link Findings} that must be positive for a VALID verdict */
    protected Checker(String name, String requiredCounter) {
        this.name = name;
        this.requiredCounter = requiredCounter;
    }

    /** Returns the name of the guarantee, for example {@code linearizable}. */
    public final String name() {
        return name;
    }

    /**
     * Returns true if the history has events for this checker. It is consulted only for checkers that belong to no
     * particular workload.
     */
    public boolean appliesTo(History history) {
        return true;
    }

    /**
     * Checks the history. The verdict is VALID only if there was something to check and all of it was checked.
     *
     * @throws io.meshkit.jepsen.history.HistoryException if the history is malformed
     */
    public final Judgement check(History history) {
        Findings findings = new Findings(name);
        check(history, findings);
        return findings.toJudgement(requiredCounter);
    }

    /** Records the violations in the history, and counts what was checked. */
    protected abstract void check(History history, Findings findings);
}
