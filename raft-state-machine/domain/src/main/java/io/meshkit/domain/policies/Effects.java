package io.meshkit.domain.policies;

import com.google.protobuf.Message;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.Shard;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says which RPCs' effect a change has, so that a policy on one RPC cannot be bypassed with another. The table in
 * docs/reference/authorization.md follows this class. All members must agree on it, so a change needs a feature level.
 */
final class Effects {
    private Effects() {}

    /** Returns the other RPCs whose effect the RPC always has. */
    static List<String> of(String rpcName) {
        return switch (rpcName) {
            case "PutConfig", "PatchConfig", "PromoteConfig" ->
                List.of("PutConfig", "PatchConfig", "ReleaseConfig", "PromoteConfig");
            case "ReleaseConfig" -> List.of("PutConfig", "PatchConfig");
            case "UpdatePeer", "LabelPeer" -> List.of("RegisterPeer", "UpdatePeer");
            case "QuarantinePeer" -> List.of("DrainPeer");
            case "AssignShard", "SetShardStatus" -> List.of("UpsertShard");
            case "CreateRebalancePlan", "RollbackRebalancePlan" -> List.of("AssignShard", "UpsertShard");
            case "MakeTokenRenewable" -> List.of("IssueToken");
            case "DeleteActionPolicy" -> List.of("PutActionPolicy");
            case "Restore" -> List.of("PutActionPolicy", "DeleteActionPolicy", "GrantAccess", "PutRole");
            default -> List.of();
        };
    }

    /**
     * Returns the other RPCs whose effect the RPC has with this change of a record.
     *
     * @param after null if the record is removed
     */
    static List<String> of(String rpcName, @Nullable Message before, @Nullable Message after) {
        List<String> effects = new ArrayList<>(of(rpcName));
        switch (before) {
            case Peer old
            when after instanceof Peer peer && rewritesPeer(rpcName, old, peer) -> {
                effects.add("UpdatePeer");
                if (!old.getMeta().getLabelsMap().equals(peer.getMeta().getLabelsMap())) {
                    effects.add("LabelPeer");
                }
            }
            case Shard old
            when after instanceof Shard shard && rpcName.equals("UpsertShard") -> {
                if (!old.getOwnerNodeId().equals(shard.getOwnerNodeId())
                        || !old.getLeaderId().equals(shard.getLeaderId())) {
                    effects.add("AssignShard");
                }
                if (old.getStatus() != shard.getStatus()) {
                    effects.add("SetShardStatus");
                }
            }
            case Cluster old
            when after instanceof Cluster cluster && isActive(old) && !isActive(cluster) ->
                effects.add("DemoteCluster");
            case Binding old -> effects.add(after == null && old.getBlocked() ? "GrantAccess" : "RevokeAccess");
            case ActionPolicy _ -> effects.add("DeleteActionPolicy");
            case null, default -> {}
        }
        return effects;
    }

    /** A process that registers again is not an update, because no person is there to satisfy a policy. */
    private static boolean rewritesPeer(String rpcName, Peer before, Peer after) {
        return rpcName.equals("UpdatePeer") || (rpcName.equals("RegisterPeer") && !registersAgain(before, after));
    }

    /** A process gets a new lease, or reports that it has failed to start. */
    private static boolean registersAgain(Peer before, Peer after) {
        return (before.hasLease() || before.getStatus() == PeerStatus.PEER_STATUS_LEFT)
                && (after.getStatus() == PeerStatus.PEER_STATUS_LEFT
                        || after.getLease().getId() != before.getLease().getId());
    }

    private static boolean isActive(Cluster cluster) {
        return cluster.getState() == ClusterState.CLUSTER_STATE_ACTIVE;
    }
}
