package io.meshkit.server.careless;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.server.api.Contract;
import io.meshkit.server.api.Rpc;
import io.meshkit.server.isolation.TestRegistry;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.UpsertShardRequest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;

/** The largest and the most numerous records of every kind that a client with {@code mesh.operate} can create. */
final class Hoard {
    /** The large records of each kind. Once they are parsed, 500 in total do not fit into a heap of 256 MiB. */
    private static final int LARGE = Integer.getInteger("careless.large", 80);

    /** The share of each kind's count that is created as small records. */
    private static final int PERCENT = Integer.getInteger("careless.percent", 3);

    /** A little more than {@link #fill} adds to the journal. */
    static final long JOURNAL_BYTES = (2L * LARGE + 2L * PERCENT + 48) << 20;

    private static final String TICKET = " options {change_ticket: 't' reason: 'r'} ";

    /**
     * One kind of record. The requests are an RPC's name and a message in protobuf's text format, in which {@code #}
     * stands for the record's name and {@code @} for its role or namespace.
     */
    private record Kind(int count, String create, String delete) {}

    /** The counts are the limits of the kinds, except for shards and workers, which would take too long. */
    private static final List<Kind> KINDS = List.of(
            new Kind(
                    10_000,
                    "PutRebalancePolicy rebalance_policy {namespace: 'p-#' mode: REBALANCE_MODE_APPROVAL}",
                    "DeleteRebalancePolicy namespace: 'p-#'"),
            new Kind(
                    10_000,
                    "CreateCluster" + TICKET + "cluster {id: '#' region: 'r' owners: 'o'}",
                    "DeleteCluster" + TICKET + "id: '#'"),
            new Kind(
                    100_000,
                    "RegisterPeer lease_ttl {seconds: 86400} peer {id: '#' role: '@' endpoints {transport: 'http' address: '127.0.0.9:80'}}",
                    "DeregisterPeer id: '#'"),
            new Kind(
                    10_000,
                    "RegisterWorker lease_ttl {seconds: 86400} worker {namespace: 'p-large' node_id: '#'}",
                    "RemoveWorker namespace: 'p-large' node_id: '#'"),
            new Kind(
                    100_000,
                    "UpsertShard shard {namespace: '@' shard_id: '#'}",
                    "DeleteShard namespace: '@' shard_id: '#'"),
            new Kind(10_000, "PutConfig name: '#' text {content: 'x'}", "DeleteConfig name: '#'"),
            new Kind(
                    10_000,
                    "Campaign scope: '#' candidate_id: 'c' ttl {seconds: 86400}",
                    "Resign scope: '#' candidate_id: 'c';DeleteLeadership scope: '#'"));

    private static final RecordMeta LARGE_META = largeMeta();
    private static final Map<String, Rpc> RPCS = Contract.all().stream()
            .filter(service -> service.getName().startsWith("meshkit."))
            .flatMap(service -> service.getMethods().stream())
            .map(Rpc::of)
            .collect(Collectors.toMap(Rpc::name, rpc -> rpc));

    private final Channel channel;

    Hoard(Channel channel, String token) {
        this.channel =
                TestQuorum.as(token, PeerServiceGrpc.newBlockingStub(channel)).getChannel();
    }

    private static RecordMeta largeMeta() {
        RecordMeta.Builder meta = RecordMeta.newBuilder();
        for (int i = 0; i < DomainLimits.ANNOTATIONS_MAX; i++) {
            // One letter outside Latin-1 doubles the size of a text in the heap.
            meta.putAnnotations("a" + i, "\u20ac" + "x".repeat(4_090))
                    .putLabels("k" + i + "x".repeat(250), "v".repeat(256));
        }
        return meta.build();
    }

    void fill() throws Exception {
        for (Kind kind : KINDS) {
            forEachRecord(kind, kind.create(), Hoard::enlarge);
        }
    }

    void delete() throws Exception {
        for (Kind kind : KINDS.reversed()) {
            forEachRecord(kind, kind.delete(), request -> {});
        }
    }

    /** Changes a large record until that has added these bytes to the journal. Returns the refusal, if there is one. */
    String churn(long journalBytes) {
        try {
            for (long bytes = 0; bytes < journalBytes; bytes += 2L * LARGE_META.getSerializedSize()) {
                call("UpdatePeer peer {id: 'large' zone: 'z" + bytes + "'} update_mask {paths: 'zone'}", request -> {});
            }
            return "";
        } catch (StatusRuntimeException e) {
            return e.getMessage();
        }
    }

    private void forEachRecord(Kind kind, String requests, Consumer<Message.Builder> ifLarge) throws Exception {
        for (String request : requests.split(";", -1)) {
            inParallel(
                    2,
                    LARGE,
                    i -> call(
                            request.replace("#", i == 0 ? "large" : "large-" + i)
                                    .replace("@", "large"),
                            ifLarge));
            // Half of the small records share a role or namespace, and the others each have their own.
            inParallel(
                    64,
                    (kind.count() - LARGE) * PERCENT / 100,
                    i -> call(
                            request.replace("#", "small-" + i).replace("@", i % 2 == 0 ? "small" : "own-" + i),
                            unchanged -> {}));
        }
    }

    private static void inParallel(int threads, int count, IntConsumer task) throws Exception {
        AtomicInteger next = new AtomicInteger();
        Callable<Object> worker = Executors.callable(() -> {
            for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                task.accept(i);
            }
        });
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Object> done : executor.invokeAll(Collections.nCopies(threads, worker))) {
                done.get();
            }
        }
    }

    private static void enlarge(Message.Builder request) {
        switch (request) {
            case CreateClusterRequest.Builder create ->
                create.getClusterBuilder().setMeta(LARGE_META);
            case RegisterPeerRequest.Builder register ->
                register.getPeerBuilder().setMeta(LARGE_META);
            case RegisterWorkerRequest.Builder register ->
                register.getWorkerBuilder().setMeta(LARGE_META);
            case UpsertShardRequest.Builder upsert -> upsert.getShardBuilder().setMeta(LARGE_META);
            case PutRebalancePolicyRequest.Builder put ->
                put.getRebalancePolicyBuilder().setMeta(LARGE_META);
            case PutConfigRequest.Builder put -> put.getTextBuilder().setContent("\u20ac" + "x".repeat(300_000));
            case CampaignRequest.Builder campaign -> campaign.putAllLabels(LARGE_META.getLabelsMap());
            default ->
                throw new IllegalArgumentException(
                        request.getDescriptorForType().getName());
        }
    }

    private void call(String text, Consumer<Message.Builder> change) {
        String[] parts = text.split(" ", 2);
        Rpc rpc = RPCS.get(parts[0]);
        Message.Builder request = TestRegistry.request(rpc, parts[1]).toBuilder();
        change.accept(request);
        ClientCalls.blockingUnaryCall(
                channel, rpc.method(), CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS), request.build());
    }
}
