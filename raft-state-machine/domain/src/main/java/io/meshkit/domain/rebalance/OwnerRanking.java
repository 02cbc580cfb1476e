package io.meshkit.domain.rebalance;

import io.meshkit.domain.services.ClusterSummaries;
import io.meshkit.domain.shards.OwnerEligibility;
import io.meshkit.domain.shards.ShardFailures;
import io.meshkit.domain.shards.Waiting;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ClusterChoice;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.ShardFailure;
import io.meshkit.v1.WorkerFailure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Ranks the nodes of a namespace whose {@link Eligibility} lets them receive shards. The best are the nodes in the best
 * clusters that are not on probation. The others get shards only if none of those can take them.
 *
 * <p>A node is on probation after it has failed to start a shard. After an early crash, so are all nodes that have not
 * held a shard for longer than that worker lived, because they may run the same broken version.
 */
final class OwnerRanking {
    /** For this long after an early crash, workers have to prove themselves. */
    private static final long CAUTION_MS = 300_000;

    /** A worker in a crash loop is new each time, and must not get a shard each time. */
    private static final long RETRY_AFTER_CRASH_MS = 60_000;

    /** So few failing shards may fail for reasons of their own, so their worker needs others to prove itself. */
    private static final int INCONCLUSIVE_FAILURES_MAX = 2;

    private static final long RETRY_MS = 30_000;
    /** A start that hangs keeps a shard idle for much longer than one that fails, so it is tried less often. */
    private static final long RETRY_AFTER_TIMEOUT_MS = 300_000;

    private static final int RETRY_FACTOR_MAX = 16;

    private final OwnerEligibility owners;
    private final Waiting waiting;
    private final TreeMap<String, Usage> usage = new TreeMap<>();
    private final TreeSet<String> unproven = new TreeSet<>();
    private final TreeSet<String> outranked = new TreeSet<>();
    private final List<NodeInfo> eligible;
    private final Comparator<NodeInfo> byCluster;
    private long lastProofMs;
    private long lastEarlyCrashMs;

    /** What a node does with the namespace's shards. */
    private static final class Usage {
        int owned;
        int pending;
        int failed;
        long servingSinceMs = Long.MAX_VALUE;
        long leaseTtlMs;
    }

    OwnerRanking(
            StoreView view, OwnerEligibility owners, List<NodeInfo> nodes, List<ShardLoad> shards, Waiting waiting) {
        this.owners = owners;
        this.waiting = waiting;
        for (ShardLoad shard : shards) {
            Usage ofOwner = usage(shard.owner());
            ofOwner.owned++;
            ofOwner.pending += shard.isPending() ? 1 : 0;
            ofOwner.failed += shard.hasFailedOnOwner() ? 1 : 0;
            if (shard.isServed()) {
                Usage ofHolder = usage(shard.holder());
                ofHolder.servingSinceMs = Math.min(ofHolder.servingSinceMs, shard.servingSinceMs());
            }
        }
        nodes.forEach(node -> usage(node.id()).leaseTtlMs = node.leaseTtlMs());
        this.eligible = nodes.stream()
                .filter(node ->
                        node.isCandidate() && owners.eligibility(node.id()).refusal() == null)
                .toList();
        this.byCluster = clusterOrder(view, owners, nodes);
        // A worker that still serves shards keeps its cluster in use, although it has failed to start another one.
        eligible.stream()
                .filter(node -> !isFailing(node.id()) || usage(node.id()).servingSinceMs != Long.MAX_VALUE)
                .min(byCluster)
                .ifPresent(best -> nodes.stream()
                        .filter(node -> byCluster.compare(node, best) > 0)
                        .forEach(node -> outranked.add(node.id())));
        findUnproven(shards);
    }

    private Usage usage(String nodeId) {
        return usage.computeIfAbsent(nodeId, _ -> new Usage());
    }

    private static Comparator<NodeInfo> clusterOrder(StoreView view, OwnerEligibility owners, List<NodeInfo> nodes) {
        RebalancePolicy policy = owners.policy();
        Comparator<NodeInfo> allEqual = (_, _) -> 0;
        if (policy == null || policy.getClusters() != ClusterChoice.CLUSTER_CHOICE_BEST || !owners.usesReports()) {
            return allEqual;
        }
        return new ClusterSummaries()
                .orderOfClusters(view, nodes.stream().map(NodeInfo::clusterId).toList())
                .comparator(nodes, NodeInfo::clusterId, allEqual);
    }

    private void findUnproven(List<ShardLoad> shards) {
        // For each recent crash, the failure of the shard that its worker had held for longest.
        TreeMap<Long, ShardFailure> crashes = new TreeMap<>();
        for (ShardLoad shard : shards) {
            if (shard.failure().getKind() == ShardFailure.Kind.CRASH
                    && !waiting.isOver(shard.failedAtMs(), CAUTION_MS)) {
                crashes.merge(
                        shard.failure().getLeaseId(),
                        shard.failure(),
                        BinaryOperator.maxBy(Comparator.comparingLong(crash -> Times.ms(crash.getSurvived()))));
            }
        }
        TreeSet<Long> observationsMs = new TreeSet<>();
        crashes.values().stream().filter(ShardFailures::isEarlyCrash).forEach(crash -> {
            observationsMs.add(ShardFailures.observationMs(crash));
            lastEarlyCrashMs = Math.max(lastEarlyCrashMs, Times.unixMs(crash.getFailedAt()));
        });
        List<String> usable = usableNodes().map(NodeInfo::id).toList();
        // The strictest test that any node passes applies. If none passes any, all are equal.
        observationsMs.descendingSet().stream()
                .filter(observationMs -> usable.stream().anyMatch(id -> hasServedFor(id, observationMs)))
                .findFirst()
                .ifPresent(observationMs -> usable.forEach(id -> checkProof(id, observationMs)));
    }

