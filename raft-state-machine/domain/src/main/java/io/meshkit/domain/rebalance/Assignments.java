package io.meshkit.domain.rebalance;

import static io.meshkit.domain.peers.PeerKind.PEER;

import com.google.protobuf.Message;
import io.meshkit.domain.shards.OwnerEligibility;
import io.meshkit.domain.shards.ShardFailures;
import io.meshkit.domain.shards.ShardHolders;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.MoveShardsRequest;
import io.meshkit.v1.MoveShardsRequest.Assignment;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WorkerFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which shards get another owner at once, without a plan: those that have no eligible owner, those that their
 * owner fails to start, and those in a cluster that another one outranks. It also clears holders whose lease has ended,
 * and leaders that are departing. Not thread-safe.
 */
final class Assignments {
    /** How long to wait for more workers after one registers, before assigning new shards or planning moves. */
    static final long WORKER_WAIT_MS = 2_000;
    /** A worker retries a shard for this long. Meanwhile the others report their failures, if they have any. */
    private static final long RETRY_IN_PLACE_MS = 5_000;
    /** The least time between the moves of a shard that is unlikely to start on the next worker either. */
    private static final long SLOW_MOVE_MS = 60_000;

    private static final int SLOW_MOVE_DOUBLINGS_MAX = 2;
    /** After a common outage, the first worker to recover must not take the shards that the others will retry soon. */
    private static final long RECOVERY_WAIT_MS = 15_000;

    private final StoreView view;
    private final NamespaceSnapshot snapshot;
    private final Balancer balancer;
    private final SuspectShards suspects;
    private final List<List<String>> healthyGroups;
    private final List<String> nodesIfMostAreUnproven;
    private final List<String> failingNodes;
    /** The failing nodes that may still get a shard with which to prove themselves. */
    private final TreeSet<String> dueForTrial;

    /** The failing nodes that may still get a shard that is failing elsewhere. */
    private final TreeSet<String> inconclusive;

    private final List<MoveShardsRequest.Builder> requests = new ArrayList<>();

    private Assignments(StoreView view, NamespaceSnapshot snapshot, Balancer balancer) {
        this.view = view;
        this.snapshot = snapshot;
        this.balancer = balancer;
        this.suspects = new SuspectShards(snapshot);
        this.healthyGroups = snapshot.ranking().healthyGroups();
        this.nodesIfMostAreUnproven = snapshot.ranking().nodesIfMostAreUnproven();
        this.failingNodes = snapshot.ranking().failingNodes();
        this.dueForTrial = new TreeSet<>(snapshot.ranking().dueForTrial());
        dueForTrial.retainAll(new TreeSet<>(failingNodes));
        this.inconclusive = new TreeSet<>(snapshot.ranking().inconclusiveNodes());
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
        TreeMap<String, String> trials = suspects.assign(unownedSuspects, balancer);
        unownedSuspects.forEach(
                shard -> add(shard, trials.getOrDefault(shard.id(), ""), suspects.newQuarantineMs(shard)));
        return requests.stream().<Message>map(MoveShardsRequest.Builder::build).toList();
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
        if (requests.isEmpty() || requests.getLast().getAssignmentsCount() == DomainLimits.SHARDS_PER_COMMAND_MAX) {
            requests.add(MoveShardsRequest.newBuilder().setNamespace(snapshot.namespace()));
        }
        Assignment.Builder assignment = Assignment.newBuilder()
                .setShardId(shard.id())
                .setOwnerEpoch(shard.epoch())
                .setOwnerNodeId(owner)
                .setPreempts(changesOwner && !snapshot.needsOwner(shard));
        if (quarantineMs > 0) {
            assignment.setQuarantine(Times.duration(quarantineMs));
        }
        requests.getLast().addAssignments(assignment);
    }

    /**
     * Chooses a new owner. If no node is available, the current owner stays, unless it is gone or quarantined. In
     * manual mode, a shard is reassigned only if its owner is draining with a handover.
     */
    private String nextOwner(ShardLoad shard) {
        Peer peer = shard.owner().isEmpty() ? null : PEER.get(view, PEER.ref(shard.owner()));
        if (!snapshot.policy().isManual() || (peer != null && peer.getHandsOver())) {
            Node node = backToHolder(shard).or(() -> includingUnproven(shard)).orElseGet(() -> balancer.assign(shard));
            for (int i = 0; node == null && i < healthyGroups.size(); i++) {
                node = balancer.assign(shard, healthyGroups.get(i));
            }
            if (node == null && suspects.mayGoToFailingNode(shard)) {
                // An idle shard has nothing to lose on a failing worker.
                node = shard.isServed() ? assignOnce(shard, dueForTrial) : balancer.assign(shard, failingNodes);
            }
            if (node != null) {
                return node.id();
            }
        }
        return peer == null || peer.getStatus() == PeerStatus.PEER_STATUS_LEFT || peer.getQuarantined()
                ? ""
                : shard.owner();
    }

