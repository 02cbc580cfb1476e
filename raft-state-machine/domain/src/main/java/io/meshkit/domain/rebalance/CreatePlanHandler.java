package io.meshkit.domain.rebalance;

import static io.meshkit.domain.rebalance.RebalancePlanKind.REBALANCE_PLAN;
import static io.meshkit.domain.shards.ShardKind.SHARD;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.records.AbstractCommandHandler;
import io.meshkit.domain.shards.Eligibility;
import io.meshkit.domain.shards.OwnerEligibility;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.CreateRebalancePlanRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalancePlanMutationResponse;
import io.meshkit.v1.RebalancePlanState;
import io.meshkit.v1.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Handles CreateRebalancePlan. A rebalance plan is a stored list of shard moves between the nodes (peers) of one
 * namespace; it is created as PENDING and runs once approved.
 *
 * <p>The caller either names the moves, or leaves them to the server that received the request, which computes them
 * before proposing the command and puts them in the {@code found} field. A namespace can have only one unfinished plan.
 *
 * <p>Some texts here become replicated data, and must keep the wording listed in {@code stored-texts.txt}.
 */
final class CreatePlanHandler extends AbstractCommandHandler<CreateRebalancePlanRequest> {
    CreatePlanHandler() {
        super(CreateRebalancePlanRequest.getDefaultInstance(), RebalancePlanMutationResponse.getDefaultInstance());
    }

    /** Returns true, so that a caller whose role bindings are limited to certain namespaces may use this RPC. */
    @Override
    public boolean allowsLimitedBindings() {
        return true;
    }

    /** Drops the computed moves, which may differ in each attempt, so that a retry matches the first attempt. */
    @Override
    public CreateRebalancePlanRequest withoutPerAttemptFields(CreateRebalancePlanRequest request) {
        return request.toBuilder().clearFound().build();
    }

    @Override
    public void check(CreateRebalancePlanRequest request, Check check) {
        check.id("namespace", request.getNamespace())
                .atMost(DomainLimits.PLAN_MOVES_MAX, request.getMovesCount(), "moves", "elements");
        TreeSet<String> seenShardIds = new TreeSet<>();
        for (int i = 0; i < request.getMovesCount() && check.isClean(); i++) {
            RebalanceMove move = request.getMoves(i);
            String field = "moves[" + i + "]";
            check.id(field + ".shardId", move.getShardId())
                    .id(field + ".toNodeId", move.getToNodeId())
                    .text(field + ".reason", move.getReason())
                    .that(
                            seenShardIds.add(move.getShardId()),
                            () -> Errors.duplicate(field + ".shardId", "shard", move.getShardId()));
        }
    }

    @Override
    public HandlerReply decide(CommandContext context, CreateRebalancePlanRequest request) {
        String namespace = request.getNamespace();
        RebalancePlan.Builder plan = newPlan(context, namespace).setForced(request.getForce());
        // Check permissions first, because other errors reveal something about the namespace.
        ErrorDetail refusal = context.checkMayPut(REBALANCE_PLAN.refOf(plan.build()), plan.build());
        if (refusal == null) {
            refusal = PlanHandlers.checkNoOpenPlan(context, namespace);
        }
        List<RebalanceMove> moves = new ArrayList<>(request.getFound().getMovesList());
        OwnerEligibility owners = OwnerEligibility.of(context, namespace);
        for (int i = 0; i < request.getMovesCount() && refusal == null; i++) {
            refusal = addRequestedMove(context, owners, namespace, request.getMoves(i), "moves[" + i + "]", moves);
        }
        if (refusal == null && moves.isEmpty()) {
            refusal = Errors.precondition(
                    "no rebalance plan was created: no shard that has an owner needs to move in namespace " + namespace,
                    "A plan includes a shard without an owner only if you specify its move: `omnirelay mesh shards"
                            + " rebalance plan "
                            + namespace
                            + " --move SHARD=NODE`. To move other shards anyway, specify moves to peers other than"
                            + " their current owners, or lower the policy's tolerancePercent.");
        }
        if (refusal != null) {
            return new HandlerReply.Rejected(refusal);
        }
        // The "evens" flag marks a plan whose moves were computed to even out the load, not named by the caller.
        return store(
                context,
                plan.setState(RebalancePlanState.REBALANCE_PLAN_STATE_PENDING)
                        .setEvens(request.getMovesCount() == 0)
                        .addAllMoves(moves)
                        .addAllLoads(request.getFound().getLoadsList())
                        .build());
    }

    /**
     * Adds a move that the caller has named.
     *
     * @return an error if it is not possible, otherwise null
     */
    private static @Nullable ErrorDetail addRequestedMove(
            CommandContext context,
            OwnerEligibility owners,
            String namespace,
            RebalanceMove requestedMove,
            String field,
            List<RebalanceMove> moves) {
        Shard shard = SHARD.get(context.view(), SHARD.ref(namespace, requestedMove.getShardId()));
        if (shard == null) {
            return Errors.missingReference(
                    field + ".shardId",
                    "shard",
                    namespace + "/" + requestedMove.getShardId(),
                    "To list the shards, run: omnirelay mesh shards list --namespace " + namespace);
        }
        String refusal = owners.eligibility(requestedMove.getToNodeId()).refusal();
        if (refusal != null) {
            return Errors.ofField(
                    ErrorCode.PRECONDITION_FAILED,
                    field + ".toNodeId",
                    "cannot move shard " + requestedMove.getShardId() + " to peer " + requestedMove.getToNodeId()
                            + ": the peer " + Eligibility.explain(refusal),
                    "Choose another peer. To list the peers and their states, run: omnirelay mesh peers list");
        }
        if (!shard.getOwnerNodeId().equals(requestedMove.getToNodeId())) {
            moves.add(RebalanceMove.newBuilder()
                    .setShardId(requestedMove.getShardId())
                    .setFromNodeId(shard.getOwnerNodeId())
                    .setToNodeId(requestedMove.getToNodeId())
                    .setReason(requestedMove.getReason().isEmpty() ? "asked for" : requestedMove.getReason())
                    .setOwnerEpoch(shard.getOwnerEpoch())
                    .build());
        }
        return null;
    }

    /** Returns a builder for a new plan of the caller, without moves. */
    static RebalancePlan.Builder newPlan(CommandContext context, String namespace) {
        return RebalancePlan.newBuilder()
                .setId(RebalancePlanKind.id(namespace, context.modRevision()))
                .setNamespace(namespace)
                .setCreatedBy(context.principal())
                .setCreatedAt(context.time());
    }

    /** Adds the plan to the command's pending writes, and removes the oldest finished plans if there are too many. */
    static HandlerReply store(CommandContext context, RebalancePlan plan) {
        List<RebalancePlan> finishedPlans = Plans.list(context.view(), plan.getNamespace()).stream()
                .filter(existingPlan -> !Plans.isOpen(existingPlan))
                .toList();
        for (RebalancePlan oldPlan :
                finishedPlans.subList(0, Math.max(0, finishedPlans.size() - DomainLimits.PLANS_KEPT + 1))) {
            context.remove(REBALANCE_PLAN.refOf(oldPlan), oldPlan);
        }
        var ref = REBALANCE_PLAN.refOf(plan);
        context.create(ref, plan);
        RebalancePlan storedPlan = Objects.requireNonNull(REBALANCE_PLAN.get(context.view(), ref));
        return new HandlerReply.Accepted(
                RebalancePlanMutationResponse.newBuilder().setRebalancePlan(storedPlan),
                Etags.etagOf(storedPlan.getMeta()),
                storedPlan.getMeta().getModRevision());
    }
}
