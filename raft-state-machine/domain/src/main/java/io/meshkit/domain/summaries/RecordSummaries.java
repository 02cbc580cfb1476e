package io.meshkit.domain.summaries;

import com.google.protobuf.Timestamp;
import io.meshkit.api.DownReasons;
import io.meshkit.domain.rebalance.PlanMoves;
import io.meshkit.domain.services.ClusterOrder;
import io.meshkit.domain.services.ServiceInstance;
import io.meshkit.domain.services.ServiceSummaries;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.FailoverMode;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.StateSummary;
import io.meshkit.v1.Worker;
import org.jspecify.annotations.Nullable;

/**
 * Derives the state of a record from that record alone, so that a summary reveals nothing about any other record.
 * {@link ServiceSummaries} does the same for services, whose state depends on their peers.
 */
public final class RecordSummaries {
    private RecordSummaries() {}

    /** Returns the summary of a peer, cluster, worker or rebalance plan, and null for any other record. */
    public static @Nullable StateSummary of(RegistryRecord record) {
        if (record.hasPeer()) {
            return of(record.getPeer());
        }
        if (record.hasCluster()) {
            return of(record.getCluster());
        }
        if (record.hasRebalancePlan()) {
            return of(record.getRebalancePlan());
        }
        return record.hasWorker() ? of(record.getWorker()) : null;
    }

    /** The state is the reason for which discovery excludes the peer. If a second one applies, it is the detail. */
    public static StateSummary of(Peer peer) {
        String reason = ServiceInstance.unavailableReason(peer);
        boolean stopped = DownReasons.isCleanStop(peer);
        boolean outOfService = !reason.isEmpty() && !stopped;
        StateSummary.Builder summary = StateSummary.newBuilder()
                .setState(ServiceSummaries.peerState(reason, stopped))
                .setOutOfService(outOfService)
                // A quarantine outlasts a stop, and only an operator can lift it.
                .setNeedsAttention(outOfService || peer.getQuarantined());
        if (peer.getStatus() != PeerStatus.PEER_STATUS_ALIVE
                && peer.getAdminState() != PeerAdminState.PEER_ADMIN_STATE_ACTIVE) {
            summary.setDetail(peer.getStatus() == PeerStatus.PEER_STATUS_LEFT ? adminState(peer) : status(peer));
        }
        return summary.build();
    }

    /** Returns the state that operators have set. A quarantine is stored as a drain with a flag. */
    public static String adminState(Peer peer) {
        return peer.getQuarantined() ? "quarantined" : name(peer.getAdminState());
    }

    /** Returns the peer's liveness. */
    public static String status(Peer peer) {
        return name(peer.getStatus());
    }

    public static StateSummary of(Cluster cluster) {
        boolean outOfService =
                !ClusterOrder.unavailableReason(cluster.getState()).isEmpty();
        // Only automatic failovers look at readiness, and they leave the cluster that has failed in this state.
        boolean awaitsRepair = !cluster.getReady()
                && cluster.getState() == ClusterState.CLUSTER_STATE_PASSIVE
                && cluster.getFailoverPolicy().getMode() == FailoverMode.FAILOVER_MODE_AUTOMATIC;
        return StateSummary.newBuilder()
                .setState(name(cluster.getState()))
                .setDetail(awaitsRepair ? "not ready" : "")
                .setOutOfService(outOfService)
                .setNeedsAttention(outOfService || awaitsRepair)
                .build();
    }

    public static StateSummary of(Worker worker) {
        return StateSummary.newBuilder()
                .setState(worker.getRetiring() ? "retiring" : worker.hasFailure() ? "failing" : "active")
                .setDetail(worker.getFailure().getReason())
                .setNeedsAttention(worker.hasFailure() && !worker.getRetiring())
                .build();
    }

    public static StateSummary of(RebalancePlan plan) {
        return StateSummary.newBuilder()
                .setState(name(plan.getState()))
                .setDetail(PlanMoves.describe(plan))
                .build();
    }

    public static StateSummary of(Binding binding, long nowMs) {
        return ofExpiry(binding.hasExpiresAt(), binding.getExpiresAt(), nowMs);
    }

    public static StateSummary of(AccessToken token, long nowMs) {
        return ofExpiry(token.hasExpiresAt(), token.getExpiresAt(), nowMs);
    }

    /** Returns "" if the state is not set, and "unknown" if it is one of a later release. */
    private static String name(Enum<?> state) {
        if (state.name().equals("UNRECOGNIZED")) {
            return "unknown";
        }
        return state.name().endsWith("_UNSPECIFIED") ? "" : ServiceInstance.stateName(state);
    }

    private static StateSummary ofExpiry(boolean expires, Timestamp expiresAt, long nowMs) {
        boolean expired = expires && Times.unixMs(expiresAt) <= nowMs;
        return StateSummary.newBuilder()
                .setState(expired ? "expired" : "active")
                .setOutOfService(expired)
                .build();
    }
}