    /** Returns the node that should take the shard from an eligible owner, or that owner. */
    private String betterOwner(ShardLoad shard) {
        Node node = null;
        if (snapshot.policy().isManual()) {
            return shard.owner();
        } else if (shard.hasFailedOnOwner()) {
            node = backToHolder(shard).orElseGet(() -> isMoveDue(shard) ? afterFailure(shard) : null);
        } else if (snapshot.ranking().isOutranked(shard.owner()) && haveWorkersSettled()) {
            // A spread group would otherwise count the shard against itself.
            int ownerIndex = balancer.distribution().indexOf(shard.owner());
            if (!shard.group().isEmpty()) {
                balancer.distribution().remove(shard, ownerIndex);
            }
            node = balancer.assign(shard);
            if (node == null && !shard.group().isEmpty()) {
                balancer.distribution().add(shard, ownerIndex);
            }
        }
        return node == null ? shard.owner() : node.id();
    }

    /** A shard that has not left its former owner yet stays there if it may, because that costs nothing. */
    private Optional<Node> backToHolder(ShardLoad shard) {
        String holder = shard.holder();
        boolean mayStay = shard.isServed()
                && !holder.equals(shard.owner())
                && balancer.distribution().indexOf(holder) >= 0
                && snapshot.owners().eligibility(holder).refusal() == null;
        return Optional.ofNullable(mayStay ? balancer.assign(shard, List.of(holder)) : null);
    }

    /**
     * A rollout can replace workers faster than they prove themselves, and the last old worker would end up with all
     * shards. The shards of a worker that has crashed early still go to the proven ones.
     */
    private Optional<Node> includingUnproven(ShardLoad shard) {
        boolean mayRisk = shard.isServed() || !ShardFailures.isEarlyCrash(shard.failure());
        return Optional.ofNullable(mayRisk ? balancer.assign(shard, nodesIfMostAreUnproven) : null);
    }

    private boolean isMoveDue(ShardLoad shard) {
        WorkerFailure ofOwner = snapshot.owners().eligibility(shard.owner()).failure();
        boolean ownerFailsOthers = ofOwner != null && !ofOwner.getShardId().equals(shard.id());
        if (ShardFailures.failsEverywhere(shard.failure()) && !ownerFailsOthers) {
            return isSlowMoveDue(shard);
        }
        // A worker that was already failing has had its retries.
        long sinceMs = ofOwner == null || shard.failure().getCount() > 1
                ? shard.failedAtMs()
                : Math.min(shard.failedAtMs(), Times.unixMs(ofOwner.getFirstAt()));
        return snapshot.waiting().isOver(sinceMs, RETRY_IN_PLACE_MS);
    }

    private boolean isSlowMoveDue(ShardLoad shard) {
        int doublings = Math.clamp(shard.failure().getCount() - 2, 0, SLOW_MOVE_DOUBLINGS_MAX);
        return snapshot.waiting().isOver(shard.failedAtMs(), SLOW_MOVE_MS << doublings);
    }

    private @Nullable Node afterFailure(ShardLoad shard) {
        for (List<String> group : healthyGroups) {
            List<String> others =
                    group.stream().filter(id -> !id.equals(shard.owner())).toList();
            List<String> settled = others.stream()
                    .filter(id ->
                            snapshot.waiting().isOver(snapshot.nodeInfo(id).recoveredAtMs(), RECOVERY_WAIT_MS))
                    .toList();
            Node node = balancer.assign(shard, settled);
            if (node != null || settled.size() < others.size()) {
                return node;
            }
        }
        return inconclusive.isEmpty() || !isSlowMoveDue(shard) ? null : assignOnce(shard, inconclusive);
    }

    /** Gives the shard to one of the nodes other than its owner, and removes that node from them. */
    private @Nullable Node assignOnce(ShardLoad shard, TreeSet<String> nodes) {
        Node node = balancer.assign(
                shard, nodes.stream().filter(id -> !id.equals(shard.owner())).toList());
        if (node != null) {
            nodes.remove(node.id());
        }
        return node;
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
