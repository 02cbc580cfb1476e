package io.meshkit.jepsen.cluster;

import io.meshkit.process.NodeProcess;
import io.meshkit.process.SupervisedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One member of the quorum and its process. Thread-safe: actions on a node run one at a time. */
public final class Node extends SupervisedProcess {
    /** Longer than a server's own grace period. */
    private static final Duration STOP_GRACE = Duration.ofSeconds(40);

    private final Path directory;
    private final List<String> prefix;
    private final Map<String, String> environment = new LinkedHashMap<>();
    private final List<String> settings = new ArrayList<>();
    private Distribution distribution;
    private boolean pinned;
    /** How the node treats an empty data directory. */
    private String initialState;

    /** @param initialState new, or join */
    Node(String id, Path directory, List<String> prefix, String initialState, Distribution distribution) {
        super(id, directory.resolve("log").resolve("console.log"));
        this.directory = directory;
        this.distribution = distribution;
        this.initialState = initialState;
        this.prefix = List.copyOf(prefix);
    }

    /** The directory of its configuration, data and logs. */
    public Path directory() {
        return directory;
    }

    public Path data() {
        return directory.resolve("data");
    }

    /** Environment variables for the next start, for example LD_PRELOAD. */
    public synchronized void setEnvironment(Map<String, String> variables) {
        environment.clear();
        environment.putAll(variables);
    }

    /** Settings for every later start, as {@code key=value}; they override its configuration. */
    public synchronized void addSettings(List<String> keysAndValues) {
        settings.addAll(keysAndValues);
    }

    /** The version for every later start. */
    public synchronized void setDistribution(Distribution version) {
        distribution = version;
    }

    public synchronized Distribution distribution() {
        return distribution;
    }

    /** Whether its process runs the version that was set, according to the kernel. */
    public synchronized boolean runsItsDistribution() {
        return pid().stream().anyMatch(distribution::isRunBy);
    }

    /** Marks it as one that must stay a member, because something else relies on it. */
    public synchronized void pin() {
        pinned = true;
    }

    public synchronized boolean isPinned() {
        return pinned;
    }

    @Override
    protected NodeProcess launch() throws IOException {
        Files.createDirectories(directory.resolve("log"));
        List<String> arguments = new ArrayList<>(List.of(
                "--config",
                directory.resolve("server.yaml").toString(),
                "--set",
                "node.initial-state=" + initialState));
        for (String setting : settings) {
            arguments.addAll(List.of("--set", setting));
        }
        List<String> command = new ArrayList<>(prefix);
        command.addAll(distribution.server(arguments));
        NodeProcess process = NodeProcess.start(new NodeProcess.Spec(command, directory, console(), environment));
        if (initialState.equals("new")) {
            initialState = "existing"; // After the first run, an empty data directory means lost data.
        }
        return process;
    }

    /**
     * Asks it to end, as an operator does, and kills it after a grace period.
     *
     * @return whether it ran, and ended cleanly: a server closes everything before it lets the signal end it
     */
    public boolean stop() throws InterruptedException {
        return stop(STOP_GRACE);
    }
}
