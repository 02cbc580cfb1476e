package io.meshkit.domain.rebalance;

import io.meshkit.domain.placement.Locality;
import io.meshkit.domain.shards.ShardFailures;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rebalancing algorithm for one namespace. It chooses a node (a service instance, not a registry server) for each
 * shard that needs an owner, and computes the moves that even out the load. It works on an in-memory
 * {@code ShardDistribution}, in which nodes are identified by index, and changes no stored state.
 *
 * <p>A node's relative load is its load divided by its weight, and the fair load is the relative load in a perfect
 * balance. The imbalance is the largest deviation from it, as a fraction. Once that exceeds the policy's tolerance,
 * shards move from the most loaded nodes until it is within half the tolerance. Constraints rule out target nodes, and
 * weighted scorers rank the remaining ones; a better score alone never causes a move. Not thread-safe.
 */
final class Balancer {
    /** With more nodes than this, only the least loaded, nearby and preferred ones are considered for a shard. */
    private static final int ALL_NODES_MAX = 64;

    private static final int LEAST_LOADED_NODES_MAX = 16;
    private static final int NEARBY_NODES_MAX = 8;
    /** How many shards of an overloaded node are compared to choose one to move. */
    private static final int SHARDS_COMPARED_MAX = 32;

    private final ShardDistribution distribution;
    private final PlacementPreferences preferences;
    private final double[] scorerWeights;
    private final boolean hasNodesBackingOff;
    private final double tolerance;
    /** Counts the shards that a node owns in all namespaces. */
    private final ToIntFunction<String> allShards;

    /** A target node for a shard, with its score. */
    private record Choice(ShardLoad shard, int nodeIndex, double score) {}

    Balancer(
            ShardDistribution distribution,
            PlacementPreferences preferences,
            RebalancePolicy policy,
            ToIntFunction<String> allShards) {
        this.allShards = allShards;
        this.distribution = distribution;
        this.preferences = preferences;
        this.hasNodesBackingOff = distribution.nodes().stream().anyMatch(BalancedPeer::isBackingOff);
        this.tolerance = EffectivePolicy.of(policy).tolerance();
        this.scorerWeights = PlacementRules.SCORERS.stream()
                .mapToDouble(scorer -> policy.getScorerWeightsOrDefault(scorer.id(), scorer.weight()))
                .toArray();
    }

    ShardDistribution distribution() {
        return distribution;
    }

    /**
     * Assigns an unplaced shard to the best node.
     *
     * @return the node, or null if no node can accept the shard
     */
    @Nullable
    BalancedPeer assign(ShardLoad shard) {
        return place(bestTarget(shard, -1, Double.MAX_VALUE));
    }

    /** Like {@link #assign(ShardLoad)}, but chooses among the given nodes, even if they are backing off. */
    @Nullable
    BalancedPeer assign(ShardLoad shard, Collection<String> nodeIds) {
        List<Integer> targets =
                nodeIds.stream().map(distribution::indexOf).sorted().toList();
        return place(bestTarget(shard, targets, -1, Double.MAX_VALUE));
    }

    private @Nullable BalancedPeer place(@Nullable Choice choice) {
        if (choice == null) {
            return null;
        }
        distribution.add(choice.shard(), choice.nodeIndex());
        return distribution.nodes().get(choice.nodeIndex());
    }

    /** Returns true if the imbalance exceeds the tolerance and some move would reduce it, or shards are crowded. */
    boolean isUneven() {
        return (imbalanceExceeds(tolerance) && nextMove(new TreeSet<>()) != null) || nextSpreadingMove() != null;
    }

    /**
     * Returns up to {@code movesMax} moves that fix constraint violations and even out the load.
     *
     * @param admits is asked for the target of each move. A refused move is left out, and its shard is kept for later
     */
    List<RebalanceMove> balance(int movesMax, Predicate<String> admits) {
        List<RebalanceMove> moves = new ArrayList<>();
        fixViolations(moves, movesMax);
        if (imbalanceExceeds(tolerance)) {
            TreeSet<Integer> stuckNodes = new TreeSet<>();
            addMoves(
                    moves,
                    movesMax,
                    () -> imbalanceExceeds(tolerance / 2) ? nextMove(stuckNodes) : null,
                    "the owner has more than its share");
        }
        addMoves(moves, movesMax, this::nextSpreadingMove, "the owner or its zone has more shards than others");
        List<RebalanceMove> admitted = new ArrayList<>();
        for (RebalanceMove move : moves) {
            if (admits.test(move.getToNodeId())) {
                admitted.add(move);
            } else {
                undo(move);
            }
        }
        return admitted;
    }

