package io.meshkit.domain.rebalance;

import static io.meshkit.domain.peers.PeerKind.PEER;

import io.meshkit.api.ServiceRules;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.placement.Candidate;
import io.meshkit.domain.placement.PlacementLabels;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.shards.OwnerEligibility;
import io.meshkit.domain.shards.ShardHolders;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.domain.validation.Times;
import io.meshkit.domain.workers.WorkerKind;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.SimulatedLoad;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The input to rebalancing for one namespace, read from the store: its shards, its rebalance policy, and the nodes
 * (peers) that own shards or are eligible to. Depending on the policy, the eligible nodes are those that run a worker
 * process for the namespace, or those that the policy selects.
 *
 * <p>A shard's owner is the node to which it is assigned, and its holder is the worker that is working on it.
 * {@link #balancer} creates the algorithm that computes moves from this data. Not thread-safe.
 */
final class NamespaceSnapshot {
    // Estimates of the heap, including the balancer's structures, and excluding the characters of strings.
    private static final int SHARD_BYTES = 144;
    private static final int SHARED_TEXT_BYTES = 256;
    private static final int NODE_BYTES = 640;

    private final ReadMemory memory;
    private final Map<String, String> sharedTexts = new LinkedHashMap<>();
    private final StoreView view;
    private final String namespace;
    private final OwnerEligibility owners;
    private final EffectivePolicy policy;
    private final boolean usesNamespaceLabel;
    private final List<ShardLoad> shards = new ArrayList<>();
    /** The ids of shards whose recorded holder has lost its lease. */
    private final TreeSet<String> expiredHolderShardIds = new TreeSet<>();

    private final TreeMap<String, NodeInfo> nodeInfoById = new TreeMap<>();
    private final TreeMap<String, Node> nodes = new TreeMap<>();
    /** Caches, by node id, whether a node must give up leading its shards. */
    private final TreeMap<String, Boolean> leaderLeaving = new TreeMap<>();

    private final TreeMap<String, Integer> unservedByOwner = new TreeMap<>();
    private int unownedActiveShards;
    /** Of the shards whose holder is not their owner, the one that has been unchanged the longest. */
    private @Nullable ShardLoad oldestHandover;

    private long oldestHandoverMs = Long.MAX_VALUE;
    /** When each worker registered, Unix ms, by node id. */
    private final TreeMap<String, Long> workerSinceMs = new TreeMap<>();

    private long newestWorkerMs;

    /**
     * A node as read from the store, before its health is evaluated.
     *
     * @param capacity 0 if there is no limit
     * @param isCandidate true if it has a worker or the policy selects it; false if it merely owns shards
     */
    private record NodeInfo(
            String region,
            String zone,
            Optional<PeerHealth> health,
            double weight,
            double capacity,
            boolean isCandidate) {}

    private NamespaceSnapshot(StoreView view, String namespace, ReadMemory memory) {
        this.memory = memory;
        this.view = view;
        this.namespace = namespace;
        this.owners = new OwnerEligibility(view, namespace);
        this.policy = EffectivePolicy.of(owners.policy());
        this.usesNamespaceLabel = FeatureLevel.of(StateRows.read(view)) >= FeatureLevel.REFERENCES;
    }

    static NamespaceSnapshot read(StoreView view, String namespace, ReadMemory memory) {
        NamespaceSnapshot snapshot = new NamespaceSnapshot(view, namespace, memory);
        snapshot.readShards();
        if (snapshot.owners.ownersAreWorkers()) {
            snapshot.readWorkers();
        } else {
            snapshot.readPeers();
        }
        // Add the current owners that are not candidates; they get no new shards.
        for (ShardLoad shardLoad : snapshot.shards) {
            if (!shardLoad.owner().isEmpty() && !snapshot.nodeInfoById.containsKey(shardLoad.owner())) {
                snapshot.addPeer(shardLoad.owner(), false);
            }
        }
        snapshot.buildNodes();
        return snapshot;
    }

    String namespace() {
        return namespace;
    }

    OwnerEligibility owners() {
        return owners;
    }

    EffectivePolicy policy() {
        return policy;
    }

    List<ShardLoad> shards() {
        return shards;
    }

    boolean hasExpiredHolder(ShardLoad shardLoad) {
        return expiredHolderShardIds.contains(shardLoad.id());
    }

    /** When the newest worker registered, Unix ms; 0 if there is none. */
    long newestWorkerMs() {
        return newestWorkerMs;
    }

    /** Counts, by owner, the active shards that are assigned to an eligible worker and have no holder. */
    NavigableMap<String, Integer> unservedByOwner() {
        return unservedByOwner;
    }

    int unownedActiveShards() {
        return unownedActiveShards;
    }

    /** Returns a shard that is being handed over, and has not changed for longer than the move timeout. */
    Optional<ShardLoad> overdueHandover(long nowMs) {
        return Optional.ofNullable(oldestHandover).filter(_ -> nowMs - oldestHandoverMs > policy.moveTimeoutMs());
    }

    boolean hasWorkerRegisteredAfter(String nodeId, long timeMs) {
        return workerSinceMs.getOrDefault(nodeId, 0L) > timeMs;
    }

    /** Returns the workers that registered before the given time and hold a shard. */
    Set<String> holdersRegisteredBefore(long timeMs) {
        return shards.stream()
                .map(ShardLoad::holder)
                .filter(holder -> workerSinceMs.getOrDefault(holder, Long.MAX_VALUE) < timeMs)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns true if the node's worker is gone although its peer has not deregistered, as after a crash. */
    boolean hasWorkerFailed(String nodeId) {
        if (!owners.ownersAreWorkers() || workerSinceMs.containsKey(nodeId)) {
            return false;
        }
        Peer peer = PEER.get(view, PEER.ref(nodeId));
        return peer != null
                && (peer.getStatus() != PeerStatus.PEER_STATUS_LEFT
                        || peer.getDown().getReason() == DownReason.DOWN_REASON_LEASE_EXPIRED);
    }

    /** Returns true if the shard has no owner, or one that must give it up. */
    boolean needsOwner(ShardLoad shardLoad) {
        return shardLoad.owner().isEmpty()
                || owners.eligibility(shardLoad.owner()).evictionReason() != null;
    }

    /** Returns true if the peer named as the shard's leader is departing and must be replaced. */
    boolean needsLeader(ShardLoad shardLoad) {
        return leaderLeaving.computeIfAbsent(shardLoad.leader(), leader -> Rebalancing.isLeaderLeaving(owners, leader));
    }

    /** Creates a balancer that starts from the current assignment. */
    Balancer balancer() {
        List<Node> result = List.copyOf(nodes.values());
        RebalancePolicy storedPolicy = policy.policy();
        return new Balancer(
                new ShardDistribution(result, shards),
                new PlacementPreferences(storedPolicy, namespace, result, shards.size()),
                storedPolicy);
    }

    /** Returns each node's current load, and its load in the proposed distribution. */
    List<SimulatedLoad> loads(ShardDistribution proposedDistribution) {
        TreeMap<String, SimulatedLoad.Builder> loads = new TreeMap<>();
        nodes.keySet().forEach(id -> loads.put(id, SimulatedLoad.newBuilder().setNodeId(id)));
        for (ShardLoad shardLoad : shards) {
            if (!shardLoad.owner().isEmpty()) {
                SimulatedLoad.Builder load = Objects.requireNonNull(loads.get(shardLoad.owner()));
                load.setCurrentShards(load.getCurrentShards() + 1)
                        .setCurrentCapacity(load.getCurrentCapacity() + shardLoad.load());
            }
        }
        double totalWeight = nodes.values().stream()
                .filter(Node::acceptsNewShards)
                .mapToDouble(Node::weight)
                .sum();
        List<SimulatedLoad> result = new ArrayList<>();
        loads.forEach((id, load) -> {
            int nodeIndex = proposedDistribution.indexOf(id);
            Node node = proposedDistribution.nodes().get(nodeIndex);
            result.add(load.setProposedShards(proposedDistribution.count(nodeIndex))
                    .setProposedCapacity(proposedDistribution.load(nodeIndex))
                    .setFairShards(node.acceptsNewShards() ? shards.size() * node.weight() / totalWeight : 0)
                    .build());
        });
        return result;
    }

    private void readShards() {
        ShardKind.SHARD.forEach(view, ShardKind.namespacePrefix(namespace), Integer.MAX_VALUE, shard -> {
            boolean isHeld = ShardHolders.isHeld(view, shard);
            if (shard.hasHolder() && !isHeld) {
                expiredHolderShardIds.add(shard.getShardId());
            }
            memory.hold(SHARD_BYTES + shard.getShardId().length());
            ShardLoad shardLoad = ShardLoad.of(shard, isHeld, this::shared);
            shards.add(shardLoad);
            if (shardLoad.owner().isEmpty() && shard.getStatus() == ShardStatus.SHARD_STATUS_ACTIVE) {
                unownedActiveShards++;
            }
            if (!isHeld
                    && owners.ownersAreWorkers()
                    && shard.getStatus() == ShardStatus.SHARD_STATUS_ACTIVE
                    && !needsOwner(shardLoad)) {
                unservedByOwner.merge(shardLoad.owner(), 1, Integer::sum);
            }
            if (isHeld && !shardLoad.holder().equals(shardLoad.owner())) {
                long changedMs = Times.unixMs(shard.getMeta().getUpdatedAt());
                if (changedMs < oldestHandoverMs) {
                    oldestHandover = shardLoad;
                    oldestHandoverMs = changedMs;
                }
            }
        });
    }

    private String shared(String text) {
        return sharedTexts.computeIfAbsent(text, _ -> {
            memory.hold(SHARED_TEXT_BYTES + ReadMemory.textBytes(text));
            return text;
        });
    }

    private void readWorkers() {
        WorkerKind.WORKER.forEach(view, WorkerKind.namespacePrefix(namespace), Integer.MAX_VALUE, worker -> {
            long sinceMs = Times.unixMs(worker.getLease().getGrantedAt());
            workerSinceMs.put(worker.getNodeId(), sinceMs);
            newestWorkerMs = Math.max(newestWorkerMs, sinceMs);
            Peer peer = PEER.get(view, PEER.ref(worker.getNodeId()));
            double weight = worker.getWeight() == 0 ? 1 : worker.getWeight();
            addNode(worker.getNodeId(), peer, weight, worker.getCapacity(), true);
        });
    }

    /**
     * Adds the peers that the policy selects. Without a label selector, these are the peers with the same role, cluster
     * and region as a current owner, so that shards stay in their region.
     */
    private void readPeers() {
        LabelSelector selector = LabelSelector.parseValidated(policy.policy().getPeerSelector());
        TreeSet<List<String>> ownerGroups = new TreeSet<>(Comparator.comparing(List::toString));
        if (selector == LabelSelector.ALL) {
            TreeSet<String> currentOwners = new TreeSet<>();
            shards.forEach(shardLoad -> currentOwners.add(shardLoad.owner()));
            for (String owner : currentOwners) {
                Peer peer = owner.isEmpty() ? null : PEER.get(view, PEER.ref(owner));
                if (peer != null) {
                    ownerGroups.add(peerGroup(peer).stream().map(this::shared).toList());
                }
            }
        }
        List<String> roles = policy.policy().getPeerRolesList();
        PEER.forEach(view, peer -> {
            if ((roles.isEmpty() || roles.contains(peer.getRole()))
                    && selector.matches(peer.getMeta().getLabelsMap())
                    && (ownerGroups.isEmpty() || ownerGroups.contains(peerGroup(peer)))) {
                addNode(peer.getId(), peer, PlacementLabels.weight(peer), PlacementLabels.capacity(peer), true);
            }
        });
    }

    /**
     * Returns the attributes that peers must share to replace each other. All worker peers have the same role, so the
     * namespace label is needed to tell applications apart.
     */
    private List<String> peerGroup(Peer peer) {
        String label = usesNamespaceLabel ? peer.getMeta().getLabelsOrDefault(ServiceRules.NAMESPACE_LABEL, "") : "";
        return List.of(peer.getRole(), peer.getClusterId(), peer.getRegion(), label);
    }

    private void addPeer(String id, boolean isCandidate) {
        Peer peer = PEER.get(view, PEER.ref(id));
        addNode(id, peer, peer == null ? 1 : PlacementLabels.weight(peer), 0, isCandidate);
    }

    private void addNode(String id, @Nullable Peer peer, double weight, double capacity, boolean isCandidate) {
        memory.hold(NODE_BYTES + id.length());
        Peer known = peer == null ? Peer.getDefaultInstance() : peer;
        Optional<PeerHealth> health = known.hasHealth() ? Optional.of(known.getHealth()) : Optional.empty();
        nodeInfoById.put(
                id,
                new NodeInfo(
                        shared(known.getRegion()), shared(known.getZone()), health, weight, capacity, isCandidate));
    }

    /** Builds the nodes. Health is relative to the other nodes, and poor health lowers a node's weight. */
    private void buildNodes() {
        RelativeHealth relativeHealth = RelativeHealth.of(nodeInfoById.values().stream()
                .flatMap(nodeInfo -> nodeInfo.health().stream())
                .toList());
        nodeInfoById.forEach((id, nodeInfo) -> {
            OwnerEligibility.Eligibility eligibility = owners.eligibility(id);
            // From 0 (overloaded) to 1 (healthy), so the weight below is at most halved.
            double health = relativeHealth.health(nodeInfo.health().orElse(PeerHealth.getDefaultInstance()));
            nodes.put(
                    id,
                    new Node(
                            new Candidate(id, nodeInfo.weight() * (1 + health) / 2, nodeInfo.region(), nodeInfo.zone()),
                            nodeInfo.capacity() == 0 ? Double.POSITIVE_INFINITY : nodeInfo.capacity(),
                            health,
                            nodeInfo.isCandidate() && eligibility.refusal() == null,
                            eligibility.evictionReason() == null));
        });
    }
}
