package io.omnirelay.agent.supervise;

import io.omnirelay.agent.process.NativeSignals;
import java.util.List;
import java.util.function.Supplier;

/**
 * One supervised run of a user's command, as by {@code mesh run} or {@code mesh lock}. The CLI stays the command's
 * parent, and forwards its own signals to it.
 */
public interface WrappedRun {
    /** Handles a signal that this process has received. Thread-safe. */
    void signal(String name);

    /** Runs the command, and returns its exit code. */
    int run(List<String> command) throws InterruptedException;

    /** Returns true if SIGINT terminated the command, or kept it from starting. */
    boolean wasInterrupted();

    /**
     * Runs the command, closes the connection, and returns the command's exit code. If SIGINT has ended the command, this
     * process ends by SIGINT too, so that a calling script stops.
     */
    static int execute(Supplier<WrappedRun> runFactory, List<String> command, Runnable closeConnection)
            throws InterruptedException {
        WrappedRun run;
        int exitCode;
        try {
            run = runFactory.get();
            try (Signals _ = Signals.forCommand(run::signal)) {
                exitCode = run.run(command);
            }
        } finally {
            closeConnection.run();
        }
        if (run.wasInterrupted()) {
            NativeSignals.exitByInterrupt();
        }
        return exitCode;
    }
}
