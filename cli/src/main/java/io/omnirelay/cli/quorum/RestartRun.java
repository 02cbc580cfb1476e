package io.omnirelay.cli.quorum;

import io.meshkit.api.RegistryException;
import io.meshkit.client.Endpoint;
import io.omnirelay.cli.common.Interrupt;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.ops.members.MemberPoll;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.RollingRestart;
import io.omnirelay.cli.ops.members.ScriptedRestart;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import io.omnirelay.cli.quorum.files.QuorumLock;
import io.omnirelay.cli.quorum.process.LocalNode;
import io.omnirelay.cli.quorum.process.LocalRestart;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Runs a rolling restart for {@code quorum restart} or {@code quorum upgrade}, and prints its progress. Members are
 * restarted with the operator's {@code --exec} command or, without one, as local processes.
 */
final class RestartRun {
    private static final int EXIT_INTERRUPTED = 130;

    private final QuorumCommand quorum;
    private final RollingFlags flags;
    private final Streams streams;
    /** Now, or the {@code --since} time of a resumed run. Members that have restarted since then are skipped. */
    private final Instant runStartTime;

    RestartRun(QuorumCommand quorum, RollingFlags flags) {
        this.quorum = quorum;
        this.flags = flags;
        this.streams = quorum.streams();
        this.runStartTime = flags.runStartTime(Instant.now().truncatedTo(ChronoUnit.MILLIS));
    }

    /**
     * Runs the restart, and returns the exit code.
     *
     * @param onSuccess prints follow-up advice after a success, in table format only
     */
    int run(Consumer<QuorumView> onSuccess) throws IOException {
        try (Session session = quorum.session()) {
            Layout layout = Layout.of(quorum.resolveContext().directory());
            List<Endpoint> endpoints = session.client().endpoints();
            List<String> localNodeIds = QuorumFiles.exist(layout)
                    ? LocalNode.findLocal(layout, endpoints).stream()
                            .map(LocalNode::node)
                            .toList()
                    : List.of();
            try (MemberPoll poll = new MemberPoll(session.client(), session::connect, localNodeIds)) {
                if (flags.exec != null) {
                    return run(
                            new RollingRestart(session, poll, new ScriptedRestart(flags.exec, streams), streams),
                            onSuccess);
                }
                if (localNodeIds.isEmpty()) {
                    throw RegistryException.precondition(
                            "cannot restart members that run on other hosts: "
                                    + endpoints.stream()
                                            .map(endpoint -> endpoint.node() + " on " + endpoint.host())
                                            .collect(Collectors.joining(", ")),
                            "Specify a restart command, such as --exec 'ssh \"$OMNIRELAY_HOST\" sudo systemctl restart"
                                    + " meshkit-registry'. Or restart the members one at a time, the leader last, and"
                                    + " wait after each until omnirelay quorum status shows that all are ready.");
                }
                Installation installation = Installation.ofProcess().requireServer();
                try (QuorumLock lock = QuorumLock.acquire(layout)) {
                    LocalRestart localRestart =
                            new LocalRestart(layout, localNodeIds, endpoints, poll, installation, streams);
                    return run(new RollingRestart(session, poll, localRestart, streams), onSuccess);
                }
            }
        }
    }

    private int run(RollingRestart restart, Consumer<QuorumView> onSuccess) throws IOException {
        Format format = quorum.global().format();
        // With JSON or YAML output, progress goes to standard error.
        PrintStream progressOut = format == Format.TABLE ? streams.out() : streams.err();
        QuorumView view;
        // On Ctrl-C, stops the rolling restart and prints how to resume it.
        try (Interrupt interrupt = new Interrupt(() -> stop(restart), streams, EXIT_INTERRUPTED)) {
            view = restart.run(quorum.global().node(), runStartTime, flags.timeout(), line -> {
                progressOut.println(line);
                progressOut.flush();
            });
        } catch (RegistryException e) {
            printResumeHint(restart);
            throw e;
        }
        if (restart.isStopped()) {
            return EXIT_INTERRUPTED;
        }
        if (format == Format.TABLE) {
            onSuccess.accept(view);
        } else {
            StatusView.print(view, view.ready(), format, streams);
        }
        return 0;
    }

    private void stop(RollingRestart restart) {
        restart.stop();
        printResumeHint(restart);
    }

    private void printResumeHint(RollingRestart restart) {
        if (restart.hasBegun()) {
            streams.err()
                    .println("The rolling restart stopped early. To resume it, repeat the command with --since "
                            + runStartTime);
        }
    }
}