    private Stream<NodeInfo> usableNodes() {
        return eligible.stream().filter(node -> !isFailing(node.id()) && !isOutranked(node.id()));
    }

    private void checkProof(String nodeId, long observationMs) {
        Usage ofNode = usage(nodeId);
        if (!hasServedFor(nodeId, observationMs)) {
            unproven.add(nodeId);
        } else if (ofNode.owned == 1) {
            lastProofMs = Math.max(lastProofMs, ofNode.servingSinceMs + observationMs + ofNode.leaseTtlMs);
        }
    }

    /** Returns true if the node has survived one of its shards for this long. Only its lease shows that, one TTL later. */
    boolean hasServedFor(String nodeId, long durationMs) {
        Usage ofNode = usage(nodeId);
        return ofNode.servingSinceMs != Long.MAX_VALUE
                && waiting.isOver(ofNode.servingSinceMs, durationMs + ofNode.leaseTtlMs);
    }

    /** Returns true if the node serves a shard, or owns one that has not failed there. */
    boolean hasShardsThatWork(String nodeId) {
        return usage(nodeId).owned > usage(nodeId).failed;
    }

    private boolean isFailing(String nodeId) {
        return owners.eligibility(nodeId).failure() != null;
    }

    boolean isOnProbation(String nodeId) {
        return isFailing(nodeId) || unproven.contains(nodeId);
    }

    /** Returns true if the node's shards belong in a cluster with a better rank. */
    boolean isOutranked(String nodeId) {
        return outranked.contains(nodeId);
    }

    /** Returns true if the node counts when the fair shares are computed, provided that it is eligible. */
    boolean hasShare(String nodeId) {
        return !isOutranked(nodeId) && (!isOnProbation(nodeId) || usage(nodeId).owned > 0);
    }

    /** Returns when a worker last ended its probation after a crash, Unix ms; 0 if none has. */
    long lastProofMs() {
        return lastProofMs;
    }

    /** Returns the eligible nodes that have not failed, in groups of equal rank, the best first. */
    List<List<String>> healthyGroups() {
        Comparator<NodeInfo> order = byCluster.thenComparing(node -> unproven.contains(node.id()));
        TreeMap<NodeInfo, List<String>> groups = new TreeMap<>(order);
        eligible.stream()
                .filter(node -> !isFailing(node.id()))
                .forEach(node ->
                        groups.computeIfAbsent(node, _ -> new ArrayList<>()).add(node.id()));
        return List.copyOf(groups.values());
    }

    /**
     * Returns the proven and the unproven nodes together, if the proven ones alone would get more than twice their
     * share, and otherwise none. Unproven nodes whose last worker crashed do not count.
     */
    List<String> nodesIfMostAreUnproven() {
        List<NodeInfo> nodes = usableNodes()
                .filter(node ->
                        !unproven.contains(node.id()) || !owners.departures().hasCrashed(node.id()))
                .toList();
        double provenSurplus = nodes.stream()
                .mapToDouble(node -> unproven.contains(node.id()) ? -node.weight() : node.weight())
                .sum();
        return provenSurplus < 0 ? nodes.stream().map(NodeInfo::id).toList() : List.of();
    }

    List<String> failingNodes() {
        return eligible.stream().map(NodeInfo::id).filter(this::isFailing).toList();
    }

    /** Returns the nodes on probation that should now get one shard. The longer one has failed, the longer it waits. */
    List<String> dueForTrial() {
        return eligible.stream()
                .map(NodeInfo::id)
                .filter(id -> !isOutranked(id) && usage(id).pending == 0)
                .filter(id -> {
                    WorkerFailure failure = owners.eligibility(id).failure();
                    return failure == null
                            ? unproven.contains(id)
                                    && usage(id).owned == 0
                                    && waiting.isOver(lastEarlyCrashMs, RETRY_AFTER_CRASH_MS)
                            : isRetryDue(failure);
                })
                .toList();
    }

    /** Returns the failing nodes that have too few shards to tell whether they would still fail. */
    List<String> inconclusiveNodes() {
        return failingNodes().stream()
                .filter(id -> usage(id).pending == usage(id).failed && usage(id).failed <= INCONCLUSIVE_FAILURES_MAX)
                .toList();
    }

    private boolean isRetryDue(WorkerFailure failure) {
        long lastMs = Times.unixMs(failure.getLastAt());
        long waitMsMin = failure.getTimedOut() ? RETRY_AFTER_TIMEOUT_MS : RETRY_MS;
        return waiting.isOver(
                lastMs,
                Math.clamp(lastMs - Times.unixMs(failure.getFirstAt()), waitMsMin, RETRY_FACTOR_MAX * waitMsMin));
    }
}
