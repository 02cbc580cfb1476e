package io.meshkit.domain.rebalance;

import static io.meshkit.domain.peers.PeerKind.PEER;

import com.google.protobuf.Message;
import io.meshkit.domain.shards.Eligibility;
import io.meshkit.domain.shards.OwnerEligibility;
import io.meshkit.domain.shards.ShardFailures;
import io.meshkit.domain.shards.ShardHolders;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.MoveShardsRequest;
import io.meshkit.v1.MoveShardsRequest.Assignment;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WorkerFailure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Decides which shards get another owner at once, without a plan: those that have no eligible owner, those that their
 * owner fails to start, and those in a cluster that another one outranks. It also clears holders whose lease has ended,
 * and leaders that are departing. Each command has the reason of its assignments, for the audit history. Not thread-safe.
 */
final class Assignments {
    /** How long to wait for more workers after one registers, before assigning new shards or planning moves. */
    static final long WORKER_WAIT_MS = 2_000;

    private final StoreView view;
    private final NamespaceSnapshot snapshot;
    private final Balancer balancer;
    private final Trials trials;
    private final SuspectShards suspects;
    private final List<List<String>> healthyGroups;
    private final List<String> failingNodes;
    private final boolean lacksProvenWorkers;

    /** The failing nodes that may still get a shard that is failing elsewhere, by the time of their last failure. */
    private final List<String> inconclusive;

    private final TreeMap<String, List<Assignment>> assignmentsByReason = new TreeMap<>();

    /** Each leaving worker allows one trial at a time, because a crash loop brings new workers faster than leases expire. */
    private long trialsLeft;

    private Assignments(StoreView view, NamespaceSnapshot snapshot, Balancer balancer) {
        this.view = view;
        this.snapshot = snapshot;
        this.balancer = balancer;
        this.trials = snapshot.trials();
        this.suspects = new SuspectShards(snapshot);
        this.healthyGroups = snapshot.ranking().healthyGroups();
        this.failingNodes = snapshot.ranking().failingNodes();
        this.lacksProvenWorkers = snapshot.ranking().lacksProvenWorkers();
        this.inconclusive = new ArrayList<>(failingNodes.stream()
                .filter(trials::isInconclusive)
                .sorted(Comparator.comparingLong(trials::lastFailureMs))
                .toList());
        this.trialsLeft = snapshot.shards().stream()
                        .filter(snapshot::needsOwner)
                        .map(ShardLoad::owner)
                        .distinct()
                        .count()
                - trials.countInProgress();
    }

    /** Returns the commands to propose, and applies their assignments to the balancer. */
    static List<Message> compute(StoreView view, NamespaceSnapshot snapshot, Balancer balancer) {
        return new Assignments(view, snapshot, balancer).compute();
    }

    private List<Message> compute() {
        List<ShardLoad> unownedSuspects = new ArrayList<>();
        for (ShardLoad shard : snapshot.shards()) {
            boolean needsOwner = snapshot.needsOwner(shard);
            if (suspects.isSuspect(shard)
                    && shard.holder().isEmpty()
                    && (needsOwner || snapshot.hasExpiredHolder(shard))) {
                unownedSuspects.add(shard);
            } else if (!needsOwner) {
                add(shard, betterOwner(shard), 0);
            } else if (isUrgent(shard) || haveWorkersSettled()) {
                add(shard, nextOwner(shard), 0);
            }
        }
        TreeMap<String, String> owners = suspects.assign(unownedSuspects, balancer);
        unownedSuspects.forEach(
                shard -> add(shard, owners.getOrDefault(shard.id(), ""), suspects.newQuarantineMs(shard)));

        List<Message> requests = new ArrayList<>();
        assignmentsByReason.forEach((reason, assignments) -> assignments.stream()
                .gather(Gatherers.windowFixed(DomainLimits.SHARDS_PER_COMMAND_MAX))
                .forEach(batch -> requests.add(MoveShardsRequest.newBuilder()
                        .setOptions(MutationOptions.newBuilder().setReason(reason))
                        .setNamespace(snapshot.namespace())
                        .addAllAssignments(batch)
                        .build())));
        return requests;
    }

    /** A shard that has never had an owner can wait for more workers. */
    private static boolean isUrgent(ShardLoad shard) {
        return shard.epoch() != 0 && !(shard.isNew() && shard.owner().isEmpty());
    }

    private boolean haveWorkersSettled() {
        return !snapshot.owners().ownersAreWorkers()
                || snapshot.waiting().isOver(snapshot.newestWorkerMs(), WORKER_WAIT_MS);
    }

