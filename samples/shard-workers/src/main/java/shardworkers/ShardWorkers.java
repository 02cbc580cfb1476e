package shardworkers;

import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ListWorkersRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * A sample that starts worker processes that share a set of shards, and then disrupts them: one is killed, one is
 * paused for a minute, and all are restarted one after the other. It finally prints a {@link Report} of how many shards
 * moved and how long shards had no worker. See {@link #main} for the arguments.
 */
public final class ShardWorkers {
    private static final String NAMESPACE = "shard-workers";
    private static final MutationOptions NO_OPTIONS = MutationOptions.getDefaultInstance();
    private static final long LEASE_MS = 10_000;
    private static final long PAUSE_MS = 60_000;
    /** How long a shard may be without a worker while it moves from one to another. */
    private static final long HANDOVER_MS = 1_000;
    /** How long the quorum may refuse writes after its leader is killed. A handover in progress waits for that. */
    private static final long FAILOVER_MS = 2_000;

    private final MeshKitClient client;
    private final Fleet fleet;
    private final int workerCount;
    private final int shardCount;
    private final Path quorumDirectory;
    private final List<Report.Phase> phases = new ArrayList<>();

    private ShardWorkers(MeshKitClient client, Fleet fleet, int workerCount, int shardCount, Path quorumDirectory) {
        this.client = client;
        this.fleet = fleet;
        this.workerCount = workerCount;
        this.shardCount = shardCount;
        this.quorumDirectory = quorumDirectory;
    }

    /**
     * {@code [--workers 20] [--shards 1000] [--quorum DIR]}: if {@code --quorum} names the directory of a quorum of
     * your own, its leader is killed too. The sample connects to the quorum of OMNIRELAY_CONTEXT.
     */
    public static void main(String[] args) throws Exception {
        int workerCount = 20;
        int shardCount = 1_000;
        Path quorumDirectory = null;
        for (int i = 0; i < args.length; i += 2) {
            switch (args[i]) {
                case "--workers" -> workerCount = Integer.parseInt(args[i + 1]);
                case "--shards" -> shardCount = Integer.parseInt(args[i + 1]);
                case "--quorum" -> quorumDirectory = Path.of(args[i + 1]);
                default -> throw new IllegalArgumentException("unknown option " + args[i]);
            }
        }
        boolean isWithinLimits;
        // The workers use all CPUs while they start, so calls need a long deadline.
        CallSettings longDeadlineSettings = CallSettings.DEFAULT.withDeadline(Duration.ofMinutes(2));
        try (MeshKitClient client = ClientContext.load(Path.of(System.getenv("OMNIRELAY_CONTEXT"))).toBuilder()
                        .settings(longDeadlineSettings)
                        .build();
                Fleet fleet = new Fleet(NAMESPACE)) {
            isWithinLimits = new ShardWorkers(client, fleet, workerCount, shardCount, quorumDirectory).run();
        }
        System.exit(isWithinLimits ? 0 : 1);
    }

    private boolean run() throws Exception {
        log("starting " + workerCount + " workers; their logs are in " + fleet.directory());
        startGradually();

        Report.Phase killPhase = beginPhase("killed a worker", LEASE_MS + HANDOVER_MS);
        killPhase.departures.put(System.nanoTime(), "worker-1");
        fleet.kill("worker-1");
        awaitAllShardsHaveWorkers();

        // The registry suspects a shard whose holders fail one right after the other, and delays its next start.
        Thread.sleep(LEASE_MS);

        Report.Phase pausePhase = beginPhase("paused a worker for a minute", LEASE_MS + HANDOVER_MS);
        pausePhase.departures.put(System.nanoTime(), "worker-2");
        fleet.pause("worker-2", PAUSE_MS);
        pausePhase.joinedWorkers.add("worker-2");
        awaitAllShardsHaveWorkers();

        Report.Phase restartPhase = beginPhase("restarted all, one by one", HANDOVER_MS);
        // nodes() lists the longest-running workers first, so the second restart below gets the remaining ones.
        restart(restartPhase, fleet.nodes().subList(0, workerCount / 2));
        if (quorumDirectory != null) {
            Set<String> restarted = restartPhase.joinedWorkers;
            restartPhase = beginPhase("the same without the quorum's leader", FAILOVER_MS + HANDOVER_MS);
            // A new worker gets its share only after its trial, which may end in this phase.
            restartPhase.joinedWorkers.addAll(restarted);
            killLeader();
        }
        restart(restartPhase, fleet.nodes().subList(0, workerCount - 1 - workerCount / 2));
        awaitAllShardsHaveWorkers();
        phases.getLast().endNanos = System.nanoTime();

        Report report = new Report(fleet.holds(), workerCount);
        report.print(phases);
        cleanUp();
        return report.isWithinLimits();
    }

    /**
     * Starts the workers and creates the shards a few at a time. Otherwise the starting JVMs can use up a small machine,
     * so that workers lose their leases, and the report would count the moves with which the registry makes up for that.
     */
    private void startGradually() throws Exception {
        for (int i = 1; i <= workerCount; i++) {
            int startedCount = i;
            fleet.start("worker-" + i);
            await(() -> countRegisteredWorkers() == startedCount);
        }
        for (int created = 0; created < shardCount; ) {
            int from = created;
            int to = Math.min(shardCount, from + 1 + from / 4);
            callInBatches(to - from, i -> client.shards().upsertAsync(shard(from + i), NO_OPTIONS));
            await(() -> fleet.countActiveShards() == to);
            created = to;
        }
        awaitAllShardsHaveWorkers();
    }

    private static Shard shard(int i) {
        return Shard.newBuilder().setNamespace(NAMESPACE).setShardId(String.valueOf(i)).build();
    }

    /**
     * Ends the current phase of the report and begins the next.
     *
     * @param gapMaxMs how long a shard may be without a worker
     */
    private Report.Phase beginPhase(String name, long gapMaxMs) {
        Report.Phase phase = new Report.Phase(name, gapMaxMs);
        if (!phases.isEmpty()) {
            phases.getLast().endNanos = phase.beginNanos;
        }
        phases.add(phase);
        log(name);
        return phase;
    }

    /** Restarts the workers one at a time, and records each departure and return for the report. */
    private void restart(Report.Phase phase, List<String> nodes) throws Exception {
        for (String node : nodes) {
            phase.departures.put(System.nanoTime(), node);
            fleet.stop(node);
            fleet.start(node);
            phase.joinedWorkers.add(node);
            // One worker was killed earlier and stays down.
            await(() -> countRegisteredWorkers() == workerCount - 1);
        }
    }

    private void killLeader() throws IOException, InterruptedException {
        String leader = client.quorum().status().getLeader();
        Fleet.signal("KILL", Long.parseLong(Files.readString(quorumDirectory.resolve(leader).resolve("pid")).strip()));
        log("killed " + leader + ", which led the quorum");
    }

    private long countRegisteredWorkers() {
        return client.workers()
                .list(ListWorkersRequest.newBuilder().setNamespace(NAMESPACE).build())
                .count();
    }

    private void awaitAllShardsHaveWorkers() throws Exception {
        await(() -> fleet.countActiveShards() == shardCount);
        log("all " + shardCount + " shards are worked on");
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long deadlineNanos = System.nanoTime() + 300_000_000_000L;
        while (!condition.call()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException("timed out after five minutes");
            }
            Thread.sleep(100);
        }
    }

    /** Makes the calls concurrently, 100 at a time. */
    private static void callInBatches(int count, IntFunction<CompletableFuture<?>> call) {
        for (int from = 0; from < count; from += 100) {
            CompletableFuture.allOf(IntStream.range(from, Math.min(count, from + 100))
                            .mapToObj(call)
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }

    private void cleanUp() throws Exception {
        fleet.stopAll();
        await(() -> countRegisteredWorkers() == 0);
        callInBatches(shardCount, i -> client.shards().deleteAsync(NAMESPACE, String.valueOf(i), NO_OPTIONS));
        for (int i = 1; i <= workerCount; i++) {
            client.peers().deregister("worker-" + i, NO_OPTIONS);
        }
        client.rebalancing().deletePolicy(NAMESPACE, NO_OPTIONS);
    }

    private static void log(String message) {
        System.out.println(message);
    }
}
