package io.meshkit.jepsen.fleet;

import io.meshkit.jepsen.cluster.Distribution;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import io.meshkit.process.NodeProcess;
import io.meshkit.process.SupervisedProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One of the processes that own shards, across all its restarts. Thread-safe: actions on it run one at a time. */
public final class FleetWorker extends SupervisedProcess {
    /** Longer than a worker takes to hand its shards over. */
    private static final Duration STOP_GRACE = Duration.ofSeconds(60);
    /** Numbers for its clients in the history, which begin above those of the load's. */
    private static final long NUMBERS = 1_000_000_000L;

    private static final long NUMBERS_PER_LIFE = 1_000_000L;

    private final int place;
    private final List<String> prefix;
    private final Path quorum;
    private final Path logs;
    private final List<Path> histories = new ArrayList<>();

    /**
     * @param id     its node id, which it has again when it is started again
     * @param place  in the fleet, from 1
     * @param prefix of its command, which takes it to its network
     * @param quorum the quorum's directory
     * @param logs   directory for its output and its history
     */
    FleetWorker(String id, int place, List<String> prefix, Path quorum, Path logs) {
        super(id, logs.resolve(id + ".log"));
        this.place = place;
        this.prefix = List.copyOf(prefix);
        this.quorum = quorum;
        this.logs = logs;
    }

    @Override
    protected NodeProcess launch() throws IOException {
        int life = histories.size() + 1;
        String name = id() + "." + life;
        Path history = logs.resolve(name + ".jsonl");
        List<String> command = new ArrayList<>(prefix);
        command.addAll(Distribution.own()
                .application(
                        ShardWorker.class,
                        List.of(
                                quorum.toString(),
                                id(),
                                name,
                                Long.toString(place * NUMBERS + life * NUMBERS_PER_LIFE),
                                history.toString())));
        NodeProcess process = NodeProcess.start(new NodeProcess.Spec(command, logs, console(), Map.of()));
        histories.add(history);
        return process;
    }

    /** Whether its process runs, is not stopped, and has had a shard: one that has just been started has nothing to lose. */
    public synchronized boolean isAtWork() {
        return isRunning() && !isStopped() && histories.getLast().toFile().length() > 0;
    }

    /**
     * Waits until it has handed its shards over and ended, as it was asked to, and kills it if it does not.
     *
     * @return whether it ended by itself
     */
    public boolean finishStop() throws InterruptedException {
        return finishStop(STOP_GRACE);
    }

    /** What it has recorded, in all its lives. */
    synchronized List<Event> events() throws IOException {
        List<Event> events = new ArrayList<>();
        for (Path history : histories) {
            if (history.toFile().exists()) {
                events.addAll(History.readWhole(history));
            }
        }
        return events;
    }
}
