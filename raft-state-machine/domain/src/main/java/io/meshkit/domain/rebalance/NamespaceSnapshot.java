package io.meshkit.domain.rebalance;

import static io.meshkit.domain.peers.PeerKind.PEER;

import com.google.protobuf.Timestamp;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.placement.Candidate;
import io.meshkit.domain.placement.PlacementLabels;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.shards.Eligibility;
import io.meshkit.domain.shards.OwnerEligibility;
import io.meshkit.domain.shards.ShardHolders;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.domain.shards.Waiting;
import io.meshkit.domain.validation.Times;
import io.meshkit.domain.workers.WorkerKind;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.PendingRelease;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardFailure;
import io.meshkit.v1.ShardWorkState;
import io.meshkit.v1.SimulatedLoad;
import io.meshkit.v1.Worker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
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
    private static final int SHARD_BYTES = 160;
    private static final int FAILURE_BYTES = 256;
    private static final int SHARED_TEXT_BYTES = 256;
    private static final int NODE_BYTES = 896;

    private final ReadMemory memory;
    private final Map<String, String> sharedTexts = new LinkedHashMap<>();
    private final StoreView view;
    private final String namespace;
    private final OwnerEligibility owners;
    private final EffectivePolicy policy;
    private final List<ShardLoad> shards = new ArrayList<>();
    /** The shards whose recorded holder has lost its lease, and whether it has crashed. */
    private final TreeMap<String, Boolean> expiredHolders = new TreeMap<>();

    private final TreeMap<String, NodeInfo> nodeInfoById = new TreeMap<>();
    private final TreeMap<String, BalancedPeer> nodes = new TreeMap<>();
    /** Caches, by node id, whether a node must give up leading its shards. */
    private final TreeMap<String, Boolean> leaderLeaving = new TreeMap<>();
    /** Caches how many shards a node owns in all namespaces. */
    private final TreeMap<String, Integer> allShardsByNode = new TreeMap<>();

    private final Waiting waiting;
    private final OwnerRanking ranking;
    /** Of the shards whose holder is not their owner, the one whose handover is due first. */
    private @Nullable ShardLoad firstHandover;

    private long firstHandoverDueMs = Long.MAX_VALUE;
    private @Nullable PendingRelease oldestRelease;
    private long newestWorkerMs;

    /** Null unless the nodes come from a pool that was read for several namespaces. */
    private @Nullable SharedCandidates candidates;

    private NamespaceSnapshot(
            StoreView view, String namespace, long nowMs, ReadMemory memory, Consumer<NamespaceSnapshot> reader) {
        this.memory = memory;
        this.view = view;
        this.namespace = namespace;
        this.waiting = new Waiting(nowMs);
        this.owners = new OwnerEligibility(view, namespace, nowMs, FeatureLevel.of(StateRows.read(view)));
        this.policy = EffectivePolicy.of(owners.policy());
        reader.accept(this);
        this.ranking = new OwnerRanking(view, owners, List.copyOf(nodeInfoById.values()), shards, waiting);
        buildNodes();
    }

    static NamespaceSnapshot read(StoreView view, String namespace, long nowMs, ReadMemory memory) {
        return new NamespaceSnapshot(
                view, namespace, nowMs, memory, snapshot -> snapshot.readShardsAndNodes(snapshot::readPeers));
    }

    /**
     * Reads a snapshot that may lack idle peers, and is therefore good only for a status.
     *
     * @param idleMin how many idle peers to include even if the namespace has fewer shards
     */
    static NamespaceSnapshot readForStatus(
            StoreView view,
            String namespace,
            long nowMs,
            ReadMemory memory,
            int idleMin,
            Function<PeerPool, SharedCandidates> pools) {
        return new NamespaceSnapshot(
                view,
                namespace,
                nowMs,
                memory,
                snapshot -> snapshot.readShardsAndNodes(pool -> snapshot.addSample(pools.apply(pool), idleMin)));
    }

    /** Reads the peers of a pool, as any namespace that has it sees them. */
    static SharedCandidates readPool(StoreView view, String namespace, long nowMs, ReadMemory memory, PeerPool pool) {
        NamespaceSnapshot peers =
                new NamespaceSnapshot(view, namespace, nowMs, memory, snapshot -> snapshot.readPeers(pool));
        return SharedCandidates.of(peers.owners, peers.nodeInfoById, peers.nodes);
    }

    private void readShardsAndNodes(Consumer<PeerPool> peerReader) {
        readShards();
        if (owners.ownersAreWorkers()) {
            readWorkers();
        } else {
            peerReader.accept(peerPool());
        }
        // Add the current owners that are not candidates; they get no new shards.
        for (ShardLoad shardLoad : shards) {
            String owner = shardLoad.owner();
            if (!owner.isEmpty() && !nodeInfoById.containsKey(owner)) {
                Peer peer = PEER.get(view, PEER.ref(owner));
                addNode(owner, peer, peer == null ? 1 : PlacementLabels.weight(peer), 0, null, false);
                long awaitedUntilMs = owners.eligibility(owner).awaitedUntilMs();
                if (awaitedUntilMs != 0) {
                    waiting.until(awaitedUntilMs);
                }
            }
        }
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
        return expiredHolders.containsKey(shardLoad.id());
    }

    boolean hasCrashedHolder(ShardLoad shardLoad) {
        return expiredHolders.getOrDefault(shardLoad.id(), false);
    }

    OwnerRanking ranking() {
        return ranking;
    }

    /** Returns the time of this snapshot, and the waits that the decisions based on it have found. */
    Waiting waiting() {
        return waiting;
    }

    NodeInfo nodeInfo(String nodeId) {
        return Objects.requireNonNull(nodeInfoById.get(nodeId));
    }

    Trials trials() {
        return ranking.trials();
    }

    /** When a worker last registered, or became able to take more shards, Unix ms; 0 if there is none. */
    long newestWorkerMs() {
        return Math.max(newestWorkerMs, Math.max(trials().lastProofMs(), trials().lastBackoffEndMs()));
    }

    /** Returns a shard whose handover has made no progress for too long. */
    Optional<ShardLoad> overdueHandover(long nowMs) {
        return Optional.ofNullable(firstHandover).filter(_ -> nowMs > firstHandoverDueMs);
    }

    Optional<PendingRelease> oldestRelease() {
        return Optional.ofNullable(oldestRelease);
    }

    /** Returns true if the shard has no owner, or one that must give it up. */
    boolean needsOwner(ShardLoad shardLoad) {
        return shardLoad.owner().isEmpty()
                || owners.eligibility(shardLoad.owner()).evictionReason() != null;
    }

    /** Returns true if the peer named as the shard's leader is departing and must be replaced. */
    boolean needsLeader(ShardLoad shardLoad) {
        return leaderLeaving.computeIfAbsent(shardLoad.leader(), leader -> Assignments.isLeaderLeaving(owners, leader));
    }

    /** Creates a balancer that starts from the current assignment. */
    Balancer balancer() {
        List<BalancedPeer> result = NodeOrder.sorted(namespace, nodes.values());
        RebalancePolicy storedPolicy = policy.policy();
        return new Balancer(
                new ShardDistribution(result, shards, omittedWeight()),
                new PlacementPreferences(storedPolicy, namespace, List.copyOf(nodes.values()), shards.size()),
                storedPolicy,
                id -> allShardsByNode.computeIfAbsent(id, _ -> IndexScans.count(view, ShardKind.byOwnerPrefix(id))));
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
        if (isSample()) {
            loads.values().removeIf(load -> load.getCurrentShards() == 0);
        }
        double totalWeight = BalancedPeer.acceptingWeight(nodes.values()) + omittedWeight();
        List<SimulatedLoad> result = new ArrayList<>();
        loads.forEach((id, load) -> {
            int nodeIndex = proposedDistribution.indexOf(id);
            BalancedPeer node = proposedDistribution.nodes().get(nodeIndex);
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
            ShardFailure failure = shard.getLastFailure();
            if (shard.hasHolder() && !isHeld) {
                failure = ShardHolders.withoutEndedHolder(shard, owners.departures(), waiting.nowMs())
                        .getLastFailure();
                expiredHolders.put(
                        shard.getShardId(),
                        failure.getLeaseId() == shard.getHolder().getLeaseId());
            }
            memory.hold(SHARD_BYTES + shard.getShardId().length());
            if (failure.getKind() != ShardFailure.Kind.KIND_UNSPECIFIED) {
                memory.hold(FAILURE_BYTES + ReadMemory.textBytes(failure.getNodeId(), failure.getReason()));
            }
            ShardLoad shardLoad = ShardLoad.of(shard, isHeld, failure, this::shared);
            shards.add(shardLoad);
            if (isHeld && !shardLoad.holder().equals(shardLoad.owner())) {
                long dueMs = policy.handoverDueMs(shard);
                if (dueMs < firstHandoverDueMs) {
                    firstHandover = shardLoad;
                    firstHandoverDueMs = dueMs;
                }
                noteRelease(shard);
            }
        });
    }

    private void noteRelease(Shard shard) {
        Timestamp since = shard.getMeta().getUpdatedAt();
        ShardWorkState state = shard.getHolder().getState();
        if ((state == ShardWorkState.SHARD_WORK_STATE_RELEASING
                        || (state == ShardWorkState.SHARD_WORK_STATE_FAILED
                                && shard.getHolder().hasServingSince()))
                && (oldestRelease == null || Times.unixMs(since) < Times.unixMs(oldestRelease.getSince()))) {
            oldestRelease = PendingRelease.newBuilder()
                    .setShardId(shard.getShardId())
                    .setNodeId(shard.getHolder().getNodeId())
                    .setSince(since)
                    .build();
        }
    }

    private String shared(String text) {
        return sharedTexts.computeIfAbsent(text, _ -> {
            memory.hold(SHARED_TEXT_BYTES + ReadMemory.textBytes(text));
            return text;
        });
    }

    private void readWorkers() {
        WorkerKind.WORKER.forEach(view, WorkerKind.namespacePrefix(namespace), Integer.MAX_VALUE, worker -> {
            long sinceMs =
                    Math.max(Times.unixMs(worker.getLease().getGrantedAt()), Times.unixMs(worker.getRecoveredAt()));
            newestWorkerMs = Math.max(newestWorkerMs, sinceMs);
            Peer peer = PEER.get(view, PEER.ref(worker.getNodeId()));
            double weight = worker.getWeight() == 0 ? 1 : worker.getWeight();
            addNode(worker.getNodeId(), peer, weight, worker.getCapacity(), worker, true);
        });
    }

    /**
     * Returns the pool that the policy selects. Without a label selector, these are the peers with the same role, cluster
     * and region as a current owner, so that shards stay in their region.
     */
    private PeerPool peerPool() {
        TreeSet<PeerPool.Group> ownerGroups = PeerPool.Group.newSet();
        if (policy.policy().getPeerSelector().isBlank()) {
            for (String owner : currentOwners()) {
                Peer peer = PEER.get(view, PEER.ref(owner));
                if (peer != null && ownerGroups.add(PeerPool.Group.of(peer))) {
                    memory.hold(SHARED_TEXT_BYTES
                            + ReadMemory.textBytes(PeerPool.Group.of(peer).toString()));
                }
            }
        }
        return new PeerPool(
                policy.policy().toBuilder().clearNamespace().clearMeta().build(), List.copyOf(ownerGroups));
    }

    private TreeSet<String> currentOwners() {
        TreeSet<String> currentOwners = new TreeSet<>();
        shards.forEach(shardLoad -> currentOwners.add(shardLoad.owner()));
        currentOwners.remove("");
        return currentOwners;
    }

    private void readPeers(PeerPool pool) {
        pool.forEach(
                view,
                peer -> addNode(
                        peer.getId(), peer, PlacementLabels.weight(peer), PlacementLabels.capacity(peer), null, true));
    }

    private void addSample(SharedCandidates pool, int idleMin) {
        candidates = pool;
        TreeSet<String> ids = currentOwners();
        ids.addAll(pool.sample(ids.size() + Math.clamp(shards.size(), idleMin, SharedCandidates.IDLE_MAX)));
        for (String id : ids) {
            NodeInfo info = pool.infos().get(id);
            if (info != null) {
                memory.hold(NODE_BYTES);
                nodeInfoById.put(id, info);
                owners.copy(id, pool.owners());
                nodes.put(id, Objects.requireNonNull(pool.nodes().get(id)));
            }
        }
    }

    /** Returns true if some of the peers that may own shards are left out. */
    boolean isSample() {
        return candidates != null
                && candidates.order().size()
                        > nodeInfoById.values().stream()
                                .filter(NodeInfo::isCandidate)
                                .count();
    }

    private double omittedWeight() {
        return candidates != null && isSample()
                ? Math.max(0, candidates.acceptingWeight() - BalancedPeer.acceptingWeight(nodes.values()))
                : 0;
    }

    private void addNode(
            String id,
            @Nullable Peer peer,
            double weight,
            double capacity,
            @Nullable Worker worker,
            boolean isCandidate) {
        memory.hold(NODE_BYTES + id.length());
        Peer known = peer == null ? Peer.getDefaultInstance() : peer;
        nodeInfoById.put(
                id,
                new NodeInfo(
                        id,
                        shared(known.getRegion()),
                        shared(known.getZone()),
                        shared(known.getClusterId()),
                        known.hasHealth() ? Optional.of(known.getHealth()) : Optional.empty(),
                        weight,
                        capacity,
                        worker == null ? 0 : Times.ms(worker.getLease().getTtl()),
                        worker == null ? 0 : Times.unixMs(worker.getLease().getGrantedAt()),
                        worker == null ? 0 : Times.unixMs(worker.getRecoveredAt()),
                        isCandidate));
    }

    /** Builds the nodes. Health is relative to the other nodes, and poor health lowers a node's weight. */
    private void buildNodes() {
        RelativeHealth relativeHealth = RelativeHealth.of(nodeInfoById.values().stream()
                .flatMap(nodeInfo -> nodeInfo.health().stream())
                .toList());
        nodeInfoById.forEach((id, nodeInfo) -> {
            if (nodes.containsKey(id)) {
                return;
            }
            Eligibility eligibility = owners.eligibility(id);
            // From 0 (overloaded) to 1 (healthy), so the weight below is at most halved.
            double health = relativeHealth.health(nodeInfo.health().orElse(PeerHealth.getDefaultInstance()));
            nodes.put(
                    id,
                    new BalancedPeer(
                            new Candidate(id, nodeInfo.weight() * (1 + health) / 2, nodeInfo.region(), nodeInfo.zone()),
                            nodeInfo.capacity() == 0 ? Double.POSITIVE_INFINITY : nodeInfo.capacity(),
                            health,
                            nodeInfo.isCandidate() && eligibility.refusal() == null && ranking.hasShare(id),
                            eligibility.evictionReason() == null,
                            trials().isBackingOff(id)));
        });
    }
}
