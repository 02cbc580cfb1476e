package io.meshkit.domain.rebalance;

import static io.meshkit.domain.peers.PeerKind.PEER;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.rebalance.policy.MaintenanceWindows;
import io.meshkit.domain.shards.OwnerEligibility;
import io.meshkit.domain.shards.ShardHolders;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AdvanceRebalancePlanRequest;
import io.meshkit.v1.BalanceShardsRequest;
import io.meshkit.v1.MoveShardsRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalancePlanState;
import io.meshkit.v1.RebalanceProposal;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which rebalancing commands the Raft leader should propose next for one namespace. In order of priority, it
 * assigns the shards that have no eligible owner, advances the open plan (a stored list of shard moves), or creates a
 * plan if the load is uneven.
 *
 * <p>A new plan waits for the policy's settle time (how long the load must stay uneven), its cooldown after the
 * previous plan, and its maintenance windows. If a worker process has just joined, it waits less, so that the worker
 * soon gets shards, unless a worker has failed soon after a plan gave it shards: the new one may then be the next start
 * of a crash loop. The class only reads the state; the leader calls it whenever that changes or a timer is due.
 */
public final class Rebalancing {
    /** How long to wait for more workers after one registers, before assigning new shards or planning moves. */
    private static final long WORKER_WAIT_MS = 2_000;
    /** A plan for a new worker may move this many shards, even if that is more than the default share. */
    private static final int NEW_WORKER_MOVES = 64;
    /** For this long after a plan's creation, the failure of one of its targets suggests a crash loop. */
    private static final long CRASH_LOOP_MS = 300_000;

    private final StoreView view;
    private final NamespaceSnapshot snapshot;
    private final long nowMs;
    private long recheckAtMs = Long.MAX_VALUE;

    private Rebalancing(StoreView view, NamespaceSnapshot snapshot, long nowMs) {
        this.view = view;
        this.snapshot = snapshot;
        this.nowMs = nowMs;
    }

    /**
     * What the leader should do next.
     *
     * @param proposals the commands to propose, in any order; more work may follow at once
     * @param status the namespace's status before those commands
     * @param unevenSinceMs when the load became uneven, Unix ms; 0 if it is even
     * @param recheckAtMs when to check again even if the state does not change, Unix ms
     */
    public record NextAction(List<Message> proposals, RebalanceStatus status, long unevenSinceMs, long recheckAtMs) {}

    /** Computes the next action. Pass {@code unevenSinceMs} from the previous result, or 0 on the first call. */
    public static NextAction next(StoreView view, String namespace, long nowMs, long unevenSinceMs) {
        return next(view, namespace, nowMs, unevenSinceMs, ReadMemory.UNLIMITED);
    }

    /** Computes the next action within a limit on memory. */
    public static NextAction next(StoreView view, String namespace, long nowMs, long unevenSinceMs, ReadMemory memory) {
        return new Rebalancing(view, NamespaceSnapshot.read(view, namespace, memory), nowMs).next(unevenSinceMs);
    }

