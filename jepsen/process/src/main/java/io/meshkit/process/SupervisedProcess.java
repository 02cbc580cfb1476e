package io.meshkit.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A named child process that a test can stop, kill, pause and restart. It records every exit that the test did not
 * cause or expect, so that crashes can be reported. Subclasses define how it is launched. Thread-safe: actions on it
 * run one at a time, under its monitor.
 */
public abstract class SupervisedProcess {
    private final String id;
    private final Path outputFile;
    private final List<String> unexpectedExits = new ArrayList<>();
    private @Nullable BackgroundProcess process;
    private boolean exitExpected;
    private boolean restartsDisabled;

    /**
     * Creates a process that has not started yet.
     *
     * @param outputFile the file to which every run appends its output
     */
    protected SupervisedProcess(String id, Path outputFile) {
        this.id = id;
        this.outputFile = outputFile;
    }

    /** Returns a process that is started with the same spec every time. */
    public static SupervisedProcess of(String id, BackgroundProcess.Spec spec) {
        return new SupervisedProcess(id, spec.outputFile()) {
            @Override
            protected BackgroundProcess launch() throws IOException {
                return BackgroundProcess.start(spec);
            }
        };
    }

    /** Launches the process. Called with this object's monitor held. */
    protected abstract BackgroundProcess launch() throws IOException;

    public String id() {
        return id;
    }

    public Path console() {
        return outputFile;
    }

    /** Starts the process unless it is running or restarts are disabled. Does not wait for it to become ready. */
    public synchronized void start() throws IOException {
        if (!isRunning() && !restartsDisabled) {
            recordExit();
            process = launch();
            exitExpected = false;
        }
    }

    /** Prevents restarts, and treats the process's exit as expected. */
    public synchronized void disableRestarts() {
        restartsDisabled = true;
        exitExpected = true;
    }

    /** Treats the exit of the current run as expected, for example because a fault may cause it. */
    public synchronized void expectExit() {
        exitExpected = true;
    }

    public synchronized boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Returns the process id, or empty if the process is not running. */
    public synchronized OptionalLong pid() {
        return process != null && process.isAlive() ? OptionalLong.of(process.pid()) : OptionalLong.empty();
    }

    /** Returns the exit code, or null if there is none yet. */
    public synchronized @Nullable Integer exitCode() {
        return process == null || process.isAlive() ? null : process.exitCode();
    }

    /** Sends SIGKILL and waits. Returns true if the process was running and died from that signal. */
    public synchronized boolean kill() throws InterruptedException {
        exitExpected |= isRunning();
        return process != null && process.kill();
    }

    /** Sends SIGKILL without waiting. */
    public synchronized void beginKill() {
        if (process != null) {
            exitExpected = true;
            process.beginKill();
        }
    }

    /** Sends SIGTERM, and SIGKILL after the grace period. Returns true if the process exited because of SIGTERM. */
    public synchronized boolean stop(Duration grace) throws InterruptedException {
        exitExpected |= isRunning();
        return process != null && process.stop(grace);
    }

    /** Sends SIGTERM without waiting. */
    public synchronized void beginStop() {
        if (process != null) {
            exitExpected = true;
            process.beginStop();
        }
    }

    /** Waits for the exit after {@link #beginStop}, and returns true unless the process had to be killed. */
    public boolean finishStop(Duration grace) throws InterruptedException {
        BackgroundProcess currentRun = current();
        return currentRun != null && (currentRun.awaitExit(grace) || !currentRun.kill());
    }

    /** Waits for the exit without holding the monitor, and returns false if the timeout passes first. */
    public boolean awaitExit(Duration timeout) throws InterruptedException {
        BackgroundProcess currentRun = current();
        return currentRun == null || currentRun.awaitExit(timeout);
    }

    private synchronized @Nullable BackgroundProcess current() {
        return process;
    }

    /** Freezes the process with SIGSTOP, and returns true once it is paused. */
    public synchronized boolean pause() throws IOException, InterruptedException {
        return process != null && process.isAlive() && process.pause();
    }

    /** Resumes a paused process with SIGCONT. */
    public synchronized void resume() throws IOException {
        if (process != null) {
            try {
                process.resume();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while resuming " + id, e);
            }
        }
    }

    /** Returns true if the process is paused by a signal. */
    public synchronized boolean isPaused() {
        return process != null && process.isPaused();
    }

    /** Returns a description of each unexpected exit. */
    public synchronized List<String> unexpectedExits() {
        recordExit();
        return List.copyOf(unexpectedExits);
    }

    private void recordExit() {
        if (process != null && !process.isAlive()) {
            if (!exitExpected) {
                unexpectedExits.add(
                        id + " exited unexpectedly with exit code " + process.exitCode() + ": " + lastLines(1));
            }
            process = null;
        }
    }

    /** Returns the last lines of the process's output. */
    public String lastLines(int lines) {
        return BackgroundProcess.lastLines(outputFile, lines);
    }
}
