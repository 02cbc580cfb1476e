package io.meshkit.bench.systems;

import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.MeshKitClientBuilder;
import io.meshkit.client.Reply;
import io.meshkit.client.Watch;
import io.meshkit.client.WatchListener;
import io.meshkit.v1.DeleteShardRequest;
import io.meshkit.v1.DeregisterPeerRequest;
import io.meshkit.v1.GetShardRequest;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.ListShardsResponse;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.ShardServiceGrpc;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionOperation;
import io.meshkit.v1.TransactionServiceGrpc;
import io.meshkit.v1.UpsertShardRequest;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchShardsRequest;
import io.meshkit.v1.WatchStart;
import io.meshkit.v1.WhoAmIRequest;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the benchmark's operations against the registry through its public Java client. Each key is a shard record, and
 * bulk writes use transactions. A stamp is a number, unique to each write, from which the written value is derived.
 * Each future completes with the number of retries that the client made.
 */
public final class MeshKitDriver implements LeaseDriver {
    private static final int TRANSACTION_OPERATIONS_MAX = 100;
    private static final int TRANSACTION_BYTES_MAX = 256 << 10;
    /** The approximate size of an operation without its value. */
    private static final int OPERATION_OVERHEAD_BYTES = 256;

    private final MeshKitClient client;
    private final CallSettings settings;
    private final Dataset dataset;

    /** Creates a driver that closes the client when it is closed. */
    public MeshKitDriver(MeshKitClient client, CallSettings settings, Dataset dataset) {
        this.client = client;
        this.settings = settings;
        this.dataset = dataset;
    }

    /** Returns a client builder whose callbacks run without a thread switch. The benchmark's callbacks never block. */
    public static MeshKitClientBuilder clientBuilder(ClientContext context, CallSettings settings) {
        return context.toBuilder().settings(settings).callbackExecutor(Runnable::run);
    }

    @Override
    public int keys() {
        return dataset.keys();
    }

    @Override
    public CompletableFuture<Integer> put(int key, long stamp) {
        return retriesOf(
                ShardServiceGrpc.getUpsertShardMethod(),
                UpsertShardRequest.newBuilder()
                        .setShard(dataset.shard(key, stamp))
                        .build());
    }

    /** Returns the number of keys per transaction, which is lower for large values to stay within the size limits. */
    @Override
    public int putAllMax() {
        return putAllMax(dataset.valueBytes());
    }

    static int putAllMax(int valueBytes) {
        return Math.clamp(
                TRANSACTION_BYTES_MAX / (valueBytes + OPERATION_OVERHEAD_BYTES), 1, TRANSACTION_OPERATIONS_MAX);
    }

    @Override
    public CompletableFuture<Integer> putAll(int from, int to, Stamps stamps) {
        return retriesOf(TransactionServiceGrpc.getTransactMethod(), transaction(dataset, from, to, stamps));
    }

    static TransactRequest transaction(Dataset dataset, int from, int to, Stamps stamps) {
        TransactRequest.Builder transaction = TransactRequest.newBuilder();
        for (int key = from; key < to; key++) {
            transaction.addOperations(TransactionOperation.newBuilder()
                    .setUpsertShard(UpsertShardRequest.newBuilder().setShard(dataset.shard(key, stamps.next()))));
        }
        return transaction.build();
    }

    @Override
    public CompletableFuture<Integer> delete(int key) {
        return retriesOf(
                ShardServiceGrpc.getDeleteShardMethod(),
                DeleteShardRequest.newBuilder()
                        .setNamespace(dataset.namespace())
                        .setShardId(dataset.shardId(key))
                        .build());
    }

    @Override
    public CompletableFuture<Integer> readLinearizable(int key) {
        return read(key, ReadLevel.READ_LEVEL_LINEARIZABLE);
    }

    @Override
    public CompletableFuture<Integer> readLocal(int key) {
        return read(key, ReadLevel.READ_LEVEL_LOCAL);
    }

    @Override
    public boolean supportsList() {
        return true;
    }

    @Override
    public CompletableFuture<Integer> list() {
        // Starts with an empty cursor and no retries so far, and reads enough pages for LIST_RECORDS records.
        return list("", LIST_RECORDS / PAGE_SIZE, 0);
    }

    @Override
    public CompletableFuture<AutoCloseable> watch(IntConsumer onKey) {
        CompletableFuture<AutoCloseable> established = new CompletableFuture<>();
        WatchShardsRequest request = WatchShardsRequest.newBuilder()
                .setNamespace(dataset.namespace())
                // Omits the previous value for fairness, because the other systems' watches do not carry it either.
                .setWatch(WatchOptions.newBuilder()
                        .setStart(WatchStart.WATCH_START_NOW)
                        .setOmitPrevious(true))
                .build();
        KeyListener listener = new KeyListener(onKey, established);
        listener.watch = client.watch(request, listener);
        return established;
    }

