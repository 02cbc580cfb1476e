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
                .filter(shard -> suspicion(prime) - suspicion(shard) <= ShardFailures.COINCIDENCES_MAX)
                .count();
        // Only a new crash is judged, because later ones overwrite the evidence.
        if (snapshot.hasExpiredHolder(prime)
                && suspicion(prime) >= ShardFailures.COINCIDENCES_MAX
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
        return Math.max(Times.ms(crash.getSurvived()), ShardFailures.observationMs(crash)) + FailureBackoff.MIN_MS;
    }

    private static long survivedMs(ShardLoad shard) {
        return Times.ms(shard.failure().getSurvived());
    }

    /** Returns true if the shard may have caused its last crash. */
    boolean isSuspect(ShardLoad shard) {
        return suspectsById.containsKey(shard.id());
    }

    /** Returns how long to quarantine a suspect that has no owner, or 0. Each further crash lengthens it. */
    long newQuarantineMs(ShardLoad shard) {
        return causeIds.contains(shard.id()) ? FailureBackoff.ofQuarantine(suspicion(shard)) : 0;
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
        // A round is cheaper than a crash, so each worker tries its part in several rounds, and in more for a larger
        // one.
        long part = Math.ceilDiv(sameCount, nodes.size());
        long groupSize = Math.ceilDiv(part, Long.SIZE - Long.numberOfLeadingZeros(part));
        TreeSet<String> free = new TreeSet<>(witnesses(nodes, due.getFirst().failure()));
        suspects.stream().filter(this::isBeingObserved).forEach(shard -> free.remove(shard.owner()));
        TreeMap<String, Integer> given = new TreeMap<>();
        for (ShardLoad shard : due) {
            BalancedPeer node = free.isEmpty() ? null : balancer.assign(shard, free);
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
    private List<String> witnesses(List<String> nodes, ShardFailure crash) {
        Trials trials = snapshot.trials();
        List<String> proven = nodes.stream()
                .filter(node -> trials.hasSurvived(node, provenMs(crash)))
                .toList();
        if (!proven.isEmpty()) {
            return proven;
        }
        // A worker that has once failed to start a shard may be the only one that does not crash.
        Stream<String> failing = snapshot.ranking().failingNodes().stream()
                .filter(node -> !trials.isBackingOff(node) && trials.isInconclusive(node));
        return Stream.concat(
                        failing, nodes.stream().noneMatch(trials::hasShardsThatWork) ? nodes.stream() : Stream.empty())
                .toList();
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