    private NextAction next(long unevenSinceMs) {
        Balancer balancer = snapshot.balancer();
        List<RebalancePlan> plans = Plans.list(view, snapshot.namespace());
        RebalanceStatus status = RebalanceStatuses.compute(snapshot, balancer, plans, nowMs);
        List<Message> assignments = buildAssignments(balancer, plans);
        if (!assignments.isEmpty()) {
            return new NextAction(assignments, status, unevenSinceMs, nowMs);
        }
        // Reads take their time from the last log entry, so an idle registry needs one to show that this is overdue.
        if (snapshot.overdueHandover(nowMs).isPresent()
                && snapshot.overdueHandover(StateRows.read(view).getTimeMs()).isEmpty()) {
            Message noMoves = MoveShardsRequest.newBuilder()
                    .setNamespace(snapshot.namespace())
                    .build();
            return new NextAction(List.of(noMoves), status, unevenSinceMs, nowMs);
        }
        RebalancePlan openPlan = Plans.findOpen(plans);
        if (openPlan != null) {
            PlanSteps.Steps steps = PlanSteps.next(view, openPlan, nowMs);
            boolean hasProgress = !steps.plan().equals(openPlan);
            return new NextAction(
                    hasProgress
                            ? List.of(AdvanceRebalancePlanRequest.newBuilder()
                                    .setId(openPlan.getId())
                                    .build())
                            : List.of(),
                    status,
                    0,
                    Math.min(recheckAtMs, steps.recheckAtMs()));
        }
        if (snapshot.policy().isManual() || !balancer.isUneven()) {
            return new NextAction(List.of(), status, 0, recheckAtMs);
        }
        long unevenStartMs = unevenSinceMs == 0 ? nowMs : unevenSinceMs;
        long earliestMs = Math.max(unevenStartMs + snapshot.policy().settleMs(), cooldownEndMs(plans));
        if (hasNewWorker(plans) && !snapshot.policy().hasCustomDelays()) {
            earliestMs = Math.min(earliestMs, snapshot.newestWorkerMs() + WORKER_WAIT_MS);
        }
        earliestMs = Math.max(
                earliestMs,
                MaintenanceWindows.nextOpenMs(snapshot.policy().policy().getWindowsList(), nowMs));
        if (earliestMs > nowMs) {
            return new NextAction(List.of(), status, unevenStartMs, Math.min(recheckAtMs, earliestMs));
        }
        RebalanceProposal proposal = computeProposal(balancer, plans);
        return proposal.getMovesCount() == 0
                ? new NextAction(
                        List.of(),
                        status,
                        unevenStartMs,
                        Math.min(recheckAtMs, nowMs + snapshot.policy().cooldownMs()))
                : new NextAction(
                        List.of(BalanceShardsRequest.newBuilder()
                                .setNamespace(snapshot.namespace())
                                .setFound(proposal)
                                .build()),
                        status,
                        0,
                        nowMs);
    }

    /** Returns true if a worker registered recently and after the last plan, so the imbalance is not transient. */
    private boolean hasNewWorker(List<RebalancePlan> plans) {
        return snapshot.owners().ownersAreWorkers()
                && nowMs - snapshot.newestWorkerMs()
                        <= snapshot.policy().settleMs() + snapshot.policy().cooldownMs()
                && (plans.isEmpty()
                        || snapshot.newestWorkerMs()
                                > Times.unixMs(plans.getLast().getCreatedAt()))
                && planWithFailedTarget(plans).isEmpty();
    }

    /** Returns the newest recent plan that moved shards to a worker which has failed since. */
    private Optional<RebalancePlan> planWithFailedTarget(List<RebalancePlan> plans) {
        return plans.reversed().stream()
                .filter(this::isRecent)
                .filter(plan -> plan.getMovesList().stream()
                        .map(RebalanceMove::getToNodeId)
                        .distinct()
                        .anyMatch(target -> snapshot.hasWorkerFailed(target) || keepsRestarting(target, plans)))
                .findFirst();
    }

    /**
     * Returns true if the worker has restarted under the same id after each of two recent plans gave it its first
     * shards. A new registration erases the signs of a crash, and a single restart is usually a deployment.
     */
    private boolean keepsRestarting(String worker, List<RebalancePlan> plans) {
        long restarts = plans.stream()
                .filter(plan -> isRecent(plan) && gaveFirstShards(plan, worker))
                .filter(plan -> snapshot.hasWorkerRegisteredAfter(worker, Times.unixMs(plan.getCreatedAt())))
                .count();
        return restarts >= 2;
    }

    private static boolean gaveFirstShards(RebalancePlan plan, String worker) {
        return plan.getLoadsList().stream()
                        .anyMatch(load -> load.getNodeId().equals(worker) && load.getCurrentShards() == 0)
                && plan.getMovesList().stream()
                        .anyMatch(move -> move.getToNodeId().equals(worker) && move.getAttempts() > 0);
    }

    private boolean isRecent(RebalancePlan plan) {
        return nowMs - Times.unixMs(plan.getCreatedAt()) < CRASH_LOOP_MS;
    }

