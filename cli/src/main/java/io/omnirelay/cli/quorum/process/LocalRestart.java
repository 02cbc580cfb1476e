package io.omnirelay.cli.quorum.process;

import io.meshkit.api.RegistryException;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.QuorumMember;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.ops.members.MemberPoll;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.RollingRestart;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeMarks;
import io.omnirelay.cli.quorum.process.StartupState.State;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Restarts a node on this machine during a rolling restart. It stops the process that {@code quorum up} started, starts
 * a new one from this command's installation, and waits until it is ready.
 */
public final class LocalRestart implements RollingRestart.Restarter {
    /**
     * How long a node may take to exit after SIGTERM before it is killed. The node's own shutdown timeout is shorter.
     */
    private static final Duration GRACE = Duration.ofSeconds(30);

    private static final String RESTART_HINT =
            "Restart the node with its service manager, or specify a restart command with --exec COMMAND.";

    private final Layout layout;
    private final List<String> localNodeIds;
    private final List<Endpoint> endpoints;
    private final MemberPoll memberStatusPoll;
    private final Installation installation;
    private final Streams streams;

    /** Held from stopping the old process until the new one has started. */
    private final ReentrantLock downtimeLock = new ReentrantLock();

    private volatile boolean cancelled;

    /** @param localNodeIds the ids of the nodes on this machine */
    public LocalRestart(
            Layout layout,
            List<String> localNodeIds,
            List<Endpoint> endpoints,
            MemberPoll memberStatusPoll,
            Installation installation,
            Streams streams) {
        this.layout = layout;
        this.localNodeIds = localNodeIds;
        this.endpoints = endpoints;
        this.memberStatusPoll = memberStatusPoll;
        this.installation = installation;
        this.streams = streams;
    }

    @Override
    public boolean canRestart(String node) {
        return localNodeIds.contains(node);
    }

    @Override
    public void restart(QuorumMember member, Duration timeout) throws IOException {
        String name = member.getNode();
        LocalNode node = LocalNode.findLocal(layout, endpoints).stream()
                .filter(candidate -> candidate.node().equals(name))
                .findFirst()
                .orElseThrow(() -> RegistryException.precondition(
                        name + " cannot be restarted from here: it has no files in " + layout.directory(),
                        RESTART_HINT));
        Startup startup = new Startup(List.of(node), memberStatusPoll, streams);
        downtimeLock.lock();
        try {
            if (cancelled) {
                return;
            }
            stop(node.process());
            // Starts the new process. The empty view means that nothing is known about the quorum's current members.
            node.startIfMissing(QuorumView.EMPTY, installation, streams.environment());
        } finally {
            downtimeLock.unlock();
        }
        Startup.Result result = startup.run(installation, timeout);
        StartupState state = result.outcome().nodeStates().getFirst();
        if (state.state() != State.READY) {
            throw RollingRestart.notReady(
                    state.message().isEmpty()
                            ? state.node() + " did not start, because it was removed from the quorum"
                            : state.message(),
                    "The remaining members were not restarted."
                            + (result.outcome().isServing() ? " The quorum is still serving." : "")
                            + " Before you resume the restart, check " + state.node()
                            + " with: omnirelay quorum status");
        }
        NodeMarks marks = new NodeMarks(layout);
        // Records on disk that the node has served, so that later starts treat it as an existing member, not a new one.
        marks.markServed(List.of(name), marks.nodes());
    }

    private void stop(NodeProcess process) {
        Optional<ProcessHandle> runningProcess = process.find();
        // Something else started the node if an unknown process locks its data directory, or if it runs without a pid
        // file.
        if (runningProcess.isEmpty() ? process.isDataLocked() : !Files.exists(layout.pid(process.node()))) {
            throw RegistryException.precondition(
                    process.node() + " cannot be restarted from here: it was not started by quorum up", RESTART_HINT);
        }
        if (runningProcess.isPresent()) {
            StopOutcome outcome = process.stop(runningProcess.get(), GRACE);
            if (outcome != StopOutcome.STOPPED) {
                streams.err().println(outcome.describe(process.node(), GRACE));
            }
        }
    }

    /** Cancels the restart. If the node is down at this moment, first waits until its new process has been started. */
    @Override
    public void stop() {
        downtimeLock.lock();
        cancelled = true;
        downtimeLock.unlock();
    }
}
