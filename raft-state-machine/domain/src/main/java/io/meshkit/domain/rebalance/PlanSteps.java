package io.meshkit.domain.rebalance;

import static io.meshkit.domain.shards.ShardKind.SHARD;

import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.shards.Eligibility;
import io.meshkit.domain.shards.OwnerEligibility;
import io.meshkit.domain.shards.ShardFailures;
import io.meshkit.domain.shards.ShardHolders;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalancePlanState;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardFailure;
import io.meshkit.v1.ShardHolder;
import io.meshkit.v1.ShardWorkState;
import io.meshkit.v1.SimulatedLoad;
import io.meshkit.v1.WorkerFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Advances a rebalance plan, a stored list of shard moves, by one round. It checks the moves in progress, starts
 * pending ones within the policy's concurrency and rate limits, and ends the plan when none remain.
 *
 * <p>A shard's <em>owner</em> is the node to which it is assigned; its <em>holder</em> is the worker process that has
 * claimed it and works on it. A move starts by making the target node the owner, and is done when that node's worker
 * serves the shard. If the handover makes no progress, the move is reverted and tried once more. A failed
 * move does not block the others. The result depends only on the stored state and the time, so a plan continues under
 * any Raft leader, and no move is lost or repeated. Not thread-safe.
 *
 * <p>Some texts here become replicated data, and must keep the wording listed in {@code stored-texts.txt}.
 */
final class PlanSteps {
    private static final int ATTEMPTS_MAX = 2;

    private final StoreView view;
    private final RebalancePlan plan;
    private final OwnerEligibility owners;
    private final EffectivePolicy policy;
    private final long nowMs;
    private final List<Change> changes = new ArrayList<>();
    private final TreeSet<String> changedShardIds = new TreeSet<>();
    private final TreeMap<String, Integer> inFlightByNode = new TreeMap<>();
    /** Caches the number of shards that each node owns, including this round's changes. */
    private final TreeMap<String, Integer> shardCounts = new TreeMap<>();

    private int movesInFlight;
    private long changedBytes;
    /** The earliest timeout of a move in progress, Unix ms. */
    private long nextTimeoutMs = Long.MAX_VALUE;

    /** A change of a shard's owner. */
    record Change(RecordRef<Shard> ref, Shard before, Shard after) {}

    /**
     * The result of one round.
     *
     * @param plan the updated plan; equal to the original if there is nothing to do
     * @param recheckAtMs when to check again even if the state does not change, Unix ms
     */
    record Steps(RebalancePlan plan, List<Change> changes, long recheckAtMs) {}

    private PlanSteps(StoreView view, RebalancePlan plan, long nowMs, int featureLevel) {
        this.view = view;
        this.plan = plan;
        this.owners = new OwnerEligibility(view, plan.getNamespace(), nowMs, featureLevel);
        this.policy = EffectivePolicy.of(owners.policy());
        this.nowMs = nowMs;
    }

    static Steps next(StoreView view, RebalancePlan plan, long nowMs, int featureLevel) {
        return new PlanSteps(view, plan, nowMs, featureLevel).next();
    }

    /** Returns the plan with those pending moves skipped that would be if all started now. */
    static RebalancePlan forecast(StoreView view, RebalancePlan plan, long nowMs, int featureLevel) {
        PlanSteps steps = new PlanSteps(view, plan, nowMs, featureLevel);
        List<RebalanceMove> moves = new ArrayList<>();
        for (RebalanceMove move : plan.getMovesList()) {
            RebalanceMove started = move.getState() == RebalanceMove.State.PENDING ? steps.startMove(move) : move;
            moves.add(started.getState() == RebalanceMove.State.SKIPPED ? started : move);
        }
        return plan.toBuilder().clearMoves().addAllMoves(moves).build();
    }

    private Steps next() {
        List<RebalanceMove> moves = new ArrayList<>(plan.getMovesList());
        moves.replaceAll(move -> move.getState() == RebalanceMove.State.MOVING ? checkProgress(move) : move);
        if (plan.getState() == RebalancePlanState.REBALANCE_PLAN_STATE_EXECUTING) {
            long startsLeft = plan.getForced() || policy.movesPerHourMax() == Integer.MAX_VALUE
                    ? Long.MAX_VALUE
                    : policy.movesPerHourMax() - Plans.startedWithinHour(Plans.list(view, plan.getNamespace()), nowMs);
            for (int i = 0; i < moves.size(); i++) {
                RebalanceMove move = moves.get(i);
                // A move that was just reverted is retried in the next round.
                if (move.getState() == RebalanceMove.State.PENDING
                        && !changedShardIds.contains(move.getShardId())
                        && canStart(move)
                        && startsLeft > 0) {
                    RebalanceMove startedMove = startMove(move);
                    startsLeft -= startedMove.getState() == RebalanceMove.State.MOVING ? 1 : 0;
                    moves.set(i, startedMove);
                }
            }
        }
        RebalancePlan.Builder next = plan.toBuilder().clearMoves().addAllMoves(moves);
        if (moves.stream().noneMatch(move -> move.getState() == RebalanceMove.State.MOVING)
                && hasNoMovesToStart(moves)) {
            next.setEndedAt(Times.timestamp(nowMs));
            if (plan.getState() != RebalancePlanState.REBALANCE_PLAN_STATE_CANCELLED) {
                boolean failed = moves.stream().anyMatch(move -> move.getState() == RebalanceMove.State.FAILED);
                next.setState(
                        failed
                                ? RebalancePlanState.REBALANCE_PLAN_STATE_FAILED
                                : RebalancePlanState.REBALANCE_PLAN_STATE_COMPLETED);
            }
        }
        return new Steps(next.build(), changes, nextTimeoutMs);
    }

