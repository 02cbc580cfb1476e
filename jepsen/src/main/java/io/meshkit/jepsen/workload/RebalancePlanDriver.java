package io.meshkit.jepsen.workload;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.generator.Op;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.v1.ApproveRebalancePlanRequest;
import io.meshkit.v1.CancelRebalancePlanRequest;
import io.meshkit.v1.CreateRebalancePlanRequest;
import io.meshkit.v1.ListRebalancePlansRequest;
import io.meshkit.v1.ListRebalancePlansResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PauseRebalancePlanRequest;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalancePlanMutationResponse;
import io.meshkit.v1.RebalancePlanState;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.meshkit.v1.ResumeRebalancePlanRequest;
import io.meshkit.v1.RollbackRebalancePlanRequest;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Acts as a human operator who controls shard rebalancing plans in the shard ownership fault test. It generates and
 * executes operations that create, approve, pause, resume, cancel and roll back plans at random. It sends one RPC at a
 * time, with pauses, so that each state lasts for a while. An operation's {@code f} is its name, as in Jepsen, and its
 * {@code idem} detail is the request id that makes it idempotent. Thread-safe.
 */
final class RebalancePlanDriver {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final int MOVES_MAX = 6;
    private static final String READ = "plan-read";

    private final String namespace;
    private final List<String> shards;
    private final List<String> workers;
    private final Random random;
    private final long startNanos = System.nanoTime();
    private long nextCallNanos;
    private boolean callInFlight;
    private int requestCount;
    /** The unfinished plan as it was last seen, or null. */
    private @Nullable RebalancePlan currentPlan;

    RebalancePlanDriver(String namespace, List<String> shards, List<String> workers, Random random) {
        this.namespace = namespace;
        this.shards = shards;
        this.workers = workers;
        this.random = random;
    }

    /** Returns the next operation, or null if it is not time for one. */
    synchronized @Nullable Op next() {
        long now = System.nanoTime() - startNanos;
        if (callInFlight || now < nextCallNanos) {
            return null;
        }
        callInFlight = true;
        RebalancePlan plan = currentPlan;
        String action = plan == null
                ? (random.nextInt(4) == 0 ? READ : "plan-create")
                : chooseAction(plan.getState(), random.nextInt(100));
        if (action.equals(READ)) {
            return new Op(READ, null);
        }
        Op op = plan == null ? create(action) : new Op(action, plan.getId());
        return op.with("idem", "plan-" + ++requestCount);
    }

    /**
     * Chooses an action that the plan's state allows.
     *
     * @param roll a random number from 0 to 99
     */
    private static String chooseAction(RebalancePlanState state, int roll) {
        return switch (state) {
            case REBALANCE_PLAN_STATE_PENDING -> roll < 80 ? "plan-approve" : "plan-cancel";
            case REBALANCE_PLAN_STATE_EXECUTING ->
                roll < 35 ? "plan-pause" : roll < 50 ? "plan-cancel" : roll < 65 ? "plan-rollback" : READ;
            case REBALANCE_PLAN_STATE_PAUSED -> roll < 60 ? "plan-resume" : roll < 80 ? "plan-cancel" : "plan-rollback";
            default -> READ;
        };
    }

    /**
     * Returns an operation that creates a plan with random moves, each a pair of shard and target worker. If there are
     * no moves, the registry computes moves that balance the load.
     */
    private Op create(String action) {
        JsonArray moves = new JsonArray();
        int first = random.nextInt(shards.size());
        for (int i = random.nextInt(MOVES_MAX + 1); i > 0; i--) {
            JsonArray move = new JsonArray();
            move.add(shards.get((first + i) % shards.size()));
            move.add(workers.get(random.nextInt(workers.size())));
            moves.add(move);
        }
        return new Op(action, null, moves);
    }

    Completion execute(Op op, NodeClient client) {
        boolean succeeded = false;
        try {
            Completion completion = op.f().equals(READ) ? read(client) : mutate(op, client);
            succeeded = true;
            return completion;
        } finally {
            onCallEnded(succeeded);
        }
    }

