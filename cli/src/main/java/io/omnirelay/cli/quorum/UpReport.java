package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.cli.doctor.Finding;
import io.omnirelay.cli.ops.members.LostMembers;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import io.omnirelay.cli.output.ErrorPrinter;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeMarks;
import io.omnirelay.cli.quorum.files.Ports;
import io.omnirelay.cli.quorum.process.Startup.Result;
import io.omnirelay.cli.quorum.process.StartupOutcome;
import io.omnirelay.cli.quorum.process.StartupState;
import io.omnirelay.cli.quorum.process.StartupState.State;
import io.omnirelay.cli.quorum.process.UnresponsiveNodes;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Prints the result of {@code quorum up}: suggested next steps, or why nodes are not ready. JSON and YAML output have
 * the format of {@code quorum status}.
 *
 * @param upCommandLine the command line that starts these nodes again
 * @param isNew whether the quorum was just created; only then is importing sample data suggested
 */
record UpReport(Layout layout, String upCommandLine, boolean isNew, Format format, Streams streams) {
    static UpReport ofExistingQuorum(Layout layout, String upCommandLine, Format format, Streams streams) {
        return new UpReport(layout, upCommandLine, false, format, streams);
    }

    /** Returns the stream for messages, which is standard error if standard output carries JSON or YAML. */
    PrintStream messageStream() {
        return format == Format.TABLE ? streams.out() : streams.err();
    }

    /** Prints the result, and returns the exit code. */
    int print(Result result, Duration timeout) {
        StartupOutcome outcome = result.outcome();
        if (format != Format.TABLE) {
            QuorumView view = new UnresponsiveNodes(layout, upCommandLine).explain(result.view());
            StatusView.print(view, outcome.isServing(), format, streams);
        }
        outcome.nodes(nodeState -> nodeState.state() == State.REMOVED).stream()
                .filter(new NodeMarks(layout)::hasFiles)
                .forEach(node -> messageStream()
                        .println(node + " was removed from the quorum, and is not started. " + layout.node(node)
                                + " can be deleted."));
        // Members that have lost their data. If the others are not a majority, the quorum cannot recover by itself.
        LostMembers lostMembers = LostMembers.of(result.view());
        Optional<Finding> lostMajority = lostMembers.lostMajorityWarning();
        if (lostMajority.isPresent()) {
            return print(RegistryException.detail(
                            ErrorCode.NO_QUORUM,
                            lostMajority.get().observation(),
                            lostMembers.hint().onOneLine())
                    .setApplied(ErrorDetail.Applied.APPLIED_NO)
                    .build());
        }
        unresponsiveRemoteNodes(result)
                .forEach(node -> messageStream()
                        .println(node + " does not answer, and its files are not in " + layout.directory()
                                + ". Start it on its own host."));
        if (outcome.isComplete()) {
            printReady(result);
            return 0;
        }
        return printFailure(outcome, timeout);
    }

    /** Prints why not all nodes are ready, and returns the exit code. */
    int printFailure(StartupOutcome outcome, Duration timeout) {
        return print(incompleteStartError(outcome, timeout));
    }

    private int print(ErrorDetail detail) {
        streams.flush();
        if (format == Format.JSON) {
            return ErrorPrinter.print(detail, true, streams);
        }
        // ErrorPrinter would say that nothing was changed, although nodes were started.
        streams.err().println("error: " + detail.getCode() + ": " + detail.getMessage());
        streams.err().println("hint: " + detail.getHint());
        streams.err().flush();
        return ErrorCode.ofName(detail.getCode()).exitCode();
    }

    private static List<String> unresponsiveRemoteNodes(Result result) {
        List<String> localNodeIds = result.outcome().nodes(node -> true);
        return result.view().nodes().stream()
                .filter(nodeStatus -> nodeStatus.status() == null && !localNodeIds.contains(nodeStatus.node()))
                .map(NodeStatus::node)
                .toList();
    }

    private void printReady(Result result) {
        List<String> readyNodes = result.outcome().nodes(node -> node.state() == State.READY);
        List<String> startedNodes =
                readyNodes.stream().filter(result.started()::contains).toList();
        if (startedNodes.isEmpty()) {
            messageStream().println("The quorum in " + layout.directory() + " is already running.");
            return;
        }
        messageStream()
                .println((startedNodes.equals(readyNodes)
                                ? "The quorum is ready"
                                : String.join(", ", startedNodes) + " ready")
                        + " after " + result.elapsed().toMillis() / 100 / 10.0 + " s. Next, for example:");
        messageStream().println("  omnirelay quorum status");
        if (isNew) {
            messageStream().println("  omnirelay mesh import samples/lakehouse-mesh.yaml");
        }
        messageStream().println("  omnirelay mesh peers list");
        messageStream().println("  omnirelay quorum down");
    }

    private ErrorDetail incompleteStartError(StartupOutcome outcome, Duration timeout) {
        List<String> failedNodes = outcome.nodes(StartupState::hasFailed);
        String message = outcome.nodeStates().stream()
                // COMING means still starting. Omit such a node if it responds but cannot become ready because the
                // majority is lost. ENDED means exited, and NOT_BEGUN that it was stopped before it had initialized its
                // data.
                .filter(node -> switch (node.state()) {
                    case READY, REMOVED -> false;
                    case COMING -> !(outcome.majorityIsLost() && node.isResponding());
                    case ENDED, NOT_BEGUN, PORTS_TAKEN -> true;
                })
                .map(StartupState::message)
                .collect(Collectors.joining("\n"));
        String code;
        if (failedNodes.isEmpty()) {
            message = "after " + timeout.toSeconds() + " s " + message;
            code = outcome.isServing() ? "NOT_READY" : ErrorCode.NO_QUORUM.name();
        } else {
            code = failedNodes.size()
                            == outcome.nodes(node -> node.state() == State.PORTS_TAKEN)
                                    .size()
                    ? Ports.IN_USE
                    : ErrorCode.INTERNAL.name();
        }
        return RegistryException.detail(ErrorCode.INTERNAL, message, hint(outcome, failedNodes))
                .setCode(code)
                .setApplied(ErrorDetail.Applied.APPLIED_NO)
                .build();
    }

    /** Returns a hint that says which nodes still run, and which command to try next. */
    private String hint(StartupOutcome outcome, List<String> failedNodes) {
        List<String> runningNodes = outcome.nodes(StartupState::isRunning);
        String summary;
        if (runningNodes.isEmpty()) {
            summary = "No node is running.";
        } else if (outcome.isServing()) {
            summary = "The quorum is served by " + String.join(", ", outcome.nodes(node -> node.state() == State.READY))
                    + ".";
        } else if (runningNodes.size() >= outcome.majority()) {
            summary = "The quorum does not serve yet. It keeps running on " + String.join(", ", runningNodes) + ".";
        } else {
            summary = String.join(", ", runningNodes) + " keep" + (runningNodes.size() == 1 ? "s" : "")
                    + " running, and start"
                    + (runningNodes.size() == 1 ? "s" : "")
                    + " serving when " + outcome.majority() + " of " + outcome.voters()
                    + " members are up.";
        }
        if (!failedNodes.isEmpty()) {
            return summary + " After fixing the cause, run: " + upCommandLine;
        }
        return outcome.nodes(node -> node.state() == State.NOT_BEGUN).isEmpty()
                ? summary + " Check the progress: omnirelay quorum status"
                : summary + " Allow more time with --wait: " + upCommandLine;
    }
}
