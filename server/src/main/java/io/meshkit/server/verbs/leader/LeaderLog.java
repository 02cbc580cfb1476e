package io.meshkit.server.verbs.leader;

import io.meshkit.raft.Replica;
import io.meshkit.server.disk.DiskGate;
import io.meshkit.server.tracing.CallTrace;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.util.concurrent.CompletableFuture;

/**
 * The only way for commands to get into the log while this node leads, whether they come from its own clients or from
 * another member.
 *
 * @param disk the gate of this node's disk
 * @param regionGate throws while this node cannot tell whether its region is still the primary
 */
public record LeaderLog(Replica replica, DiskGate disk, Runnable regionGate) {
    /** Of a quorum that is no region. */
    public LeaderLog(Replica replica, DiskGate disk) {
        this(replica, disk, () -> {});
    }

    /**
     * Like {@link Replica#propose(Command, long, long)}.
     *
     * @throws io.meshkit.api.RegistryException OVERLOADED if the command adds something and there is no room for it
     */
    public CompletableFuture<CommandOutcome> propose(Command command, long deadlineMs, long lingerMs) {
        disk.check(command);
        regionGate.run();
        return CallTrace.current().proposing(command, () -> replica.propose(command, deadlineMs, lingerMs));
    }
}
