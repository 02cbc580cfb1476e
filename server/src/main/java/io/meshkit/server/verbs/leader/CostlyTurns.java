package io.meshkit.server.verbs.leader;

import io.meshkit.api.RegistryException;
import io.meshkit.server.admission.TurnQueue;
import io.meshkit.server.verbs.waiting.Deadline;
import io.meshkit.server.verbs.waiting.Waits;
import io.meshkit.v1.CommandOutcome;

/**
 * Repeats postponed commands, a few at a time and in turns between principals (ADR-0039).
 *
 * <p>A command is first tried as if it were cheap, so ordinary commands never wait here. Thread-safe; blocks the caller.
 */
public final class CostlyTurns {
    /** Two run at a time, and each principal has at most one of them. */
    private final TurnQueue queue = TurnQueue.withoutRefusals(2, 1);

    /** One attempt at a command. */
    public interface Attempt {
        /** @param hasTurn whether the attempt may take much memory and time on this node */
        CommandOutcome make(boolean hasTurn);
    }

    /** @return a postponed outcome only if time has run out or the leader is gone */
    public CommandOutcome run(String principal, Deadline deadline, Attempt attempt) {
        CommandOutcome outcome = attempt.make(false);
        if (!outcome.getPostponed()) {
            return outcome;
        }
        try (TurnQueue.Turn turn = queue.join(principal)) {
            Waits.await(turn.started(), deadline);
            while (outcome.getPostponed() && !deadline.passed()) {
                outcome = attempt.make(true);
            }
            return outcome;
        } catch (RegistryException e) {
            // The error may say "not applied", although only the response of an earlier attempt was postponed.
            return outcome;
        }
    }
}
