package io.meshkit.domain.rebalance;

import io.meshkit.domain.shards.ShardFailures;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ShardFailure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the shard that crashes its workers. The shards that were involved in repeated crashes get their owners in small
 * groups, one group at a time on each node, so that each further crash involves fewer of them. A shard is quarantined
 * only if it was the sole suspect in the crash of a worker that had been serving other shards well: otherwise the fault
 * may be the worker's. The quarantine ends by itself, in case the crashes had another cause.
 */
final class SuspectShards {
    /** The groups are just small enough to try all suspects in this many rounds. */
    private static final int ROUNDS = 4;

    private static final int SUSPICION_TO_QUARANTINE = 2;

    /** A shard that has been involved in this many more crashes than the other recent ones is the only suspect. */
    private static final int DECISIVE_LEAD = 4;

    private static final long QUARANTINE_MS = 600_000;

    /** It usually takes up to this many crashes to find the shard. Each further one doubles its quarantine. */
    private static final int CRASHES_TO_FIND = 4;

    private static final int QUARANTINE_DOUBLINGS_MAX = 7;

    /** Shards that were claimed within this time of each other count as started together. */
    private static final long TOGETHER_MS = 5_000;

    private static final long RESTART_MS = 30_000;

    private final NamespaceSnapshot snapshot;
    private final TreeMap<String, ShardLoad> suspectsById = new TreeMap<>();

    /** The suspects that explain their last crash. */
    private final TreeSet<String> causeIds = new TreeSet<>();

    SuspectShards(NamespaceSnapshot snapshot) {
        this.snapshot = snapshot;
        if (!snapshot.owners().assignsOwners()) {
            return;
        }
        // A crash is identified by the lease that expired.
        TreeMap<Long, List<ShardLoad>> shardsByCrash = new TreeMap<>();
        for (ShardLoad shard : snapshot.shards()) {
            if (shard.isActive() && shard.failure().getKind() == ShardFailure.Kind.CRASH) {
                shardsByCrash
                        .computeIfAbsent(shard.failure().getLeaseId(), _ -> new ArrayList<>())
                        .add(shard);
            }
        }
        shardsByCrash.values().forEach(this::examineCrash);
    }

    private void examineCrash(List<ShardLoad> shards) {
        ShardLoad prime = shards.stream()
                .filter(shard -> suspicion(shard) > 0)
                .max(Comparator.comparingInt(SuspectShards::suspicion).thenComparingLong(shard -> -survivedMs(shard)))
                .orElse(null);
        if (prime == null) {
            return;
        }
        // The worker had run well with the shards that it took much earlier.
        List<ShardLoad> recent = shards.stream()
                .filter(shard -> survivedMs(shard) < provenMs(prime.failure()))
                .toList();
        long alternatives = recent.stream()
                .filter(shard -> suspicion(prime) - suspicion(shard) < DECISIVE_LEAD)
                .count();
        // Only a new crash is judged, because later ones overwrite the evidence.
        if (snapshot.hasExpiredHolder(prime)
                && suspicion(prime) >= SUSPICION_TO_QUARANTINE
                && recent.size() < shards.size()
                && alternatives == 1) {
            causeIds.add(prime.id());
        }
        recent.stream().filter(shard -> suspicion(shard) > 0).forEach(shard -> suspectsById.put(shard.id(), shard));
    }

    private static int suspicion(ShardLoad shard) {
        return ShardFailures.suspicion(shard.failure());
    }

    /** Returns how long a worker must have served other shards, for its crash to tell against this one. */
    private static long provenMs(ShardFailure crash) {
        return Math.max(Times.ms(crash.getSurvived()), ShardFailures.observationMs(crash)) + TOGETHER_MS;
    }

    private static long survivedMs(ShardLoad shard) {
        return Times.ms(shard.failure().getSurvived());
    }

    /** Returns true if the shard may have caused its last crash. */
    boolean isSuspect(ShardLoad shard) {
        return suspectsById.containsKey(shard.id());
    }

