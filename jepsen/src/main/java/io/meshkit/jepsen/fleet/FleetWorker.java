package io.meshkit.jepsen.fleet;

import io.meshkit.jepsen.cluster.Distribution;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import io.meshkit.process.BackgroundProcess;
import io.meshkit.process.SupervisedProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Starts, stops and restarts one {@link ShardWorker} process of a fault test, and collects the events that it recorded.
 * Each start writes a separate history file. Thread-safe: actions on a worker run one at a time.
 */
public final class FleetWorker extends SupervisedProcess {
    /** How long a graceful stop may take; longer than a worker needs to hand over its shards. */
    private static final Duration STOP_GRACE = Duration.ofSeconds(60);
    /**
     * A history identifies each logical client by a process number. Each worker, and each of its starts, gets its own
     * range of numbers, above those of the test runner's clients.
     */
    private static final long PROCESS_NUMBERS_PER_WORKER = 1_000_000_000L;

    private static final long PROCESS_NUMBERS_PER_START = 1_000_000L;

    private final int workerNumber;
    private final List<String> commandPrefix;
    private final Path clusterDirectory;
    private final Path logDirectory;
    private final List<Path> historyFiles = new ArrayList<>();

    /**
     * @param id the worker's peer id, which stays the same across restarts
     * @param workerNumber starts at 1
     * @param commandPrefix the command that runs a program in the worker's network namespace
     * @param clusterDirectory the directory with the cluster's {@code client.yaml}
     * @param logDirectory the directory for the worker's output and histories
     */
    FleetWorker(String id, int workerNumber, List<String> commandPrefix, Path clusterDirectory, Path logDirectory) {
        super(id, logDirectory.resolve(id + ".log"));
        this.workerNumber = workerNumber;
        this.commandPrefix = List.copyOf(commandPrefix);
        this.clusterDirectory = clusterDirectory;
        this.logDirectory = logDirectory;
    }

    @Override
    protected BackgroundProcess launch() throws IOException {
        int startNumber = historyFiles.size() + 1;
        String name = id() + "." + startNumber;
        Path history = logDirectory.resolve(name + ".jsonl");
        List<String> command = new ArrayList<>(commandPrefix);
        command.addAll(Distribution.current()
                .applicationCommand(
                        ShardWorker.class,
                        List.of(
                                clusterDirectory.toString(),
                                id(),
                                name,
                                Long.toString(workerNumber * PROCESS_NUMBERS_PER_WORKER
                                        + startNumber * PROCESS_NUMBERS_PER_START),
                                history.toString())));
        BackgroundProcess process =
                BackgroundProcess.start(new BackgroundProcess.Spec(command, logDirectory, console(), Map.of()));
        historyFiles.add(history);
        return process;
    }

    /** Returns true if the process is running, is not paused, and has worked on a shard since it started. */
    public synchronized boolean hasStartedWork() {
        return isRunning() && !isPaused() && historyFiles.getLast().toFile().length() > 0;
    }

    /** Waits for a graceful stop to finish, and kills the process otherwise. Returns true if it exited by itself. */
    public boolean finishStop() throws InterruptedException {
        return finishStop(STOP_GRACE);
    }

    /** Returns the events recorded across all restarts. */
    synchronized List<Event> events() throws IOException {
        List<Event> events = new ArrayList<>();
        for (Path history : historyFiles) {
            if (history.toFile().exists()) {
                events.addAll(History.readCompleteLines(history));
            }
        }
        return events;
    }
}