    private void add(ShardLoad shard, String owner, long quarantineMs) {
        boolean changesOwner = !owner.equals(shard.owner());
        if (!changesOwner && quarantineMs == 0 && !snapshot.hasExpiredHolder(shard) && !snapshot.needsLeader(shard)) {
            return;
        }
        Assignment.Builder assignment = Assignment.newBuilder()
                .setShardId(shard.id())
                .setOwnerEpoch(shard.epoch())
                .setOwnerNodeId(owner)
                .setPreempts(changesOwner && !snapshot.needsOwner(shard));
        if (quarantineMs > 0) {
            assignment.setQuarantine(Times.duration(quarantineMs));
        }
        assignmentsByReason
                .computeIfAbsent(reason(shard, changesOwner, quarantineMs > 0), _ -> new ArrayList<>())
                .add(assignment.build());
    }

    private String reason(ShardLoad shard, boolean changesOwner, boolean isQuarantined) {
        String failedNode = shard.failure().getNodeId();
        if (isQuarantined) {
            return "quarantined as the cause of the crash of worker " + failedNode;
        }
        if (suspects.isSuspect(shard) && shard.holder().isEmpty()) {
            return "tried in a small group, because it may have caused the crash of worker " + failedNode;
        }
        if (snapshot.hasCrashedHolder(shard)) {
            return "the lease of worker " + failedNode + " has expired";
        }
        if (!changesOwner) {
            return snapshot.hasExpiredHolder(shard)
                    ? "its holder has stopped"
                    : "its leader " + shard.leader() + " is leaving";
        }
        if (shard.owner().isEmpty()) {
            return "it had no owner";
        }
        String eviction = snapshot.owners().eligibility(shard.owner()).evictionReason();
        if (eviction != null
                && snapshot.nodeInfo(shard.owner()).leaseTtlMs() == 0
                && snapshot.owners().departures().hasCrashed(shard.owner())) {
            return "the lease of worker " + shard.owner() + " has expired";
        }
        if (eviction != null) {
            return "its owner " + shard.owner() + " " + Eligibility.explain(eviction);
        }
        if (isAwaited(shard.owner())) {
            return "worker " + shard.owner() + " stopped before it took the shard over";
        }
        return shard.hasFailedOnOwner()
                ? "worker " + shard.owner() + " failed to start it"
                : "another cluster ranks above that of its owner " + shard.owner();
    }

    /**
     * Chooses a new owner. If no node is available, the current owner stays, unless it is gone or quarantined. In
     * manual mode, a shard is reassigned only if its owner is draining with a handover.
     */
    private String nextOwner(ShardLoad shard) {
        Peer peer = shard.owner().isEmpty() ? null : PEER.get(view, PEER.ref(shard.owner()));
        if (!snapshot.policy().isManual() || (peer != null && peer.getHandsOver())) {
            String owner = backToHolder(shard).orElseGet(() -> shard.isServed() ? handOver(shard) : place(shard));
            if (owner != null) {
                return owner;
            }
        }
        return peer == null || peer.getStatus() == PeerStatus.PEER_STATUS_LEFT || peer.getQuarantined()
                ? ""
                : shard.owner();
    }

    /** Chooses the owner of a shard that is being served, and that can therefore wait for a short trial. */
    private @Nullable String handOver(ShardLoad shard) {
        BalancedPeer best = balancer.assign(shard);
        if (best == null) {
            return firstOf(healthyGroups, shard);
        }
        if (!trials.isOnTrial(best.id())) {
            return best.id();
        }
        if (trialsLeft > 0 && trials.admit(best.id())) {
            trialsLeft--;
            return best.id();
        }
        if (trials.endsSoon(best.id())) {
            return shard.owner();
        }
        // A rollout can replace workers faster than they prove themselves, and the last old one would get all shards.
        if (!trials.isDistrusted(best.id()) || (lacksProvenWorkers && !trials.isFailing(best.id()))) {
            return best.id();
        }
        balancer.distribution().remove(shard, balancer.distribution().indexOf(best.id()));
        return firstOf(healthyGroups, shard);
    }

    /** Chooses the owner of a shard that nobody serves. It has nothing to lose even on a failing worker. */
    private @Nullable String place(ShardLoad shard) {
        BalancedPeer best = trials.hasDistrusted() ? null : balancer.assign(shard);
        String owner = best != null ? best.id() : firstOf(healthyGroups, shard);
        return owner != null ? owner : firstOf(List.of(failingNodes), shard);
    }

    /** Gives the shard to a node other than its owner, from the first group that can take it. */
    private @Nullable String firstOf(List<List<String>> groups, ShardLoad shard) {
        for (List<String> group : groups) {
            BalancedPeer node = balancer.assign(
                    shard,
                    group.stream().filter(id -> !id.equals(shard.owner())).toList());
            if (node != null) {
                return node.id();
            }
        }
        return null;
    }

