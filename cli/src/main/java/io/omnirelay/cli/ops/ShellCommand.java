package io.omnirelay.cli.ops;

import io.omnirelay.agent.process.Launch;
import io.omnirelay.agent.process.ProcessTree;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs a user-supplied shell command, such as an editor or a reload hook, with this process's output. Values are passed
 * in environment variables and never in the command's text, so that the shell cannot interpret them.
 */
public final class ShellCommand {
    private ShellCommand() {}

    /**
     * Runs the command, which may read from the terminal, until it exits.
     *
     * @return a description of the failure, or empty on success
     */
    public static Optional<String> runInteractive(String command, Map<String, String> variables)
            throws InterruptedException {
        return failure(ProcessTree.runUntracked(List.of("/bin/sh", "-c", command), variables));
    }

    /**
     * Runs the command without input. At the time limit or an interrupt, it is killed with all its descendants. If it
     * exits by itself, they keep running, because it may have started a daemon.
     *
     * @return a description of the failure, or empty on success
     */
    public static Optional<String> run(String command, Map<String, String> variables, Duration timeout)
            throws InterruptedException {
        try (ProcessTree tree = ProcessTree.start(Launch.ofShell(command, variables, Launch.Mode.HOOK))) {
            try {
                if (!tree.awaitExit(timeout)) {
                    return Optional.of("did not finish within " + timeout.toSeconds() + " s");
                }
                tree.detach();
                return failure(tree.exitCode());
            } finally {
                tree.kill();
            }
        }
    }

    private static Optional<String> failure(int exitCode) {
        return exitCode == 0 ? Optional.empty() : Optional.of("exited with code " + exitCode);
    }
}