    private void undo(RebalanceMove move) {
        int target = distribution.indexOf(move.getToNodeId());
        ShardLoad shard = distribution.shardsOn(target).stream()
                .filter(each -> each.id().equals(move.getShardId()))
                .findFirst()
                .orElseThrow();
        distribution.remove(shard, target);
        distribution.add(shard, distribution.indexOf(move.getFromNodeId()));
    }

    private void addMoves(List<RebalanceMove> moves, int movesMax, Supplier<@Nullable Choice> choices, String reason) {
        while (moves.size() < movesMax) {
            Choice next = choices.get();
            if (next == null) {
                return;
            }
            moves.add(applyMove(next, distribution.indexOf(next.shard().owner()), reason));
        }
    }

    /**
     * A namespace with fewer shards than nodes is even wherever they are, but many such namespaces can crowd the nodes
     * that started first. Returns a move to one of the first nodes in this namespace's own order, or null. Shards never
     * move away from those nodes for this reason, so the moves end.
     */
    private @Nullable Choice nextSpreadingMove() {
        int shardCount = distribution.totalCount();
        if (shardCount >= distribution.nodesByLoad().size() || !distribution.hasAllNodes()) {
            return null;
        }
        List<Integer> targets = distribution.nodesByLoad().stream()
                .filter(index -> distribution.nodes().get(index).isTarget())
                .sorted()
                .toList();
        int firstCount = Math.min(shardCount, targets.size());
        List<Integer> idle = targets.subList(0, firstCount).stream()
                .filter(index -> distribution.count(index) == 0)
                .toList();
        for (int source : targets.subList(firstCount, targets.size())) {
            for (ShardLoad shard : shardsToMove(source)) {
                Choice choice = idle.stream()
                        .filter(target -> isLessCrowded(target, source))
                        .map(target -> ifNotWorse(shard, source, target))
                        .flatMap(Optional::stream)
                        .findFirst()
                        .orElse(null);
                if (choice != null) {
                    return choice;
                }
            }
        }
        return null;
    }

    private boolean isLessCrowded(int target, int source) {
        BalancedPeer from = distribution.nodes().get(source);
        BalancedPeer to = distribution.nodes().get(target);
        int zoneSurplus = distribution.countInZone(source) - distribution.countInZone(target);
        boolean keepsZonesEven =
                zoneSurplus > 0 || from.candidate().zone().equals(to.candidate().zone());
        return zoneSurplus >= 2
                || (keepsZonesEven && allShards.applyAsInt(from.id()) - allShards.applyAsInt(to.id()) >= 2);
    }

    private Optional<Choice> ifNotWorse(ShardLoad shard, int source, int target) {
        distribution.remove(shard, source);
        double score = score(shard, target);
        boolean isNotWorse = score >= score(shard, source) && violatedConstraint(shard, target) == null;
        distribution.add(shard, source);
        return isNotWorse ? Optional.of(new Choice(shard, target, score)) : Optional.empty();
    }

    /** Moves shards that violate a constraint, for example because an anti-affinity label was added later. */
    private void fixViolations(List<RebalanceMove> moves, int movesMax) {
        for (int nodeIndex = 0; nodeIndex < distribution.nodes().size(); nodeIndex++) {
            for (ShardLoad shard : List.copyOf(distribution.shardsOn(nodeIndex))) {
                if (moves.size() >= movesMax) {
                    return;
                }
                // Only a shard in an anti-affinity group, or on a node over its capacity, can violate a constraint.
                if (!isMovable(shard) || (shard.group().isEmpty() && isWithinCapacity(nodeIndex))) {
                    continue;
                }
                // Constraints test a node that does not have the shard, so take the shard off while testing.
                distribution.remove(shard, nodeIndex);
                String violation = violatedConstraint(shard, nodeIndex);
                Choice choice = violation == null ? null : bestTarget(shard, nodeIndex, Double.MAX_VALUE);
                distribution.add(shard, nodeIndex);
                if (violation != null && choice != null) {
                    moves.add(applyMove(choice, nodeIndex, violation));
                }
            }
        }
    }

