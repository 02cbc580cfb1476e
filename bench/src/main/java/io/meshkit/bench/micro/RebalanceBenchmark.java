package io.meshkit.bench.micro;

import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.meshkit.domain.Commands;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rebalance.Rebalancing;
import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.rocksdb.RocksDbStore;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.RebalanceProposal;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.UpsertShardRequest;
import io.meshkit.v1.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures how long the Raft leader takes to plan the rebalancing of shards among 1,000 workers, of which 100 have just
 * joined and own no shards yet.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@SuppressWarnings("NullAway.Init") // Set up by JMH.
public class RebalanceBenchmark {
    private static final long NOW_MS = 1;
    private static final long NEVER_FOUND_UNEVEN = 0;
    private static final String NAMESPACE = "orders";
    private static final int WORKERS = 1_000;
    private static final int WORKERS_WITH_SHARDS = 900;
    private static final int COMMANDS_PER_ENTRY = 256;

    @Param({"1000", "100000"})
    public int shards;

    private final RegistryStateMachine stateMachine = new RegistryStateMachine();
    private final List<Message> pendingRequests = new ArrayList<>();
    private Path directory;
    private OrderedStore store;
    private long logIndex;

    @Setup
    public void open() throws IOException {
        directory = Files.createTempDirectory("meshkit-micro");
        store = RocksDbStore.open(directory.resolve("db"), RegistryStateMachine.TABLES);
        // Enables all features, as in a cluster whose servers all run the newest release.
        enqueue(RaiseFeatureLevelRequest.newBuilder()
                .setLevel(FeatureLevel.NEWEST)
                .setVersion("0")
                .build());
        applyPendingRequests();
        for (int i = 0; i < WORKERS; i++) {
            enqueue(RegisterPeerRequest.newBuilder()
                    .setPeer(Peer.newBuilder().setId(workerId(i)).setZone("z" + i % 3))
                    .build());
            enqueue(RegisterWorkerRequest.newBuilder()
                    .setWorker(Worker.newBuilder().setNamespace(NAMESPACE).setNodeId(workerId(i)))
                    .setLeaseTtl(Durations.fromSeconds(10))
                    .build());
        }
        for (int i = 0; i < shards; i++) {
            enqueue(UpsertShardRequest.newBuilder()
                    .setShard(Shard.newBuilder()
                            .setNamespace(NAMESPACE)
                            .setShardId("s" + i)
                            .setOwnerNodeId(workerId(i % WORKERS_WITH_SHARDS)))
                    .build());
        }
        applyPendingRequests();
    }

    private static String workerId(int i) {
        return "worker-" + i;
    }

    private void enqueue(Message request) {
        pendingRequests.add(request);
        if (pendingRequests.size() == COMMANDS_PER_ENTRY) {
            applyPendingRequests();
        }
    }

    private void applyPendingRequests() {
        LogEntry.Builder entry = LogEntry.newBuilder().setFormat(RegistryStateMachine.LOG_FORMAT);
        pendingRequests.forEach(request -> entry.addCommands(Commands.withRequestId(
                Commands.wrap(request, "bench"), "r-" + logIndex + "-" + entry.getCommandsCount())));
        store.write(stateMachine
                .apply(store, entry.build(), new LogPosition(1, ++logIndex))
                .batch());
        pendingRequests.clear();
    }

    @TearDown
    public void close() throws IOException {
        store.close();
        DurableFiles.deleteTree(directory);
    }

    /** Computes the shard moves of a rebalancing plan, without the policy's limit on the plan's size. */
    @Benchmark
    public RebalanceProposal plan() {
        return Rebalancing.computeMoves(store, NAMESPACE, true);
    }

    /**
     * Measures the leader's check for due rebalancing work, which runs after every change. Here it finds nothing to do
     * yet.
     */
    @Benchmark
    public Rebalancing.NextAction look() {
        return Rebalancing.next(store, NAMESPACE, NOW_MS, NEVER_FOUND_UNEVEN);
    }
}