    /** Returns true if no further move of the plan will start. */
    private boolean hasNoMovesToStart(List<RebalanceMove> moves) {
        return switch (plan.getState()) {
            case REBALANCE_PLAN_STATE_CANCELLED -> true;
            case REBALANCE_PLAN_STATE_EXECUTING, REBALANCE_PLAN_STATE_PAUSED ->
                moves.stream().noneMatch(move -> move.getState() == RebalanceMove.State.PENDING);
            default -> false;
        };
    }

    /** Returns the new state of a move in progress: done, skipped, timed out or unchanged. */
    private RebalanceMove checkProgress(RebalanceMove move) {
        RecordRef<Shard> ref = SHARD.ref(plan.getNamespace(), move.getShardId());
        Shard shard = SHARD.get(view, ref);
        if (shard == null) {
            return withState(move, RebalanceMove.State.SKIPPED, "the shard was deleted");
        }
        if (!shard.getOwnerNodeId().equals(move.getToNodeId())) {
            return withState(
                    move,
                    RebalanceMove.State.SKIPPED,
                    "the shard was given to " + (shard.getOwnerNodeId().isEmpty() ? "nobody" : shard.getOwnerNodeId())
                            + " meanwhile");
        }
        String holder = ShardHolders.isHeld(view, shard) ? shard.getHolder().getNodeId() : "";
        // Owners that are not workers never claim shards, so it is then enough that no other node holds the shard.
        boolean hasArrived = owners.ownersAreWorkers()
                ? holder.equals(move.getToNodeId()) && ShardHolders.isServing(shard.getHolder())
                : holder.isEmpty() || holder.equals(move.getToNodeId());
        if (hasArrived) {
            return withState(move, RebalanceMove.State.DONE, "");
        }
        ShardFailure failure = shard.getLastFailure();
        if (ShardFailures.isFailedStart(failure)
                && failure.getNodeId().equals(move.getToNodeId())
                && Times.unixMs(failure.getFailedAt()) >= Times.unixMs(move.getStartedAt())) {
            // The shard's next owner is chosen without this plan.
            return withState(move, RebalanceMove.State.FAILED, move.getToNodeId() + " failed to start it");
        }
        long timeoutMs = Times.unixMs(move.getStartedAt()) + policy.moveTimeoutMs();
        // Only reports tell a slow handover from one that is stuck.
        if (owners.usesReports() && (holder.isEmpty() || hasReports(shard.getHolder()))) {
            timeoutMs = Math.max(
                    timeoutMs, policy.handoverDueMs(holder.isEmpty() ? ShardHolders.withoutHolder(shard) : shard));
        }
        if (nowMs >= timeoutMs && !isOverByteBudget()) {
            return holder.equals(move.getFromNodeId())
                    ? revert(move, ref, shard)
                    : withState(
                            move,
                            RebalanceMove.State.FAILED,
                            move.getToNodeId() + " has not taken it within " + policy.moveTimeoutMs() + " ms");
        }
        nextTimeoutMs = Math.min(nextTimeoutMs, timeoutMs);
        countInFlight(move);
        return move;
    }

    private static boolean hasReports(ShardHolder holder) {
        return holder.getState() != ShardWorkState.SHARD_WORK_STATE_UNSPECIFIED || holder.getOwnerIsPreparing();
    }

    /** Returns the shard to its old owner, whose worker has not released it in time. */
    private RebalanceMove revert(RebalanceMove move, RecordRef<Shard> ref, Shard shard) {
        reassign(ref, shard, move.getFromNodeId());
        // While "awaits claim" is set, the old holder keeps the shard because the target has not claimed it yet.
        String reason = (shard.getHolder().getAwaitsClaim()
                        ? move.getToNodeId() + " did not claim it"
                        : move.getFromNodeId() + " did not let go")
                + " within " + policy.moveTimeoutMs() + " ms";
        return move.getAttempts() < ATTEMPTS_MAX
                ? withState(move, RebalanceMove.State.PENDING, reason + "; it is tried again").toBuilder()
                        .setOwnerEpoch(nextEpoch(shard))
                        .build()
                : withState(move, RebalanceMove.State.FAILED, reason);
    }