    /** Registers a peer, because each of the registry's leases belongs to a record. */
    @Override
    public CompletableFuture<Lease> grantLease(Duration ttl) {
        String id = dataset.namespace() + "-" + UUID.randomUUID();
        RegisterPeerRequest register = RegisterPeerRequest.newBuilder()
                .setPeer(Peer.newBuilder().setId(id).setRole(dataset.namespace()))
                .setLeaseTtl(Durations.fromMillis(ttl.toMillis()))
                .build();
        DeregisterPeerRequest deregister =
                DeregisterPeerRequest.newBuilder().setId(id).build();
        return client.exchangeAsync(PeerServiceGrpc.getRegisterPeerMethod(), register, settings)
                .thenApply(reply -> new Lease(
                        () -> keepAlive(reply.response().getPeer().getLease().getId()),
                        () -> retriesOf(PeerServiceGrpc.getDeregisterPeerMethod(), deregister)));
    }

    private CompletableFuture<Integer> keepAlive(long leaseId) {
        KeepAliveRequest request = KeepAliveRequest.newBuilder().addIds(leaseId).build();
        return client.exchangeAsync(LeaseServiceGrpc.getKeepAliveMethod(), request, settings)
                .thenApply(reply -> {
                    if (reply.response().getLeases(0).getState() == LeaseState.LEASE_STATE_ENDED) {
                        throw new IllegalStateException("lease " + leaseId + " has ended");
                    }
                    return retriesOf(reply);
                });
    }

    @Override
    public String leader() {
        return client.leader().orElse("");
    }

    @Override
    public String queryLeader() {
        return client.callAsync(QuorumServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                .handle((response, failure) -> failure == null ? response.getLeader() : "")
                .join();
    }

    @Override
    public boolean isMissing(Throwable failure) {
        Throwable cause = FutureFailures.unwrap(failure);
        return cause instanceof RegistryException registryError && registryError.code() == ErrorCode.NOT_FOUND;
    }

    @Override
    public void close() {
        client.close();
    }

    private CompletableFuture<Integer> read(int key, ReadLevel level) {
        return retriesOf(
                ShardServiceGrpc.getGetShardMethod(),
                GetShardRequest.newBuilder()
                        .setRead(ReadOptions.newBuilder().setLevel(level))
                        .setNamespace(dataset.namespace())
                        .setShardId(dataset.shardId(key))
                        .build());
    }

    private CompletableFuture<Integer> list(String cursor, int remainingPages, int retries) {
        ListShardsRequest request = ListShardsRequest.newBuilder()
                .setNamespace(dataset.namespace())
                .setPage(PageRequest.newBuilder().setSize(PAGE_SIZE).setCursor(cursor))
                .build();
        return client.exchangeAsync(ShardServiceGrpc.getListShardsMethod(), request, settings)
                .thenCompose(reply -> {
                    ListShardsResponse page = reply.response();
                    int totalRetries = retries + retriesOf(reply);
                    return remainingPages == 1 || page.getNextCursor().isEmpty()
                            ? CompletableFuture.completedFuture(totalRetries)
                            : list(page.getNextCursor(), remainingPages - 1, totalRetries);
                });
    }

    private <Q extends Message, R extends Message> CompletableFuture<Integer> retriesOf(
            MethodDescriptor<Q, R> method, Q request) {
        return client.exchangeAsync(method, request, settings).thenApply(MeshKitDriver::retriesOf);
    }

    private static int retriesOf(Reply<?> reply) {
        return reply.info().attempts() - 1;
    }

    private final class KeyListener implements WatchListener {
        private final IntConsumer onKey;
        private final CompletableFuture<AutoCloseable> established;
        private volatile @Nullable Watch watch;

        KeyListener(IntConsumer onKey, CompletableFuture<AutoCloseable> established) {
            this.onKey = onKey;
            this.established = established;
        }

        @Override
        public void onMessage(WatchResponse message) {
            if (message.hasSynced()) {
                established.complete(this::closeWatch);
            } else if (message.hasChange()) {
                message.getChange()
                        .getEventsList()
                        .forEach(event -> onKey.accept(
                                dataset.keyOf(event.getRecord().getShard().getShardId())));
            }
        }

        @Override
        public void onClosed(@Nullable RegistryException failure) {
            established.completeExceptionally(
                    failure == null ? new IllegalStateException("the watch was closed") : failure);
        }

        private void closeWatch() {
            Watch currentWatch = watch;
            if (currentWatch != null) {
                currentWatch.close();
            }
        }
    }
}
