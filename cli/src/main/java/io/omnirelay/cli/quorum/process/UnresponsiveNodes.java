package io.omnirelay.cli.quorum.process;

import io.meshkit.api.ErrorCode;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.cli.ops.CommandHint;
import io.omnirelay.cli.ops.members.LostMembers;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.LostFiles;
import io.omnirelay.cli.quorum.files.NodeMarks;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * Adds local diagnostics to the status of nodes that do not respond, for {@code quorum status} and {@code doctor}:
 * whether the process is running, its last log lines, and the command that helps.
 *
 * @param upCommandLine the command line that starts the nodes of this directory
 */
public record UnresponsiveNodes(Layout layout, String upCommandLine) {
    private static final CommandHint REMOTE_NODE_HINT = CommandHint.withoutCommand(
            "Start the node on its own host or from its own directory, with its service manager or with"
                    + " omnirelay server run --config FILE");
    private static final CommandHint SILENT_NODE_HINT = CommandHint.withoutCommand(
            "Check the node's host and the network. If its process is running, it may be starting or frozen.");
    private static final CommandHint STILL_STARTING_HINT = CommandHint.withoutCommand(
            "A node that is running but does not answer may be starting, or copying lost data from the other members."
                    + " If its log shows neither, retry with a longer --timeout. If it stays silent, it is frozen: kill it, and start it again.");

    public QuorumView explain(QuorumView view) {
        LostMembers lost = LostMembers.of(view);
        return new QuorumView(
                view.nodes().stream()
                        .filter(nodeStatus -> !isKnownToBeRemoved(nodeStatus, view))
                        .map(nodeStatus -> explain(nodeStatus, lost, view.reportsCorruptionOf(nodeStatus.node())))
                        .toList(),
                view.removed());
    }

    /** Returns true if a local marker file says that the node was removed, and no node has reported the membership. */
    private boolean isKnownToBeRemoved(NodeStatus nodeStatus, QuorumView view) {
        return nodeStatus.status() == null
                && view.members().isEmpty()
                && new NodeMarks(layout).isRemoved(nodeStatus.node());
    }

    private NodeStatus explain(NodeStatus nodeStatus, LostMembers lost, boolean isCorrupted) {
        ErrorDetail error = nodeStatus.error();
        if (error == null || !isNoResponse(error)) {
            return nodeStatus;
        }
        NodeProcess process = new NodeProcess(layout, nodeStatus.node());
        if (lost.nodes().contains(nodeStatus.node())
                && (!process.hasRunLocally() || process.find().isPresent())) {
            // The other members report this.
            return nodeStatus.asRunning(error, "; it is running, but has lost its data", lost.hint());
        }
        if (isCorrupted && (!process.hasRunLocally() || process.find().isPresent())) {
            return nodeStatus.asRunning(
                    error, "; it is running, but its data is corrupted", CommandHint.withoutCommand(""));
        }
        if (!process.hasRunLocally()) {
            return hasLostFiles(nodeStatus.node())
                    ? nodeStatus.asDown(error, "; its files are gone from " + layout.directory(), startHint())
                    : nodeStatus.asDown(error, "", nodeStatus.hasTimedOut() ? SILENT_NODE_HINT : REMOTE_NODE_HINT);
        }
        if (process.find().isPresent()) {
            return nodeStatus.asRunning(
                    error, withLogTail("its process is running", process.logTail()), STILL_STARTING_HINT);
        }
        // A deliberate stop deletes the pid file, whereas a crash leaves it.
        boolean wasStopped = !Files.exists(layout.pid(nodeStatus.node()));
        return nodeStatus.asDown(
                error, wasStopped ? "" : withLogTail("its process has exited", process.logTail()), startHint());
    }

    private CommandHint startHint() {
        return new CommandHint("Start the stopped nodes", upCommandLine);
    }

    private boolean hasLostFiles(String node) {
        try {
            return new LostFiles(layout)
                    .find().stream().anyMatch(lost -> lost.node().equals(node));
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns true if the error means that the node did not respond, rather than that it rejected the call. */
    private static boolean isNoResponse(ErrorDetail error) {
        return switch (ErrorCode.ofName(error.getCode())) {
            case NO_QUORUM, NO_LEADER, DEADLINE_EXCEEDED -> true;
            default -> false;
        };
    }

    private static String withLogTail(String message, List<String> logLines) {
        return "; " + message + (logLines.isEmpty() ? "" : "; its last output:\n  " + String.join("\n  ", logLines));
    }
}