    private RebalanceMove startMove(RebalanceMove move) {
        RecordRef<Shard> ref = SHARD.ref(plan.getNamespace(), move.getShardId());
        Shard shard = SHARD.get(view, ref);
        String skipReason = skipReason(move, shard);
        if (skipReason != null) {
            return withState(move, RebalanceMove.State.SKIPPED, skipReason);
        }
        reassign(ref, Objects.requireNonNull(shard), move.getToNodeId());
        countInFlight(move);
        nextTimeoutMs = Math.min(nextTimeoutMs, nowMs + policy.moveTimeoutMs());
        return move.toBuilder()
                .setState(RebalanceMove.State.MOVING)
                .clearDetail()
                .setStartedAt(Times.timestamp(nowMs))
                .setAttempts(move.getAttempts() + 1)
                .setOwnerEpoch(nextEpoch(shard))
                .build();
    }

    /** Returns why the move must be skipped, or null. */
    private @Nullable String skipReason(RebalanceMove move, @Nullable Shard shard) {
        if (shard == null) {
            return "the shard was deleted";
        }
        if (!shard.getOwnerNodeId().equals(move.getFromNodeId())) {
            return "the shard is not " + move.getFromNodeId() + "'s any more";
        }
        String holder = ShardHolders.isHeld(view, shard) ? shard.getHolder().getNodeId() : "";
        // A move back to the current holder is allowed, because the shard never left it.
        if (!holder.isEmpty() && !holder.equals(move.getFromNodeId()) && !holder.equals(move.getToNodeId())) {
            return "the shard is still being handed over to " + move.getFromNodeId();
        }
        Eligibility target = owners.eligibility(move.getToNodeId());
        if (target.refusal() != null) {
            return move.getToNodeId() + " " + target.refusal();
        }
        // A plan that was made after the failure is the worker's chance to prove itself.
        WorkerFailure failure = target.failure();
        if (failure != null && Times.unixMs(failure.getLastAt()) >= Times.unixMs(plan.getCreatedAt())) {
            return move.getToNodeId() + " has failed to start a shard";
        }
        // The "evens" flag marks a plan that was computed to even out the load, not written by an operator.
        return plan.getEvens() ? alreadyBalancedReason(move) : null;
    }

    /** Returns why the move is unnecessary, because shards have moved by other means; or null. */
    private @Nullable String alreadyBalancedReason(RebalanceMove move) {
        if (ownedShardCount(move.getToNodeId()) >= plannedShardCount(move.getToNodeId())) {
            return move.getToNodeId() + " has enough by now";
        }
        return ownedShardCount(move.getFromNodeId()) <= plannedShardCount(move.getFromNodeId())
                ? move.getFromNodeId() + " has no more than its share by now"
                : null;
    }

    /** Returns the number of shards that the node should have after the plan. */
    private long plannedShardCount(String nodeId) {
        return plan.getLoadsList().stream()
                .filter(load -> load.getNodeId().equals(nodeId))
                .mapToLong(SimulatedLoad::getProposedShards)
                .findFirst()
                .orElse(0);
    }

    /** Returns the number of shards that the node owns. */
    private int ownedShardCount(String nodeId) {
        return shardCounts.computeIfAbsent(
                nodeId, id -> OwnerEligibility.ownedShardCount(view, id, plan.getNamespace()));
    }

    private void reassign(RecordRef<Shard> ref, Shard shard, String owner) {
        changedShardIds.add(shard.getShardId());
        // A change records the shard twice, before and after.
        changedBytes += 2L * shard.getSerializedSize();
        shardCounts.computeIfPresent(shard.getOwnerNodeId(), (id, count) -> count - 1);
        shardCounts.computeIfPresent(owner, (id, count) -> count + 1);
        changes.add(new Change(
                ref,
                shard,
                shard.toBuilder()
                        .setOwnerNodeId(owner)
                        .setOwnerEpoch(nextEpoch(shard))
                        .build()));
    }

    /** Returns the shard's next owner epoch, which is above all epochs from before the last restore or failover. */
    private long nextEpoch(Shard shard) {
        return ShardKind.nextOwnerEpoch(
                shard.getOwnerEpoch(), StateRows.read(view).getEpochBase());
    }

    /**
     * Returns true if this round has changed so many bytes that further moves must wait for the next round. The limit
     * applies only once all members run a release that has it (feature level BUDGET).
     */
    private boolean isOverByteBudget() {
        return changedBytes > Budget.STEPS_BYTES_MAX && FeatureLevel.of(StateRows.read(view)) >= FeatureLevel.BUDGET;
    }

    private boolean canStart(RebalanceMove move) {
        return !isOverByteBudget()
                && movesInFlight < policy.inFlightMax()
                && inFlightByNode.getOrDefault(move.getFromNodeId(), 0) < policy.inFlightPerNodeMax()
                && inFlightByNode.getOrDefault(move.getToNodeId(), 0) < policy.inFlightPerNodeMax();
    }

    /** Counts the move against the limits on moves in flight. */
    private void countInFlight(RebalanceMove move) {
        movesInFlight++;
        inFlightByNode.merge(move.getFromNodeId(), 1, Integer::sum);
        inFlightByNode.merge(move.getToNodeId(), 1, Integer::sum);
    }

    private static RebalanceMove withState(RebalanceMove move, RebalanceMove.State state, String detail) {
        return move.toBuilder().setState(state).setDetail(detail).build();
    }
}
