package io.meshkit.server.rpc.leader;

import io.meshkit.raft.NodeId;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.util.concurrent.CompletableFuture;

/**
 * The RPCs that a follower makes to the Raft leader to forward a command or obtain a read index. Futures fail only with
 * {@link io.meshkit.api.RegistryException}: NO_LEADER if the member is not the leader (nothing was appended), and
 * LEADERSHIP_LOST if it was unreachable or the connection broke. Implementations must be thread-safe.
 */
public interface LeaderCalls {
    /**
     * Forwards a command.
     *
     * @param term the term in which the member is believed to lead; in any other term it rejects the call
     */
    CompletableFuture<CommandOutcome> forward(NodeId leader, Command command, long term, long timeoutMs);

    /**
     * Forwards a command that may be batched.
     *
     * @param lingerMs how long the command may wait for others, with which it can share a call and a log entry
     */
    default CompletableFuture<CommandOutcome> forward(
            NodeId leader, Command command, long term, long timeoutMs, long lingerMs) {
        return forward(leader, command, term, timeoutMs);
    }

    /**
     * Returns the read index: a node that has applied it sees every mutation acknowledged before {@code term} was read.
     *
     * @param term the current term of this node
     */
    CompletableFuture<Long> readIndex(NodeId leader, long term, long timeoutMs);
}
