package io.meshkit.server.verbs.leader;

import io.meshkit.raft.NodeId;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.util.concurrent.CompletableFuture;

/**
 * What a node asks of the leader. Futures fail only with {@link io.meshkit.api.RegistryException}: NO_LEADER if the
 * member does not lead (nothing was appended), LEADERSHIP_LOST if it was not reached or the connection broke.
 *
 * <p>Thread: any number.
 */
public interface LeaderCalls {
    /** @param term the term in which the member is believed to lead; in any other term it refuses */
    CompletableFuture<CommandOutcome> forward(NodeId leader, Command command, long term, long deadlineMs);

    /** @param lingerMs how long the command may wait for others, with which it can share a call and a log entry */
    default CompletableFuture<CommandOutcome> forward(
            NodeId leader, Command command, long term, long deadlineMs, long lingerMs) {
        return forward(leader, command, term, deadlineMs);
    }

    /**
     * A log index with this guarantee: a node that has applied it sees every mutation acknowledged before this call.
     */
    CompletableFuture<Long> readIndex(NodeId leader, long deadlineMs);
}