    private long cooldownEndMs(List<RebalancePlan> plans) {
        return plans.stream()
                .filter(RebalancePlan::hasEndedAt)
                .mapToLong(plan ->
                        Times.unixMs(plan.getEndedAt()) + snapshot.policy().cooldownMs())
                .max()
                .orElse(0);
    }

    private RebalanceProposal computeProposal(Balancer balancer, List<RebalancePlan> plans) {
        long movesLeftThisHour = snapshot.policy().movesPerHourMax() - Plans.startedWithinHour(plans, nowMs);
        int movesLimitFloor = hasNewWorker(plans) && !snapshot.policy().hasCustomPlanSize() ? NEW_WORKER_MOVES : 1;
        int movesMax =
                (int) Math.min(Math.max(planMovesMax(snapshot), movesLimitFloor), Math.max(0, movesLeftThisHour));
        List<RebalanceMove> moves = balancer.balance(movesMax);
        return RebalanceProposal.newBuilder()
                .addAllMoves(moves)
                .addAllLoads(snapshot.loads(balancer.distribution()))
                .build();
    }

    /** Returns the policy's limit on moves per plan, but at least 1, so that a small namespace can be balanced. */
    private static int planMovesMax(NamespaceSnapshot snapshot) {
        long allowedMoves = (long) snapshot.shards().size() * snapshot.policy().planPercentMax() / 100;
        return Math.clamp(allowedMoves, 1, DomainLimits.PLAN_MOVES_MAX);
    }

    /**
     * Computes the moves that balance the namespace, ignoring the policy's delays and windows.
     *
     * @param force true to ignore its limit on the plan's size too
     */
    public static RebalanceProposal computeMoves(StoreView view, String namespace, boolean force) {
        return computeMoves(view, namespace, force, ReadMemory.UNLIMITED);
    }

    /** Computes the moves within a limit on memory. */
    public static RebalanceProposal computeMoves(StoreView view, String namespace, boolean force, ReadMemory memory) {
        NamespaceSnapshot snapshot = NamespaceSnapshot.read(view, namespace, memory);
        Balancer balancer = snapshot.balancer();
        List<RebalanceMove> moves = balancer.balance(force ? DomainLimits.PLAN_MOVES_MAX : planMovesMax(snapshot));
        return RebalanceProposal.newBuilder()
                .addAllMoves(moves)
                .addAllLoads(snapshot.loads(balancer.distribution()))
                .build();
    }

    /** Computes each node's load after the given moves, ignoring those with an unknown shard or node. */
    public static RebalanceProposal previewMoves(
            StoreView view, String namespace, List<RebalanceMove> moves, ReadMemory memory) {
        NamespaceSnapshot snapshot = NamespaceSnapshot.read(view, namespace, memory);
        ShardDistribution distribution = snapshot.balancer().distribution();
        for (RebalanceMove move : moves) {
            int targetIndex = distribution.indexOf(move.getToNodeId());
            snapshot.shards().stream()
                    .filter(shardLoad -> shardLoad.id().equals(move.getShardId())
                            && distribution.indexOf(shardLoad.owner()) >= 0
                            && targetIndex >= 0)
                    .findFirst()
                    .ifPresent(shardLoad -> {
                        distribution.remove(shardLoad, distribution.indexOf(shardLoad.owner()));
                        distribution.add(shardLoad, targetIndex);
                    });
        }
        return RebalanceProposal.newBuilder()
                .addAllLoads(snapshot.loads(distribution))
                .build();
    }

