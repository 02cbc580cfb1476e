package io.meshkit.jepsen.cluster;

import io.meshkit.process.BackgroundProcess;
import io.meshkit.process.SupervisedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One registry node of a fault test's cluster, and its server process. Fault injectors can change the environment,
 * settings and version with which it is next started. Thread-safe: actions on a node run one at a time.
 */
public final class Node extends SupervisedProcess {
    /** How long {@link #stop()} waits before killing the process; longer than the server's own shutdown timeout. */
    private static final Duration STOP_GRACE = Duration.ofSeconds(40);

    private final Path directory;
    private final List<String> commandPrefix;
    private final Map<String, String> environment = new LinkedHashMap<>();
    private final List<String> settings = new ArrayList<>();
    private Distribution distribution;
    private boolean pinned;
    /** The setting {@code node.initial-state}, which determines how the node treats an empty data directory. */
    private String initialState;

    /**
     * @param commandPrefix the command that runs a program in the node's network namespace
     * @param initialState {@code new} for a founding member, or {@code join} for a node that is added later
     */
    Node(String id, Path directory, List<String> commandPrefix, String initialState, Distribution distribution) {
        super(id, directory.resolve("log").resolve("console.log"));
        this.directory = directory;
        this.distribution = distribution;
        this.initialState = initialState;
        this.commandPrefix = List.copyOf(commandPrefix);
    }

    /** Returns the directory of the node's configuration, data and logs. */
    public Path directory() {
        return directory;
    }

    public Path data() {
        return directory.resolve("data");
    }

    /** Sets the environment variables, such as LD_PRELOAD, for later starts. */
    public synchronized void setEnvironment(Map<String, String> variables) {
        environment.clear();
        environment.putAll(variables);
    }

    /** Adds {@code key=value} settings that override the node's configuration at later starts. */
    public synchronized void addSettings(List<String> keysAndValues) {
        settings.addAll(keysAndValues);
    }

    /** Sets the version for later starts. */
    public synchronized void setDistribution(Distribution version) {
        distribution = version;
    }

    public synchronized Distribution distribution() {
        return distribution;
    }

    /** Returns true if the running process has the JAR of the configured version open. */
    public synchronized boolean runsConfiguredVersion() {
        return pid().stream().anyMatch(distribution::isRunBy);
    }

    /** Marks the node as one that membership changes must not remove. */
    public synchronized void pin() {
        pinned = true;
    }

    public synchronized boolean isPinned() {
        return pinned;
    }

    @Override
    protected BackgroundProcess launch() throws IOException {
        Files.createDirectories(directory.resolve("log"));
        List<String> arguments = new ArrayList<>(List.of(
                "--config",
                directory.resolve("server.yaml").toString(),
                "--set",
                "node.initial-state=" + initialState));
        for (String setting : settings) {
            arguments.addAll(List.of("--set", setting));
        }
        List<String> command = new ArrayList<>(commandPrefix);
        command.addAll(distribution.serverCommand(id(), arguments));
        BackgroundProcess process =
                BackgroundProcess.start(new BackgroundProcess.Spec(command, directory, console(), environment));
        if (initialState.equals("new")) {
            initialState = "existing"; // After the first run, an empty data directory means lost data.
        }
        return process;
    }

    /** Stops the node gracefully, and kills it after a grace period. Returns true if it ran and exited cleanly. */
    public boolean stop() throws InterruptedException {
        return stop(STOP_GRACE);
    }
}