    /** Returns how long to quarantine a suspect that has no owner, or 0. */
    long newQuarantineMs(ShardLoad shard) {
        if (!causeIds.contains(shard.id())) {
            return 0;
        }
        return QUARANTINE_MS << Math.clamp(shard.failure().getCount() - CRASHES_TO_FIND, 0, QUARANTINE_DOUBLINGS_MAX);
    }

    /**
     * Chooses owners for as many of the suspects as can be tried now, the least suspicious first.
     *
     * @return the owners by shard id
     */
    TreeMap<String, String> assign(List<ShardLoad> unowned, Balancer balancer) {
        TreeMap<String, String> owners = new TreeMap<>();
        List<List<String>> groups = snapshot.ranking().healthyGroups();
        List<String> nodes = groups.isEmpty() ? snapshot.ranking().failingNodes() : groups.getFirst();
        List<ShardLoad> due = unowned.stream()
                .filter(shard -> newQuarantineMs(shard) == 0 && !isInQuarantine(shard))
                .filter(shard -> !groups.isEmpty() || mayGoToFailingNode(shard))
                .sorted(Comparator.comparingInt(shard -> shard.failure().getCount()))
                .toList();
        if (due.isEmpty() || nodes.isEmpty()) {
            return owners;
        }
        int count = due.getFirst().failure().getCount();
        Collection<ShardLoad> suspects = suspectsById.values();
        long sameCount = suspects.stream()
                .filter(shard -> shard.failure().getCount() == count)
                .count();
        long groupSize = Math.ceilDiv(sameCount, (long) ROUNDS * nodes.size());
        TreeSet<String> free = new TreeSet<>(readyForTrial(nodes, due.getFirst().failure()));
        suspects.stream().filter(this::isBeingObserved).forEach(shard -> free.remove(shard.owner()));
        TreeMap<String, Integer> given = new TreeMap<>();
        for (ShardLoad shard : due) {
            Node node = free.isEmpty() ? null : balancer.assign(shard, free);
            if (node != null) {
                owners.put(shard.id(), node.id());
                if (given.merge(node.id(), 1, Integer::sum) >= groupSize
                        || shard.failure().getCount() > count) {
                    free.remove(node.id());
                }
            }
        }
        return owners;
    }

    /** Returns the nodes whose crash would tell against a suspect. While there are none, others may have to do. */
    private List<String> readyForTrial(List<String> nodes, ShardFailure crash) {
        OwnerRanking ranking = snapshot.ranking();
        List<String> proven = nodes.stream()
                .filter(node -> ranking.hasServedFor(node, provenMs(crash)))
                .toList();
        if (!proven.isEmpty()) {
            return proven;
        }
        // A worker that has once failed to start a shard may be the only one that does not crash.
        Stream<String> failing = ranking.dueForTrial().stream().filter(ranking.failingNodes()::contains);
        return Stream.concat(
                        failing, nodes.stream().noneMatch(ranking::hasShardsThatWork) ? nodes.stream() : Stream.empty())
                .toList();
    }

    /** A failed start replaces the record of a crash, so a shard first waits for the crashed worker to come back. */
    boolean mayGoToFailingNode(ShardLoad shard) {
        return !ShardFailures.isEarlyCrash(shard.failure())
                || snapshot.waiting().isOver(shard.failedAtMs(), RESTART_MS);
    }

    private boolean isInQuarantine(ShardLoad shard) {
        long quarantineMs = Times.ms(shard.failure().getQuarantine());
        return quarantineMs > 0 && !snapshot.waiting().isOver(shard.failedAtMs(), quarantineMs);
    }

    /** Returns true if a crash of the shard's owner would still count against the shard. */
    private boolean isBeingObserved(ShardLoad shard) {
        if (snapshot.needsOwner(shard) || snapshot.hasExpiredHolder(shard)) {
            return false;
        }
        // The time of a crash is known only to within the interval of the keep-alives.
        long keepAliveMs = snapshot.nodeInfo(shard.owner()).leaseTtlMs() / 3;
        return !shard.isServed()
                || !snapshot.waiting()
                        .isOver(shard.servingSinceMs(), ShardFailures.observationMs(shard.failure()) + keepAliveMs);
    }
}