    private synchronized void onCallEnded(boolean succeeded) {
        callInFlight = false;
        nextCallNanos = System.nanoTime() - startNanos + PAUSE_NANOS;
        if (!succeeded) {
            // The plan's state is unknown. This placeholder has no state, which makes the next operation a read.
            currentPlan = RebalancePlan.getDefaultInstance();
        }
    }

    private synchronized void updateCurrentPlan(@Nullable RebalancePlan plan) {
        currentPlan = plan == null || plan.hasEndedAt() ? null : plan;
    }

    private Completion read(NodeClient client) {
        ListRebalancePlansResponse response =
                client.call(RebalanceServiceGrpc.getListRebalancePlansMethod(), listRequest());
        RebalancePlan plan = response.getRebalancePlansList().stream()
                .filter(each -> !each.hasEndedAt())
                .findFirst()
                .orElse(null);
        updateCurrentPlan(plan);
        return new Completion(
                        EventType.OK,
                        plan == null ? JsonNull.INSTANCE : new JsonPrimitive(PlanChanges.stateName(plan.getState())))
                .withDetail("rev", response.getReadInfo().getRevision());
    }

    /** Returns the request that lists the namespace's plans. */
    ListRebalancePlansRequest listRequest() {
        return ListRebalancePlansRequest.newBuilder().setNamespace(namespace).build();
    }

    private Completion mutate(Op op, NodeClient client) {
        MutationOptions options = Registers.options(op).build();
        String id = op.key() == null ? "" : op.key();
        RebalancePlanMutationResponse response = switch (op.f()) {
            case "plan-create" ->
                client.call(RebalanceServiceGrpc.getCreateRebalancePlanMethod(), create(op.value(), options));
            case "plan-approve" ->
                client.call(
                        RebalanceServiceGrpc.getApproveRebalancePlanMethod(),
                        ApproveRebalancePlanRequest.newBuilder()
                                .setOptions(options)
                                .setId(id)
                                .build());
            case "plan-pause" ->
                client.call(
                        RebalanceServiceGrpc.getPauseRebalancePlanMethod(),
                        PauseRebalancePlanRequest.newBuilder()
                                .setOptions(options)
                                .setId(id)
                                .build());
            case "plan-resume" ->
                client.call(
                        RebalanceServiceGrpc.getResumeRebalancePlanMethod(),
                        ResumeRebalancePlanRequest.newBuilder()
                                .setOptions(options)
                                .setId(id)
                                .build());
            case "plan-cancel" -> cancel(client, id, options);
            case "plan-rollback" ->
                client.call(
                        RebalanceServiceGrpc.getRollbackRebalancePlanMethod(),
                        RollbackRebalancePlanRequest.newBuilder()
                                .setOptions(options)
                                .setId(id)
                                .build());
            default -> throw new IllegalArgumentException("unknown operation: " + op);
        };
        updateCurrentPlan(response.getRebalancePlan());
        Completion completion = Completion.succeeded(op.value(), response.getResult());
        completion.details().addProperty("plan", response.getRebalancePlan().getId());
        completion
                .details()
                .addProperty(
                        "state",
                        PlanChanges.stateName(response.getRebalancePlan().getState()));
        return completion;
    }

    static RebalancePlanMutationResponse cancel(NodeClient client, String id, MutationOptions options) {
        return client.call(
                RebalanceServiceGrpc.getCancelRebalancePlanMethod(),
                CancelRebalancePlanRequest.newBuilder()
                        .setOptions(options)
                        .setId(id)
                        .build());
    }

    private CreateRebalancePlanRequest create(JsonElement moves, MutationOptions options) {
        // When the registry computes the moves, "force" makes it ignore the policy's limits on their number and timing.
        CreateRebalancePlanRequest.Builder request = CreateRebalancePlanRequest.newBuilder()
                .setOptions(options)
                .setNamespace(namespace)
                .setForce(moves.getAsJsonArray().isEmpty());
        for (JsonElement each : moves.getAsJsonArray()) {
            JsonArray move = each.getAsJsonArray();
            request.addMovesBuilder()
                    .setShardId(move.get(0).getAsString())
                    .setToNodeId(move.get(1).getAsString());
        }
        return request.build();
    }
}
