package io.meshkit.domain.shards;

import static io.meshkit.domain.peers.PeerKind.PEER;
import static io.meshkit.domain.rebalance.policy.RebalancePolicyKind.REBALANCE_POLICY;
import static io.meshkit.domain.workers.WorkerKind.WORKER;

import io.meshkit.api.ServiceRules;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.OwnerSource;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Worker;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether a peer (called a node here) may receive or keep shards of one namespace. That depends on the
 * namespace's rebalance policy, the peer's status and admin state, and whether it runs a worker process for the
 * namespace.
 *
 * <p>Results are cached, so an instance is valid for one view of the state. Not thread-safe.
 *
 * <p>Some texts here become replicated data, and must keep the wording listed in {@code stored-texts.txt}.
 */
public final class OwnerEligibility {
    private static final String NOT_REGISTERED = "is no registered peer";
    private static final String WORKER_RETIRING = "has a worker that retires";

    private final StoreView view;
    private final String namespace;
    private final @Nullable RebalancePolicy policy;
    private final TreeMap<String, Eligibility> cache = new TreeMap<>();

    /**
     * Whether a node may own shards. Each reason completes the sentence "node N …".
     *
     * @param refusal why it may not receive more shards, or null
     * @param evictionReason why it may not keep the shards that it has, or null
     */
    public record Eligibility(
            @Nullable String refusal, @Nullable String evictionReason) {
        private static final Eligibility ELIGIBLE = new Eligibility(null, null);

        private static Eligibility evicted(String reason) {
            return new Eligibility(reason, reason);
        }

        private static Eligibility noNewShards(String reason) {
            return new Eligibility(reason, null);
        }
    }

    public OwnerEligibility(StoreView view, String namespace) {
        this.view = view;
        this.namespace = namespace;
        this.policy = REBALANCE_POLICY.get(view, REBALANCE_POLICY.ref(namespace));
    }

    /** Rewords a refusal for an error message. Plans store the original, which therefore cannot change. */
    public static String explain(String refusal) {
        if (refusal.equals(NOT_REGISTERED)) {
            return "is not registered";
        }
        return refusal.equals(WORKER_RETIRING) ? "has a worker that is shutting down" : refusal;
    }

    /** Returns the namespace's policy, or null. */
    public @Nullable RebalancePolicy policy() {
        return policy;
    }

    /** Returns true if the owners are processes that claim and release their shards. */
    public boolean ownersAreWorkers() {
        return ownersAreWorkers(policy);
    }

    static boolean ownersAreWorkers(@Nullable RebalancePolicy policy) {
        return policy != null && policy.getOwners() != OwnerSource.OWNER_SOURCE_PEERS;
    }

    /** Counts the shards of the namespace that the node owns. */
    public static int ownedShardCount(StoreView view, String nodeId, String namespace) {
        byte[] prefix = ShardKind.byOwnerPrefix(nodeId, namespace);
        int shards = 0;
        try (Cursor cursor = view.scan(Tables.INDEX, prefix, Keys.prefixEnd(prefix))) {
            while (cursor.next()) {
                shards++;
            }
        }
        return shards;
    }

    /** Returns true if the node has a worker for the namespace. */
    public static boolean hasWorker(StoreView view, String nodeId, String namespace) {
        Worker worker = WORKER.get(view, WORKER.ref(namespace, nodeId));
        Peer peer = worker == null ? null : PEER.get(view, PEER.ref(nodeId));
        return worker != null && peer != null && belongsTo(view, worker, peer);
    }

    /**
     * Returns true if the worker belongs to this registration of the peer. A worker can outlive its peer, and another
     * team that then registers the same peer id must not inherit it. The peer must be at least as old as the worker,
     * have been written by the same principal, or be labelled with the worker's namespace. Older feature levels skip
     * the check.
     */
    private static boolean belongsTo(StoreView view, Worker worker, Peer peer) {
        RecordMeta meta = peer.getMeta();
        return meta.getCreateRevision() <= worker.getMeta().getCreateRevision()
                || meta.getUpdatedBy().equals(worker.getMeta().getUpdatedBy())
                || meta.getLabelsOrDefault(ServiceRules.NAMESPACE_LABEL, "").equals(worker.getNamespace())
                || FeatureLevel.of(StateRows.read(view)) < FeatureLevel.REFERENCES;
    }

    public Eligibility eligibility(String nodeId) {
        return cache.computeIfAbsent(nodeId, this::computeEligibility);
    }

    /**
     * Returns true if the node must no longer be named as a shard's leader, which is a role separate from its owner.
     */
    public boolean isLeaving(String nodeId) {
        Peer peer = PEER.get(view, PEER.ref(nodeId));
        return peer == null
                || peer.getStatus() == PeerStatus.PEER_STATUS_LEFT
                || eligibilityByAdminState(peer).evictionReason() != null;
    }

    private Eligibility computeEligibility(String nodeId) {
        Peer peer = PEER.get(view, PEER.ref(nodeId));
        if (peer == null) {
            return Eligibility.evicted(NOT_REGISTERED);
        }
        if (peer.getStatus() == PeerStatus.PEER_STATUS_LEFT) {
            return Eligibility.evicted("has left");
        }
        if (policy != null && policy.getExcludedNodesList().contains(nodeId)) {
            return Eligibility.evicted("is excluded by the namespace's policy");
        }
        if (ownersAreWorkers()) {
            Worker worker = WORKER.get(view, WORKER.ref(namespace, nodeId));
            if (worker == null || !belongsTo(view, worker, peer)) {
                return Eligibility.evicted("has no worker for the namespace");
            }
            if (worker.getRetiring()) {
                return Eligibility.evicted(WORKER_RETIRING);
            }
        }
        return eligibilityByAdminState(peer);
    }

    /**
     * Returns the eligibility by admin state and liveness. Without a rebalance policy, a draining peer keeps its shards
     * unless the drain request asked for a handover.
     */
    private Eligibility eligibilityByAdminState(Peer peer) {
        PeerAdminState state = peer.getAdminState();
        boolean movesShards = policy != null || peer.getHandsOver();
        if (state == PeerAdminState.PEER_ADMIN_STATE_DRAINING || state == PeerAdminState.PEER_ADMIN_STATE_DRAINED) {
            return movesShards ? Eligibility.evicted("is drained") : Eligibility.noNewShards("is drained");
        }
        if (state == PeerAdminState.PEER_ADMIN_STATE_CORDONED) {
            return Eligibility.noNewShards("is cordoned");
        }
        return peer.getStatus() == PeerStatus.PEER_STATUS_SUSPECT && !ownersAreWorkers()
                ? Eligibility.noNewShards("is suspect")
                : Eligibility.ELIGIBLE;
    }
}