    private boolean isWithinCapacity(int nodeIndex) {
        return distribution.load(nodeIndex)
                <= distribution.nodes().get(nodeIndex).capacity();
    }

    /** Returns the description of a constraint that forbids the shard on the node, or null. */
    private @Nullable String violatedConstraint(ShardLoad shard, int nodeIndex) {
        for (Constraint constraint : PlacementRules.CONSTRAINTS) {
            if (!constraint.test().allows(shard, nodeIndex, distribution)) {
                return constraint.description();
            }
        }
        return null;
    }

    private boolean imbalanceExceeds(double threshold) {
        return distribution.imbalance() > threshold;
    }

    /**
     * Returns the best move off the most loaded node that has one, or null. Nodes without a move are added to the set,
     * and skipped.
     */
    private @Nullable Choice nextMove(TreeSet<Integer> stuckNodes) {
        for (int sourceIndex : distribution.nodesByLoad().descendingSet()) {
            if (stuckNodes.contains(sourceIndex)) {
                continue;
            }
            if (distribution.relativeLoad(sourceIndex) <= distribution.fairLoad()) {
                return null;
            }
            Choice best = null;
            for (ShardLoad shard : shardsToMove(sourceIndex)) {
                // The target must stay below the source's load, or the shard could move back and forth.
                Choice choice = bestTarget(shard, sourceIndex, distribution.relativeLoad(sourceIndex));
                if (choice != null && (best == null || choice.score() > best.score())) {
                    best = choice;
                }
            }
            if (best != null) {
                return best;
            }
            stuckNodes.add(sourceIndex);
        }
        return null;
    }

    /**
     * Returns the node's best shards to move: first those that are not in their preferred zone or region, then those
     * without failures, then the smallest. Shards that this run has already moved to the node are left out.
     */
    private List<ShardLoad> shardsToMove(int sourceIndex) {
        BalancedPeer node = distribution.nodes().get(sourceIndex);
        return distribution.shardsOn(sourceIndex).stream()
                .filter(shard -> isMovable(shard) && shard.owner().equals(node.id()))
                // Its back-off decides where a shard goes that fails to start.
                .filter(shard -> !ShardFailures.isFailedStart(shard.failure()))
                .sorted(Comparator.comparing((ShardLoad shard) -> isNear(node, shard))
                        // A failed trial must not overwrite the record of the last one.
                        .thenComparingLong(ShardLoad::failedAtMs)
                        .thenComparingDouble(ShardLoad::load)
                        .thenComparing(ShardLoad::id))
                .limit(SHARDS_COMPARED_MAX)
                .toList();
    }

    private static boolean isNear(BalancedPeer node, ShardLoad shard) {
        return !shard.locality().isEmpty() && Locality.matchesHint(node.candidate(), shard.locality());
    }

    /** Returns false during a handover, when the shard's holder (who works on it) is not its assigned owner. */
    private static boolean isMovable(ShardLoad shard) {
        return shard.holder().isEmpty() || shard.holder().equals(shard.owner());
    }

    /** Returns the best node whose relative load would stay below the limit, or null. Skips the source (-1: none). */
    private @Nullable Choice bestTarget(ShardLoad shard, int sourceIndex, double loadLimit) {
        return bestTarget(shard, candidates(shard), sourceIndex, loadLimit);
    }

