package io.meshkit.server.quorum.proposals;

import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.runtime.telemetry.CallTrace;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.util.concurrent.CompletableFuture;

/**
 * The entry point through which the leader proposes commands to the Raft log, whether they come from its own clients or
 * were forwarded by another member. It first checks that there is disk space and, with cross-region replication, that
 * this region is known to be still the primary (the one that accepts writes).
 *
 * @param disk rejects commands that add data while disks are low
 * @param regionGate throws while this node cannot tell whether its region is still the primary
 */
public record LeaderLog(Replica replica, DiskGate disk, Runnable regionGate) {
    /**
     * Runs the checks, and calls {@link Replica#propose(Command, long, long)}.
     *
     * @throws io.meshkit.api.RegistryException OVERLOADED if the command adds data while disk space is low
     */
    public CompletableFuture<CommandOutcome> propose(Command command, long deadlineMs, long lingerMs) {
        disk.check(command);
        regionGate.run();
        return CallTrace.current().traceProposal(command, () -> replica.propose(command, deadlineMs, lingerMs));
    }
}
