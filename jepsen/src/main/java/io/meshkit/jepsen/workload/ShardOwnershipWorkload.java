package io.meshkit.jepsen.workload;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.util.Durations;
import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.generator.Op;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.GetShardRequest;
import io.meshkit.v1.GetShardResponse;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.ListRebalancePlansResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalancePlanState;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardServiceGrpc;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionServiceGrpc;
import io.meshkit.v1.UpsertShardRequest;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * The fault-test workload for shard ownership. Separate worker processes take on shards through the SDK and record
 * their own events. This class creates the shards, reads each one's owner (the peer it is assigned to) and holder (the
 * worker that has claimed it), and creates and controls rebalancing plans that move them. At the end it reads the
 * history of all plans.
 */
final class ShardOwnershipWorkload implements Workload {
    private static final int PAGE_SIZE = 500;
    /** How long to wait for plans to end; longer than a shard move can take, including its retries. */
    private static final Duration PLAN_END_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(20);
    private static final long POLL_INTERVAL_MS = 100;

    private final Random random;
    private final RebalancePlanDriver planDriver;

    ShardOwnershipWorkload(WorkloadParameters plan) {
        this.random = plan.random();
        this.planDriver = new RebalancePlanDriver(
                OwnedShards.NAMESPACE, OwnedShards.SHARD_IDS, OwnedShards.WORKERS, new Random(random.nextLong()));
    }

    @Override
    public String name() {
        return "own";
    }

    @Override
    public List<String> ownedShards() {
        return OwnedShards.SHARD_IDS;
    }

    /**
     * Creates the shards, and a policy with few concurrent moves (so that plans take a while) and short delays before
     * automatic rebalancing.
     */
    @Override
    public void setUp(NodeClient client) {
        SetupCalls.call(
                client,
                RebalanceServiceGrpc.getPutRebalancePolicyMethod(),
                PutRebalancePolicyRequest.newBuilder()
                        .setRebalancePolicy(RebalancePolicy.newBuilder()
                                .setNamespace(OwnedShards.NAMESPACE)
                                .setSettleTime(Durations.fromSeconds(2))
                                .setCooldown(Durations.fromSeconds(4))
                                .setMoveTimeout(Durations.fromSeconds(5))
                                .setInFlightMax(2)
                                .setPlanPercentMax(50))
                        .build());
        TransactRequest.Builder shards = TransactRequest.newBuilder();
        for (String shard : OwnedShards.SHARD_IDS) {
            shards.addOperationsBuilder()
                    .setUpsertShard(UpsertShardRequest.newBuilder()
                            .setShard(Shard.newBuilder()
                                    .setNamespace(OwnedShards.NAMESPACE)
                                    .setShardId(shard)));
        }
        SetupCalls.call(client, TransactionServiceGrpc.getTransactMethod(), shards.build());
    }

    @Override
    public Op next(int thread, long process) {
        Op planOp = planDriver.next();
        List<String> shardIds = OwnedShards.SHARD_IDS;
        return planOp == null ? new Op("own-read", shardIds.get(random.nextInt(shardIds.size()))) : planOp;
    }

    @Override
    public boolean isReadOnly(Op op) {
        // As in Jepsen, f is the operation's name.
        return op.f().endsWith("-read");
    }

    @Override
    public Completion execute(Op op, NodeClient client) {
        return switch (op.f()) {
            case "own-read" -> read(String.valueOf(op.key()), client);
            case "plans-read" -> readPlanChanges(client);
            default -> planDriver.execute(op, client);
        };
    }

    private static Completion read(String shard, NodeClient client) {
        GetShardResponse response = client.call(
                ShardServiceGrpc.getGetShardMethod(),
                GetShardRequest.newBuilder()
                        .setNamespace(OwnedShards.NAMESPACE)
                        .setShardId(shard)
                        .build());
        JsonObject ownership = JsonObjects.of("owner", response.getShard().getOwnerNodeId());
        if (response.getShard().hasHolder()) {
            ownership.addProperty("holder", response.getShard().getHolder().getNodeId());
            ownership.addProperty("epoch", response.getShard().getHolder().getEpoch());
        }
        return new Completion(EventType.OK, ownership)
                .withDetail("rev", response.getReadInfo().getRevision());
    }

    /** Waits until all existing plans have ended or the timeout passes, and reads their changes from the audit log. */
    private Completion readPlanChanges(NodeClient client) {
        long start = System.nanoTime();
        long startRevision = 0;
        boolean doneWaiting = false;
        while (!doneWaiting) {
            ListRebalancePlansResponse response = SetupCalls.call(
                    client, RebalanceServiceGrpc.getListRebalancePlansMethod(), planDriver.listRequest());
            startRevision = startRevision == 0 ? response.getReadInfo().getRevision() : startRevision;
            doneWaiting = System.nanoTime() - start > PLAN_END_TIMEOUT.toNanos();
            boolean hasUnfinishedPlan = false;
            for (RebalancePlan plan : response.getRebalancePlansList()) {
                if (!plan.hasEndedAt() && plan.getMeta().getCreateRevision() <= startRevision) {
                    hasUnfinishedPlan = true;
                    cancelIfWaiting(plan, client);
                }
            }
            doneWaiting |= !hasUnfinishedPlan;
            pause();
        }
        JsonArray changes = new JsonArray();
        ListAuditRequest.Builder request = ListAuditRequest.newBuilder().setKind("rebalance_plan");
        request.getPageBuilder().setSize(PAGE_SIZE);
        ListAuditResponse page;
        do {
            page = client.call(AuditServiceGrpc.getListAuditMethod(), request.build(), PAGE_TIMEOUT);
            page.getEntriesList().forEach(entry -> PlanChanges.appendTo(entry, changes));
            request.getPageBuilder().setCursor(page.getNextCursor());
        } while (!page.getNextCursor().isEmpty());
        // "awaited" tells the checker that all plans created up to this revision should have ended.
        return new Completion(EventType.OK, changes).withDetail("awaited", startRevision);
    }

    /** Cancels a plan that is waiting for an operator. */
    private static void cancelIfWaiting(RebalancePlan plan, NodeClient client) {
        if (plan.getState() == RebalancePlanState.REBALANCE_PLAN_STATE_PENDING
                || plan.getState() == RebalancePlanState.REBALANCE_PLAN_STATE_PAUSED) {
            try {
                RebalancePlanDriver.cancel(client, plan.getId(), MutationOptions.getDefaultInstance());
            } catch (RegistryException e) {
                // The caller polls again.
            }
        }
    }

    private static void pause() {
        try {
            Thread.sleep(POLL_INTERVAL_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public List<Op> finalReads() {
        return List.of(new Op("plans-read", null));
    }
}
