package io.meshkit.server.quorum.proposals;

import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Submits a command to the Raft leader from any node, and waits for its outcome. It proposes locally if this node leads
 * and forwards the command otherwise, and retries after a leader change.
 *
 * <p>The state machine postpones (does not apply) an expensive command if its log entry has reached its work limit.
 * {@link CostlyCommandQueue} then submits it again. Thread-safe; blocks.
 */
public final class LeaderProposals {
    private final Replica replica;
    private final Forwarder forwarder;
    private final LeaderRetry retry;
    private final LeaderLog log;
    private final CostlyCommandQueue costlyQueue = new CostlyCommandQueue();

    /** Sends a command to the leader, which is another member. The future fails like one of {@link MemberCalls}. */
    public interface Forwarder {
        /**
         * Forwards the command.
         *
         * @param term the term in which the member is believed to lead; in any other term it rejects the call
         * @param lingerMs how long the command may wait for others, with which it can share a call and a log entry
         */
        CompletableFuture<CommandOutcome> forward(
                NodeId leader, Command command, long term, long timeoutMs, long lingerMs);
    }

    public LeaderProposals(Replica replica, Forwarder forwarder, LeaderRetry retry, LeaderLog log) {
        this.replica = replica;
        this.forwarder = forwarder;
        this.retry = retry;
        this.log = log;
    }

    /**
     * Submits the command without a batching delay.
     *
     * @throws io.meshkit.api.RegistryException if no outcome was received
     */
    public CommandOutcome submit(Command command, Deadline deadline) {
        return submit(command, deadline, 0);
    }

    /**
     * Submits the command.
     *
     * @param lingerMs how long, over all attempts, the command may wait to share a log entry with others
     */
    public CommandOutcome submit(Command command, Deadline deadline, long lingerMs) {
        Supplier<CommandOutcome> attempt = () -> submitOnce(command, deadline, lingerMs);
        return costlyQueue.repeat(command.getPrincipal(), attempt.get(), deadline, attempt);
    }

    /** Returns the queue that all expensive commands of this node share. */
    public CostlyCommandQueue costlyQueue() {
        return costlyQueue;
    }

    /** As {@link #submit}, but the caller must repeat a postponed command through {@link #costlyQueue}. */
    public CommandOutcome submitOnce(Command command, Deadline deadline, long lingerMs) {
        Deadline lingerDeadline = Deadline.inMs(lingerMs);
        return retry.run(deadline, attempt -> {
            long timeoutMs = Math.max(1, deadline.remainingMs());
            if (!attempt.leader().equals(replica.self())) {
                return attempt.await(forwarder.forward(
                        attempt.leader(), command, attempt.term(), timeoutMs, lingerDeadline.remainingMs()));
            }
            return Waits.await(log.propose(command, timeoutMs, lingerDeadline.remainingMs()), deadline);
        });
    }
}