    /** Returns the node that should take the shard from an eligible owner, or that owner. */
    private String betterOwner(ShardLoad shard) {
        String owner = null;
        if (snapshot.policy().isManual()) {
            return shard.owner();
        } else if (shard.hasFailedOnOwner()) {
            owner = backToHolder(shard).orElseGet(() -> afterFailedStart(shard));
        } else if (shard.isServed() && isAwaited(shard.owner())) {
            owner = backToHolder(shard).orElseGet(() -> handOver(shard));
        } else if (snapshot.hasExpiredHolder(shard) && trials.hasJustCrashedEarly(shard)) {
            // The process that has restarted with the same id must not get the shard back.
            owner = firstOf(
                    healthyGroups.stream()
                            .filter(group -> !trials.isDistrusted(group.getFirst()))
                            .toList(),
                    shard);
        } else if (snapshot.ranking().isOutranked(shard.owner()) && haveWorkersSettled()) {
            // A spread group would otherwise count the shard against itself.
            int ownerIndex = balancer.distribution().indexOf(shard.owner());
            if (!shard.group().isEmpty()) {
                balancer.distribution().remove(shard, ownerIndex);
            }
            BalancedPeer node = balancer.assign(shard);
            if (node == null && !shard.group().isEmpty()) {
                balancer.distribution().add(shard, ownerIndex);
            }
            owner = node == null || (trials.isFailing(node.id()) && !trials.admit(node.id())) ? null : node.id();
        }
        return owner == null ? shard.owner() : owner;
    }

    private boolean isAwaited(String nodeId) {
        return snapshot.owners().eligibility(nodeId).awaitedUntilMs() != 0;
    }

    /** A shard that has not left its former owner yet stays there if it may, because that costs nothing. */
    private Optional<String> backToHolder(ShardLoad shard) {
        String holder = shard.holder();
        boolean mayStay = shard.isServed()
                && !holder.equals(shard.owner())
                && balancer.distribution().indexOf(holder) >= 0
                && snapshot.owners().eligibility(holder).refusal() == null;
        return Optional.ofNullable(mayStay ? firstOf(List.of(List.of(holder)), shard) : null);
    }

    /** The owner retries the shard during its back-off. Meanwhile the others report their failures, if they have any. */
    private @Nullable String afterFailedStart(ShardLoad shard) {
        WorkerFailure ofOwner = snapshot.owners().eligibility(shard.owner()).failure();
        boolean ownerFailsOthers = ofOwner != null && !ofOwner.getShardId().equals(shard.id());
        int failures = shard.failure().getCount();
        if (!snapshot.waiting().isOver(shard.failedAtMs(), FailureBackoff.ofShard(ownerFailsOthers ? 1 : failures))) {
            return null;
        }
        for (List<String> group : healthyGroups) {
            List<String> settled = group.stream().filter(this::hasLongRecovered).toList();
            String owner = firstOf(List.of(settled), shard);
            if (owner != null || settled.size() < group.size()) {
                return owner;
            }
        }
        // All others are failing too. A shard that tried them as quickly would circle during an outage.
        if (!snapshot.waiting()
                .isOver(shard.failedAtMs(), FailureBackoff.ofShard(failures + ShardFailures.COINCIDENCES_MAX + 1))) {
            return null;
        }
        String owner = firstOf(inconclusive.stream().map(List::of).toList(), shard);
        inconclusive.remove(owner);
        return owner;
    }

    /** After a common outage, the first worker to recover must not take the shards that the others will retry soon. */
    private boolean hasLongRecovered(String nodeId) {
        NodeInfo node = snapshot.nodeInfo(nodeId);
        return snapshot.waiting().isOver(node.recoveredAtMs(), FailureBackoff.MIN_MS + node.leaseTtlMs());
    }

    /**
     * Returns true if a proposed assignment is still valid when it is applied: it gives the shard an eligible owner or
     * none, quarantines it, or clears an expired holder or a departing leader.
     */
    static boolean isNeeded(StoreView view, OwnerEligibility owners, Shard shard, Assignment assignment) {
        String owner = assignment.getOwnerNodeId();
        if (owner.equals(shard.getOwnerNodeId())) {
            return (shard.hasHolder() && !ShardHolders.isHeld(view, shard))
                    || isLeaderLeaving(owners, shard.getLeaderId())
                    || (assignment.hasQuarantine() && !shard.getLastFailure().hasQuarantine());
        }
        boolean mayMove = assignment.getPreempts()
                || shard.getOwnerNodeId().isEmpty()
                || owners.eligibility(shard.getOwnerNodeId()).evictionReason() != null;
        return mayMove && (owner.isEmpty() || owners.eligibility(owner).refusal() == null);
    }

    static boolean isLeaderLeaving(OwnerEligibility owners, String leader) {
        return !leader.isEmpty() && owners.isLeaving(leader);
    }
}
