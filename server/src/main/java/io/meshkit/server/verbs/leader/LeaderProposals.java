package io.meshkit.server.verbs.leader;

import io.meshkit.raft.Replica;
import io.meshkit.server.verbs.waiting.Deadline;
import io.meshkit.server.verbs.waiting.Waits;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;

/** Submits a command to the leader: locally, or forwarded once. Thread: any number; blocks the caller. */
public final class LeaderProposals {
    private final Replica replica;
    private final LeaderCalls leaderCalls;
    private final LeaderRetry retry;
    private final LeaderLog log;
    private final CostlyTurns turns = new CostlyTurns();

    public LeaderProposals(Replica replica, LeaderCalls leaderCalls, LeaderRetry retry, LeaderLog log) {
        this.replica = replica;
        this.leaderCalls = leaderCalls;
        this.retry = retry;
        this.log = log;
    }

    /** @throws io.meshkit.api.RegistryException if there is no outcome; says why */
    public CommandOutcome submit(Command command, Deadline deadline) {
        return submit(command, deadline, 0);
    }

    /** @param lingerMs how long the command may wait for others, over all attempts */
    public CommandOutcome submit(Command command, Deadline deadline, long lingerMs) {
        return turns.run(command.getPrincipal(), deadline, hasTurn -> submitOnce(command, deadline, lingerMs));
    }

    /** The turns that all costly commands of this node share. */
    public CostlyTurns turns() {
        return turns;
    }

    /** As {@link #submit}, but the caller must repeat a postponed command through {@link #turns}. */
    public CommandOutcome submitOnce(Command command, Deadline deadline, long lingerMs) {
        Deadline linger = Deadline.inMs(lingerMs);
        return retry.run(deadline, attempt -> {
            long ms = Math.max(1, deadline.remainingMs());
            if (!attempt.leader().equals(replica.self())) {
                return attempt.await(
                        leaderCalls.forward(attempt.leader(), command, attempt.term(), ms, linger.remainingMs()));
            }
            return Waits.await(log.propose(command, ms, linger.remainingMs()), deadline);
        });
    }
}
