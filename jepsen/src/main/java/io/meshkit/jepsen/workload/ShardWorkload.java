package io.meshkit.jepsen.workload;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.generator.KeyChooser;
import io.meshkit.jepsen.generator.Op;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.v1.AssignShardRequest;
import io.meshkit.v1.GetShardRequest;
import io.meshkit.v1.GetShardResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.SetShardStatusRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardMutationResponse;
import io.meshkit.v1.ShardServiceGrpc;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionServiceGrpc;
import io.meshkit.v1.UpsertShardRequest;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The fault-test workload for shard owner epochs, the counters that increase whenever a shard's owner changes. Clients
 * assign shards to peers, read them, and update them on the condition of an epoch that is sometimes deliberately stale.
 * The checker verifies that each epoch has at most one owner, and that no write with an old epoch succeeds. An
 * operation's {@code f} is its name, and its {@code idem} detail is its request id.
 */
final class ShardWorkload implements Workload {
    static final String NAMESPACE = "jepsen";

    private static final int OWNERS = 5;
    private static final int SETUP_BATCH_SIZE = 100;
    private static final int READ_PERCENT = 40;
    private static final int ASSIGN_PERCENT = 30; // the rest are writes with an epoch

    private final Random random;
    private final KeyChooser keys;
    private final int shardCount;
    /** The highest epoch that any client has seen for each shard. Conditional writes send it as the expected epoch. */
    private final ConcurrentMap<String, Long> epochs = new ConcurrentHashMap<>();

    private long requestCount;

    ShardWorkload(WorkloadParameters parameters) {
        this.random = parameters.random();
        this.keys = new KeyChooser("s", parameters.threads(), parameters.nodes(), new Random(random.nextLong()));
        // Create more shards than will be used: the key chooser moves on to a new shard after 128 to 200 operations.
        this.shardCount = parameters.threads() + 20 + (int) (parameters.operationsPlanned() / 64);
    }

    @Override
    public String name() {
        return "shard";
    }

    @Override
    public void setUp(NodeClient client) {
        for (int owner = 0; owner < OWNERS; owner++) {
            SetupCalls.call(
                    client,
                    PeerServiceGrpc.getRegisterPeerMethod(),
                    RegisterPeerRequest.newBuilder()
                            .setPeer(Peer.newBuilder().setId("owner-" + owner).setRole("worker"))
                            .build());
        }
        for (int from = 0; from < shardCount; from += SETUP_BATCH_SIZE) {
            TransactRequest.Builder transaction = TransactRequest.newBuilder();
            for (int shard = from; shard < Math.min(from + SETUP_BATCH_SIZE, shardCount); shard++) {
                transaction
                        .addOperationsBuilder()
                        .setUpsertShard(UpsertShardRequest.newBuilder()
                                .setShard(Shard.newBuilder()
                                        .setNamespace(NAMESPACE)
                                        .setShardId("s" + shard)));
            }
            SetupCalls.call(client, TransactionServiceGrpc.getTransactMethod(), transaction.build());
        }
    }

    @Override
    public Op next(int thread, long process) {
        String key = keys.next(thread, process);
        int roll = random.nextInt(100);
        if (roll < READ_PERCENT) {
            return new Op("shard-read", key);
        }
        Op op;
        if (roll < READ_PERCENT + ASSIGN_PERCENT) {
            op = new Op("shard-assign", key, new JsonPrimitive("owner-" + random.nextInt(OWNERS)));
        } else {
            long epoch = epochs.getOrDefault(key, 1L);
            boolean useStaleEpoch = epoch > 1 && random.nextInt(4) == 0;
            op = new Op("shard-write", key, new JsonPrimitive(random.nextBoolean() ? "active" : "paused"))
                    .with("epoch", useStaleEpoch ? epoch - 1 : epoch);
        }
        return op.with("idem", "shard-" + ++requestCount);
    }

    @Override
    public boolean isReadOnly(Op op) {
        return op.f().equals("shard-read");
    }

    @Override
    public Completion execute(Op op, NodeClient client) {
        String key = String.valueOf(op.key());
        if (op.f().equals("shard-read")) {
            GetShardResponse response = client.call(
                    ShardServiceGrpc.getGetShardMethod(),
                    GetShardRequest.newBuilder()
                            .setNamespace(NAMESPACE)
                            .setShardId(key)
                            .build());
            Shard shard = response.getShard();
            epochs.merge(key, shard.getOwnerEpoch(), Math::max);
            JsonObject ownership = JsonObjects.of("owner", shard.getOwnerNodeId(), "epoch", shard.getOwnerEpoch());
            return new Completion(EventType.OK, ownership)
                    .withDetail("rev", response.getReadInfo().getRevision());
        }
        ShardMutationResponse mutationResponse = mutate(op, key, client);
        long epoch = mutationResponse.getShard().getOwnerEpoch();
        epochs.merge(key, epoch, Math::max);
        return Completion.succeeded(op.value(), mutationResponse.getResult()).withDetail("epoch", epoch);
    }

    private static ShardMutationResponse mutate(Op op, String key, NodeClient client) {
        return switch (op.f()) {
            case "shard-assign" ->
                client.call(
                        ShardServiceGrpc.getAssignShardMethod(),
                        AssignShardRequest.newBuilder()
                                .setOptions(Registers.options(op))
                                .setNamespace(NAMESPACE)
                                .setShardId(key)
                                .setOwnerNodeId(op.value().getAsString())
                                .build());
            case "shard-write" ->
                client.call(
                        ShardServiceGrpc.getSetShardStatusMethod(),
                        SetShardStatusRequest.newBuilder()
                                .setOptions(Registers.options(op))
                                .setNamespace(NAMESPACE)
                                .setShardId(key)
                                .setStatus(
                                        op.value().getAsString().equals("active")
                                                ? ShardStatus.SHARD_STATUS_ACTIVE
                                                : ShardStatus.SHARD_STATUS_PAUSED)
                                .setExpectedOwnerEpoch(op.details().get("epoch").getAsLong())
                                .build());
            default -> throw new IllegalArgumentException("unknown operation: " + op);
        };
    }

    @Override
    public List<Op> finalReads() {
        return keys.usedKeys().stream().map(key -> new Op("shard-read", key)).toList();
    }
}
