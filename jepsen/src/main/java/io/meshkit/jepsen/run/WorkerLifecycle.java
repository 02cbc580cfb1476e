package io.meshkit.jepsen.run;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.fleet.FleetWorker;
import io.meshkit.jepsen.fleet.WorkerFleet;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.jepsen.workload.OwnedShards;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Controls the shard-owning worker processes over the course of a fault test. It starts them before the load, waits
 * after the faults until every shard is being worked on again, stops them, and merges their events into the history
 * (the test's log of operations).
 */
final class WorkerLifecycle {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(180);
    /** How long a shard may be without an owner after the recovery. It is generous, since the machine may be busy. */
    private static final Duration UNOWNED_MAX = OwnedShards.LEASE_TTL.plusSeconds(60);

    private static final long POLL_INTERVAL_MS = 250;
    private static final String PROCESS = "workers";

    private final WorkerFleet fleet;
    private final List<String> shards;
    private final HistoryWriter history;

    /** @param shards empty if the test has no shard ownership workload */
    WorkerLifecycle(WorkerFleet fleet, List<String> shards, HistoryWriter history) {
        this.fleet = fleet;
        this.shards = shards;
        this.history = history;
    }

    /**
     * Starts the workers, and waits until every shard is being worked on.
     *
     * @throws IOException on a timeout
     */
    void start() throws IOException, InterruptedException {
        for (FleetWorker worker : fleet.workers()) {
            worker.start();
        }
        Set<String> idleShards = awaitWork(START_TIMEOUT);
        if (!idleShards.isEmpty()) {
            throw new IOException("no worker is processing shards " + idleShards + " after " + START_TIMEOUT.toSeconds()
                    + " s; " + fleet.unexpectedExits());
        }
    }

    /** Called once the cluster has recovered. Waits until every shard is being worked on, or the limit has passed. */
    void awaitWorkAfterRecovery() throws IOException, InterruptedException {
        if (!shards.isEmpty()) {
            // Tells the shard ownership checker that the faults are over. Its events have the prefix "own-".
            history.append(PROCESS, EventType.INFO, "own-healed", null, null);
        }
        awaitWork(UNOWNED_MAX.plusSeconds(1));
    }

    /** Waits for new work on every shard, and returns the shards that had none. */
    private Set<String> awaitWork(Duration timeout) throws IOException, InterruptedException {
        long start = System.nanoTime();
        Set<String> idleShards = new HashSet<>(shards);
        while (!idleShards.isEmpty() && System.nanoTime() - start < timeout.toNanos()) {
            Thread.sleep(POLL_INTERVAL_MS);
            for (Event event : fleet.events()) {
                if (event.opName().equals("own-work") && event.timeNanos() > start && event.key() != null) {
                    idleShards.remove(event.key());
                }
            }
        }
        return idleShards;
    }

    /** Stops the workers, and returns the result of checking for unexpected exits. */
    List<Judgement> finish() throws IOException {
        if (shards.isEmpty()) {
            return List.of();
        }
        // The final event gives the checker the shards and the time limit for each to be worked on again.
        JsonObject endEvent = JsonObjects.of("boundMs", UNOWNED_MAX.toMillis());
        JsonArray shardIds = new JsonArray();
        shards.forEach(shardIds::add);
        endEvent.add("shards", shardIds);
        history.append(PROCESS, EventType.INFO, "own-end", null, endEvent);
        List<String> unexpectedExits = fleet.unexpectedExits();
        fleet.close();
        return List.of(RunChecks.checkWorkerExits(fleet.workers().size(), unexpectedExits));
    }

    /** Merges the workers' events into the history file, and returns the merged history. */
    static History mergeHistories(Path historyFile, WorkerFleet fleet) throws IOException {
        History history = History.read(historyFile);
        if (fleet.workers().isEmpty()) {
            return history;
        }
        History mergedHistory = history.mergedWith(fleet.events());
        mergedHistory.write(historyFile);
        return mergedHistory;
    }
}
