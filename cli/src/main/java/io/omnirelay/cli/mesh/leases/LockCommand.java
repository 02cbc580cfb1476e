package io.omnirelay.cli.mesh.leases;

import io.omnirelay.agent.supervise.EventLog;
import io.omnirelay.agent.supervise.LockRun;
import io.omnirelay.agent.supervise.WrappedRun;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MeshCommand;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh lock}: runs a child process while holding a distributed lock in the registry, like
 * {@code etcdctl lock}. The lock is a leader election with a lease, and the process is stopped if the lease cannot be
 * renewed.
 */
@Command(
        name = "lock",
        description = "Runs a command while holding a lock, so that only one instance runs at a time.",
        footer = {
            "",
            "The command gets the fencing token in OMNIRELAY_FENCING_TOKEN. If the lease cannot be renewed, the",
            "command gets SIGTERM and then SIGKILL before the lease expires. The exit code is the command's, or",
            "6 if the lock stayed taken or was lost. If the quorum is unavailable at the start, the command is not",
            "run, and the exit code is 9 or 10 after --timeout."
        })
@IgnoredOptions({"--consistency", "--json", "--output"})
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class LockCommand implements Callable<Integer> {
    /** The shortest TTL. If renewals fail, the child process must be killed within the last tenth of the TTL. */
    private static final Duration TTL_MIN = Duration.ofSeconds(3);

    @ParentCommand
    MeshCommand mesh;

    @Parameters(index = "0", paramLabel = "NAME", description = "The lock's name, which is a leadership scope.")
    String name;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The program, followed by its own arguments.")
    List<String> command;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "How long the lock stays taken if this machine fails: 3s to 24h. Default: 15s.")
    String ttl = "15s";

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "How long to wait for the lock; 0 to fail if it is taken. Default: no limit.")
    @Nullable
    String wait;

    @Override
    public Integer call() throws InterruptedException {
        Duration leaseTtl = OptionValues.duration("--ttl", ttl);
        if (leaseTtl.compareTo(TTL_MIN) < 0) {
            throw OptionValues.invalid("--ttl", ttl, "3s to 24h");
        }
        Duration waitMax = wait == null ? null : OptionValues.durationOrZero("--wait", wait);
        EventLog log = new EventLog(mesh.streams());
        // Acquires the lock, runs the child process, and returns its exit code.
        Session session = mesh.sessionWithoutCheck();
        return WrappedRun.execute(
                () -> new LockRun(session.client(), name, leaseTtl, waitMax, log), command, session::close);
    }
}
