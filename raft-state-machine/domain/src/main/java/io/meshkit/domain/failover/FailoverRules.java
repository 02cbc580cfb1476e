package io.meshkit.domain.failover;

import static io.meshkit.domain.peers.PeerKind.PEER;
import static io.meshkit.domain.policies.ActionPolicyKind.ACTION_POLICY;

import io.meshkit.domain.clusters.ClusterHandlers;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.policies.ActionPolicies;
import io.meshkit.domain.services.ServiceInstance;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.FailoverPolicy;
import io.meshkit.v1.Peer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Says why a cluster cannot be the source or the target of an automatic failover, apart from the health of its peers.
 * The leader, the state machine and {@code omnirelay doctor} share these rules.
 *
 * @param topology the regions across which the registry is replicated
 * @param policies all action policies
 */
public record FailoverRules(Topology topology, List<ActionPolicy> policies) {
    private static final long COOLDOWN_MS_DEFAULT = 600_000;

    static FailoverRules of(StoreView view) {
        return new FailoverRules(Topology.of(view), ACTION_POLICY.all(view));
    }

    /** Returns true if service discovery would send calls to the peer. */
    public static boolean isHealthy(Peer peer) {
        return ServiceInstance.unavailableReason(peer).isEmpty();
    }

    /**
     * Returns true if the peer qualifies its cluster as a target. Only a lease shows that peers can reach the registry,
     * because a peer without one never expires.
     */
    public static boolean isHealthyWithLease(Peer peer) {
        return peer.hasLease() && isHealthy(peer);
    }

    /**
     * Returns why the leader does not judge the cluster by its peers at all. Peers that register in another region may
     * be invisible here, and their cluster would seem to be dead.
     */
    public Optional<String> exemption(Cluster cluster) {
        if (!PEER.isReplicatedByDefault(topology.record().getScope())
                && !cluster.getRegion().equals(topology.primary())) {
            return Optional.of(cluster.getId() + " is outside the primary region, and peers are not replicated");
        }
        return regionProblem(cluster.getId());
    }

    /** Returns why the cluster cannot fail over at this time, which is in Unix ms. */
    public Optional<String> sourceProblem(Cluster cluster, long nowMs) {
        FailoverPolicy policy = cluster.getFailoverPolicy();
        long cooldownMs = policy.hasCooldown() ? Times.ms(policy.getCooldown()) : COOLDOWN_MS_DEFAULT;
        if (cluster.hasFailedOverAt() && nowMs < Times.unixMs(cluster.getFailedOverAt()) + cooldownMs) {
            return Optional.of(
                    cluster.getId() + " took part in a failover within its cooldown of " + cooldownMs / 1_000 + " s");
        }
        return exemption(cluster).or(() -> approvalProblem(cluster.getId(), "DemoteCluster"));
    }

    /**
     * Returns why the target cannot take over. One that is active already can, because clusters may share a target.
     *
     * @param target null if no cluster has the id
     */
    public Optional<String> targetProblem(String id, @Nullable Cluster target) {
        if (target == null) {
            return Optional.of(id + " does not exist");
        }
        if (target.getState() != ClusterState.CLUSTER_STATE_PASSIVE
                && target.getState() != ClusterState.CLUSTER_STATE_ACTIVE) {
            return Optional.of(id + " is draining or in maintenance");
        }
        return target.getReady()
                ? regionProblem(id).or(() -> approvalProblem(id, "PromoteCluster"))
                : Optional.of(id + " is not ready");
    }

    private Optional<String> regionProblem(String id) {
        return topology.region(id).map(region -> ClusterHandlers.describeRegionRule(id));
    }

    private Optional<String> approvalProblem(String id, String rpcName) {
        return policies.stream()
                .filter(policy -> ActionPolicies.requiresApproval(policy, rpcName, id))
                .map(policy -> "policy " + policy.getId() + " requires an approval for " + rpcName + " on " + id)
                .findFirst();
    }
}