    /**
     * Returns the commands that reassign shards without an eligible owner. They also clear a shard's holder (the worker
     * that is working on it) if its lease has expired, and its leader if that peer is departing.
     */
    private List<Message> buildAssignments(Balancer balancer, List<RebalancePlan> plans) {
        Set<String> provenWorkers = planWithFailedTarget(plans)
                .map(plan -> snapshot.holdersRegisteredBefore(Times.unixMs(plan.getCreatedAt())))
                .orElseGet(TreeSet::new);
        List<MoveShardsRequest.Builder> requests = new ArrayList<>();
        long workersReadyMs = snapshot.newestWorkerMs() + WORKER_WAIT_MS;
        for (ShardLoad shardLoad : snapshot.shards()) {
            String owner = shardLoad.owner();
            if (snapshot.needsOwner(shardLoad)) {
                // Epoch 0 means that the shard never had an owner; wait briefly for more workers to register.
                if (shardLoad.epoch() == 0 && snapshot.owners().ownersAreWorkers() && nowMs < workersReadyMs) {
                    recheckAtMs = Math.min(recheckAtMs, workersReadyMs);
                    continue;
                }
                owner = nextOwner(balancer, shardLoad, provenWorkers);
            }
            if (!owner.equals(shardLoad.owner())
                    || snapshot.hasExpiredHolder(shardLoad)
                    || snapshot.needsLeader(shardLoad)) {
                if (requests.isEmpty()
                        || requests.getLast().getAssignmentsCount() == DomainLimits.SHARDS_PER_COMMAND_MAX) {
                    requests.add(MoveShardsRequest.newBuilder().setNamespace(snapshot.namespace()));
                }
                requests.getLast()
                        .addAssignments(MoveShardsRequest.Assignment.newBuilder()
                                .setShardId(shardLoad.id())
                                .setOwnerEpoch(shardLoad.epoch())
                                .setOwnerNodeId(owner));
            }
        }
        return requests.stream().<Message>map(MoveShardsRequest.Builder::build).toList();
    }

    /**
     * Chooses a new owner. If no node is available, the current owner stays, unless it is gone or quarantined. In
     * manual mode, a shard is reassigned only if its owner is draining with a handover.
     *
     * @param provenWorkers the workers to prefer for the shards of a failed worker
     */
    private String nextOwner(Balancer balancer, ShardLoad shardLoad, Set<String> provenWorkers) {
        Peer peer = shardLoad.owner().isEmpty() ? null : PEER.get(view, PEER.ref(shardLoad.owner()));
        boolean mayReassign = !snapshot.policy().isManual() || (peer != null && peer.getHandsOver());
        boolean isOrphan = peer != null && snapshot.hasWorkerFailed(peer.getId());
        Node node = mayReassign ? balancer.assign(shardLoad, isOrphan ? provenWorkers : List.of()) : null;
        if (node != null) {
            return node.id();
        }
        return peer == null || peer.getStatus() == PeerStatus.PEER_STATUS_LEFT || peer.getQuarantined()
                ? ""
                : shardLoad.owner();
    }

    /**
     * Returns true if a proposed assignment is still valid when it is applied: it replaces an ineligible owner with an
     * eligible one, or clears an expired holder or a departing leader.
     */
    static boolean isAssignmentNeeded(StoreView view, OwnerEligibility owners, Shard shard, String owner) {
        if (owner.equals(shard.getOwnerNodeId())) {
            return (shard.hasHolder() && !ShardHolders.isHeld(view, shard))
                    || isLeaderLeaving(owners, shard.getLeaderId());
        }
        boolean needsOwner = shard.getOwnerNodeId().isEmpty()
                || owners.eligibility(shard.getOwnerNodeId()).evictionReason() != null;
        return needsOwner && (owner.isEmpty() || owners.eligibility(owner).refusal() == null);
    }

    static boolean isLeaderLeaving(OwnerEligibility owners, String leader) {
        return !leader.isEmpty() && owners.isLeaving(leader);
    }

    /** Returns the state of a new plan: EXECUTING in automatic mode, otherwise PENDING until approved. */
    static RebalancePlanState initialPlanState(EffectivePolicy policy) {
        return switch (policy.mode()) {
            case REBALANCE_MODE_AUTOMATIC -> RebalancePlanState.REBALANCE_PLAN_STATE_EXECUTING;
            default -> RebalancePlanState.REBALANCE_PLAN_STATE_PENDING;
        };
    }
}
