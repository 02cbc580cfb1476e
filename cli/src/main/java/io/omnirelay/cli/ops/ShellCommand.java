package io.omnirelay.cli.ops;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs a user's shell command with this process's output. Values reach it in variables, never as part of its text. */
public final class ShellCommand {
    private ShellCommand() {}

    /**
     * Runs the command, which may read from the terminal, until it exits.
     *
     * @return how it failed; empty if it did not
     */
    public static Optional<String> interactive(String command, Map<String, String> variables)
            throws InterruptedException {
        return failure(start(builder(command, variables)).waitFor());
    }

    /**
     * Runs the command without input, and stops it and its children at the time limit.
     *
     * @return how it failed; empty if it did not
     */
    public static Optional<String> run(String command, Map<String, String> variables, Duration limit)
            throws InterruptedException {
        Process process = start(builder(command, variables).redirectInput(new File("/dev/null")));
        try {
            return process.waitFor(limit)
                    ? failure(process.exitValue())
                    : Optional.of("did not finish within " + limit.toSeconds() + " s");
        } finally {
            killIfRunning(process);
        }
    }

    /** Kills the process and its descendants, unless it has exited. */
    public static void killIfRunning(Process process) {
        if (process.isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private static ProcessBuilder builder(String command, Map<String, String> variables) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command).inheritIO();
        builder.environment().putAll(variables);
        return builder;
    }

    private static Process start(ProcessBuilder builder) {
        try {
            return builder.start();
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "cannot run the command: " + e.getMessage(),
                    "It requires the shell sh.",
                    e);
        }
    }

    private static Optional<String> failure(int exitCode) {
        return exitCode == 0 ? Optional.empty() : Optional.of("exited with code " + exitCode);
    }
}