    private @Nullable Choice bestTarget(ShardLoad shard, Iterable<Integer> targets, int sourceIndex, double loadLimit) {
        Choice best = null;
        boolean bestWithinTolerance = false;
        for (int nodeIndex : targets) {
            double relativeLoadAfter = (distribution.load(nodeIndex) + shard.load())
                    / distribution.nodes().get(nodeIndex).weight();
            if (nodeIndex == sourceIndex
                    || relativeLoadAfter >= loadLimit
                    || violatedConstraint(shard, nodeIndex) != null) {
                continue;
            }
            // Scorers rank the nodes that stay within the tolerance; if there is none, the least loaded wins.
            boolean withinTolerance = relativeLoadAfter <= distribution.fairLoad() * (1 + tolerance / 2)
                    || distribution.count(nodeIndex) == 0;
            double score = withinTolerance ? score(shard, nodeIndex) : -relativeLoadAfter;
            if (best == null
                    || (withinTolerance && !bestWithinTolerance)
                    || (withinTolerance == bestWithinTolerance && score > best.score())) {
                best = new Choice(shard, nodeIndex, score);
                bestWithinTolerance = withinTolerance;
            }
        }
        return best;
    }

    private Iterable<Integer> candidates(ShardLoad shard) {
        Iterable<Integer> targets = !hasNodesBackingOff
                ? distribution.nodesByLoad()
                : () -> distribution.nodesByLoad().stream()
                        .filter(index -> distribution.nodes().get(index).isTarget())
                        .iterator();
        if (distribution.nodesByLoad().size() <= ALL_NODES_MAX) {
            return targets;
        }
        TreeSet<Integer> candidateIndexes = new TreeSet<>();
        int nearbyCount = 0;
        int visitedCount = 0;
        for (int nodeIndex : targets) {
            boolean isNearby = nearbyCount < NEARBY_NODES_MAX
                    && isNear(distribution.nodes().get(nodeIndex), shard);
            if (visitedCount++ < LEAST_LOADED_NODES_MAX || isNearby) {
                candidateIndexes.add(nodeIndex);
            }
            nearbyCount += isNearby ? 1 : 0;
            if (visitedCount >= LEAST_LOADED_NODES_MAX
                    && (shard.locality().isEmpty() || nearbyCount >= NEARBY_NODES_MAX)) {
                break;
            }
        }
        // Also consider the node that the policy's placement strategy picks, and the preferred nodes.
        addIfAccepting(candidateIndexes, preferences.strategyChoice(shard));
        preferences.preferredNodeIds().forEach(node -> addIfAccepting(candidateIndexes, node));
        return candidateIndexes;
    }

    private void addIfAccepting(TreeSet<Integer> candidateIndexes, String nodeId) {
        int nodeIndex = distribution.indexOf(nodeId);
        if (nodeIndex >= 0 && distribution.nodes().get(nodeIndex).isTarget()) {
            candidateIndexes.add(nodeIndex);
        }
    }

    private double score(ShardLoad shard, int nodeIndex) {
        Scorer.Placement placement = new Scorer.Placement(shard, nodeIndex, distribution, preferences);
        double score = 0;
        for (int i = 0; i < scorerWeights.length; i++) {
            if (scorerWeights[i] > 0) {
                score +=
                        scorerWeights[i] * PlacementRules.SCORERS.get(i).score().applyAsDouble(placement);
            }
        }
        return score;
    }

    /** Applies the move to the distribution, and describes it with each scorer's gain. */
    private RebalanceMove applyMove(Choice choice, int sourceIndex, String reason) {
        ShardLoad shard = choice.shard();
        distribution.remove(shard, sourceIndex);
        RebalanceMove.Builder move = RebalanceMove.newBuilder()
                .setShardId(shard.id())
                .setFromNodeId(shard.owner())
                .setToNodeId(distribution.nodes().get(choice.nodeIndex()).id())
                .setReason(reason)
                .setOwnerEpoch(shard.epoch());
        Scorer.Placement atTarget = new Scorer.Placement(shard, choice.nodeIndex(), distribution, preferences);
        Scorer.Placement atSource = new Scorer.Placement(shard, sourceIndex, distribution, preferences);
        for (int i = 0; i < scorerWeights.length; i++) {
            Scorer scorer = PlacementRules.SCORERS.get(i);
            double improvement = scorerWeights[i]
                    * (scorer.score().applyAsDouble(atTarget) - scorer.score().applyAsDouble(atSource));
            if (improvement != 0) {
                move.putScores(scorer.id(), Math.round(improvement * 100) / 100.0);
            }
        }
        distribution.add(shard, choice.nodeIndex());
        return move.build();
    }
}
