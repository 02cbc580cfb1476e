package io.meshkit.raft.writes;

import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.util.concurrent.CompletableFuture;

/**
 * A command waiting to enter the log.
 *
 * @param sizeBytes     serialized size of the command
 * @param deadlineNanos on the {@link System#nanoTime} clock
 */
record Proposal(Command command, int sizeBytes, long deadlineNanos, CompletableFuture<CommandOutcome> outcome) {
    boolean expired(long nowNanos) {
        return deadlineNanos - nowNanos <= 0;
    }
}
