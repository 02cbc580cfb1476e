package io.meshkit.server.quorum.proposals;

import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.security.admission.TurnQueue;
import io.meshkit.v1.CommandOutcome;
import java.util.function.Supplier;

/**
 * Limits the concurrency of expensive commands (docs/adr/state-machine.md). The state machine postpones a command that
 * it cannot afford at the moment, and this class retries such commands, two at a time and round-robin between
 * principals. Every command is first tried as if it were cheap, so ordinary ones never wait here. Thread-safe; blocks.
 */
public final class CostlyCommandQueue {
    /** At most two commands run at a time, and at most one per principal. */
    private final TurnQueue queue = TurnQueue.withoutRefusals(2, 1);

    /**
     * If the command was postponed, waits for the principal's turn, and repeats the attempt until it is not.
     *
     * @param first the outcome of the first attempt
     * @return the outcome, which is a postponement only if time has run out or the leader is gone
     */
    public CommandOutcome repeat(
            String principal, CommandOutcome first, Deadline deadline, Supplier<CommandOutcome> attempt) {
        CommandOutcome outcome = first;
        if (!outcome.getPostponed()) {
            return outcome;
        }
        try (TurnQueue.Turn turn = queue.join(principal)) {
            Waits.await(turn.whenStarted(), deadline);
            while (outcome.getPostponed() && !deadline.passed()) {
                outcome = attempt.get();
            }
            return outcome;
        } catch (RegistryException e) {
            // Return the postponement and not the error. The error may state that the command was not applied, which is
            // not certain if the client has sent the same command before.
            return outcome;
        }
    }
}
