package io.omnirelay.cli.quorum.process;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.ops.members.RestartErrors;
import io.omnirelay.cli.quorum.files.Layout;
import java.util.List;

/** The errors of starting, restarting and recovering the nodes on this machine. */
final class NodeProcessErrors {
    private static final String RESTART_HINT =
            "Restart the node with its service manager, or specify a restart command with --exec COMMAND.";

    private NodeProcessErrors() {}

    static RegistryException noLocalNodes(Layout layout) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "no node of the quorum in " + layout.directory() + " is on this machine",
                "Start each node on its own host, with its service manager or with: omnirelay server run"
                        + " --config FILE");
    }

    static RegistryException startInterrupted(InterruptedException cause) {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "interrupted while waiting for the nodes to start",
                "To check them, run: omnirelay quorum status",
                cause);
    }

    static RegistryException recoveryFailed(int exitCode, List<String> output) {
        return RegistryException.of(
                ErrorCode.INTERNAL,
                "the recovery process exited with code " + exitCode + ":\n" + String.join("\n", output),
                "No data was changed. If the process ran out of memory, set a larger -Xmx in OMNIRELAY_SERVER_JAVA_OPTS. If the source is damaged, specify another one with --from.");
    }

    static RegistryException noFilesToRestart(String node, Layout layout) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                node + " cannot be restarted from here: it has no files in " + layout.directory(),
                RESTART_HINT);
    }

    static RegistryException startedElsewhere(String node) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                node + " cannot be restarted from here: it was not started by quorum up",
                RESTART_HINT);
    }

    static RegistryException notReadyAfterRestart(StartupState state, StartupOutcome outcome) {
        return RestartErrors.notReady(
                state.message().isEmpty()
                        ? state.node() + " did not start, because it was removed from the quorum"
                        : state.message(),
                "The remaining members were not restarted."
                        + (outcome.isServing() ? " The quorum is still serving." : "")
                        + " Before you resume the restart, check " + state.node() + " with: omnirelay quorum status");
    }
}
