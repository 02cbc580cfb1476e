package io.meshkit.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A child process, typically a registry node, that a test runs in the background with its output appended to a file. It
 * can be stopped, killed, paused and resumed with signals. Thread-safe.
 */
public final class BackgroundProcess {
    /** Java reports the exit code of a process that a signal ended as 128 plus the signal's number. */
    private static final int SIGKILL_EXIT_CODE = 137;

    private static final int SIGTERM_EXIT_CODE = 143;

    private static final Duration PAUSE_TIMEOUT = Duration.ofSeconds(5);

    private final Process process;
    private final Path outputFile;

    /**
     * Describes how to start a process.
     *
     * @param directory the working directory
     * @param outputFile the file to which its output is appended
     * @param environment variables in addition to those of this process
     */
    public record Spec(List<String> command, Path directory, Path outputFile, Map<String, String> environment) {
        public Spec {
            command = List.copyOf(command);
            environment = Map.copyOf(environment);
        }
    }

    BackgroundProcess(Process process, Path outputFile) {
        this.process = process;
        this.outputFile = outputFile;
    }

    /** Starts the process, without waiting for it to become ready. */
    public static BackgroundProcess start(Spec spec) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(spec.command())
                .directory(spec.directory().toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(spec.outputFile().toFile()));
        builder.environment().putAll(spec.environment());
        return new BackgroundProcess(builder.start(), spec.outputFile());
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /**
     * Returns the exit code.
     *
     * @throws IllegalThreadStateException if the process is still running
     */
    public int exitCode() {
        return process.exitValue();
    }

    /** Waits for the process to exit, and returns false if the timeout passes first. */
    public boolean awaitExit(Duration timeout) throws InterruptedException {
        return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Sends SIGKILL and waits. Returns true if the process was running and died from that signal. */
    public boolean kill() throws InterruptedException {
        if (!process.isAlive()) {
            return false;
        }
        beginKill();
        return process.waitFor() == SIGKILL_EXIT_CODE;
    }

    /** Sends SIGKILL without waiting, since a process that is blocked on disk I/O may not exit at once. */
    public void beginKill() {
        process.destroyForcibly();
    }

    /** Sends SIGTERM without waiting. */
    public void beginStop() {
        process.destroy();
    }

    /** Sends SIGTERM, and SIGKILL after the grace period. Returns true if the process exited because of SIGTERM. */
    public boolean stop(Duration grace) throws InterruptedException {
        if (!process.isAlive()) {
            return false;
        }
        beginStop();
        if (!awaitExit(grace)) {
            beginKill();
        }
        return process.waitFor() == SIGTERM_EXIT_CODE;
    }

    /** Freezes the process with SIGSTOP, which leaves its connections open. Returns true once it is paused. */
    public boolean pause() throws IOException, InterruptedException {
        signal("STOP");
        return ConditionPoller.await(PAUSE_TIMEOUT.toMillis(), 2, this::isPaused);
    }

    /** Sends SIGCONT, which is harmless if the process is not paused. */
    public void resume() throws IOException, InterruptedException {
        signal("CONT");
    }

    /** Returns true if the kernel reports the process as stopped by a signal. */
    public boolean isPaused() {
        try {
            if (!Files.exists(Path.of("/proc/self"))) {
                return ExternalPrograms.run("ps", "-o", "state=", "-p", Long.toString(process.pid()))
                        .strip()
                        .startsWith("T");
            }
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), StandardCharsets.ISO_8859_1);
            // The state letter follows the command's name, which is in parentheses. "T" means stopped by a signal.
            return stat.substring(stat.lastIndexOf(')') + 1).strip().startsWith("T");
        } catch (IOException e) {
            return false; // The process has exited.
        }
    }

    private void signal(String name) throws IOException, InterruptedException {
        if (process.isAlive()) {
            // Use the shell's built-in, because not every system has a kill program.
            int status = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                    .inheritIO()
                    .start()
                    .waitFor();
            if (status != 0 && process.isAlive()) {
                throw new IOException("kill -" + name + " " + process.pid() + " failed with exit code " + status);
            }
        }
    }

    /** Returns the last lines of the process's output. */
    public String lastLines(int lines) {
        return lastLines(outputFile, lines);
    }

    /** Returns the last lines of an output file, or a placeholder if it cannot be read. */
    public static String lastLines(Path outputFile, int lines) {
        try {
            List<String> allLines = Files.readAllLines(outputFile, StandardCharsets.ISO_8859_1);
            return String.join("\n", allLines.subList(Math.max(0, allLines.size() - lines), allLines.size()));
        } catch (IOException e) {
            return "(no " + outputFile + ": " + e.getMessage() + ")";
        }
    }
}
