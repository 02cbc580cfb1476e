package io.meshkit.domain.shards;

import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.Worker;
import io.meshkit.v1.WorkerDeparturesRow.Departure;
import io.meshkit.v1.WorkerFailure;
import org.jspecify.annotations.Nullable;

/**
 * Whether a peer (called a node here) may receive or keep the shards of one namespace. {@link #of} is the only place
 * that decides this, and it is a pure function. Each reason completes the sentence "node N …".
 *
 * <p>Some texts here become replicated data, and must keep the wording listed in {@code stored-texts.txt}.
 *
 * @param refusal why it may not receive more shards, or null
 * @param evictionReason why it may not keep the shards that it has, or null
 * @param failure set if its worker has failed to start a shard, and has yet to prove itself with one
 * @param awaitedUntilMs until when its shards wait for its worker to restart, Unix ms; 0 if they do not
 */
public record Eligibility(
        @Nullable String refusal,
        @Nullable String evictionReason,
        @Nullable WorkerFailure failure,
        long awaitedUntilMs) {
    private static final String NOT_REGISTERED = "is no registered peer";
    private static final String WORKER_RETIRING = "has a worker that retires";
    /** How long a new process has to register its worker, once the lease of its predecessor has expired. */
    private static final long SUCCESSOR_WAIT_MS = 5_000;

    private static final Eligibility ELIGIBLE = new Eligibility(null, null, null, 0);

    /**
     * Everything that the decision depends on. Null means that there is no such record.
     *
     * @param departure how the node's last worker ended
     */
    record Facts(
            @Nullable RebalancePolicy policy,
            @Nullable Peer peer,
            ClusterState clusterState,
            @Nullable Worker worker,
            @Nullable Departure departure,
            long nowMs) {}

    static Eligibility of(Facts facts) {
        Peer peer = facts.peer();
        RebalancePolicy policy = facts.policy();
        Worker worker = facts.worker();
        if (peer == null) {
            return evicted(NOT_REGISTERED);
        }
        long awaitedUntilMs = worker == null ? awaitedUntilMs(peer, facts.departure(), facts.nowMs()) : 0;
        if (peer.getStatus() == PeerStatus.PEER_STATUS_LEFT && awaitedUntilMs == 0) {
            return evicted("has left");
        }
        if (policy != null && policy.getExcludedNodesList().contains(peer.getId())) {
            return evicted("is excluded by the namespace's policy");
        }
        if (OwnerEligibility.ownersAreWorkers(policy) && worker == null && awaitedUntilMs == 0) {
            return evicted("has no worker for the namespace");
        }
        if (worker != null && worker.getRetiring()) {
            return evicted(WORKER_RETIRING);
        }
        Eligibility inService = byServiceState(policy, peer, facts.clusterState());
        if (inService.evictionReason() != null) {
            return inService;
        }
        return awaitedUntilMs != 0
                ? new Eligibility("is restarting", null, null, awaitedUntilMs)
                : new Eligibility(
                        inService.refusal(),
                        null,
                        worker != null && worker.hasFailure() ? worker.getFailure() : null,
                        0);
    }

    /**
     * Shards wait for a worker that has announced its restart, or whose peer a new process has registered again. That
     * process could not register its worker before the old lease expired.
     */
    private static long awaitedUntilMs(Peer peer, @Nullable Departure departure, long nowMs) {
        if (departure == null) {
            return 0;
        }
        boolean hasSuccessor = peer.getStatus() == PeerStatus.PEER_STATUS_ALIVE
                && Times.unixMs(peer.getLease().getGrantedAt()) > departure.getRegisteredAtMs();
        long waitMs = Math.max(departure.getRestartWindowMs(), hasSuccessor ? SUCCESSOR_WAIT_MS : 0);
        return waitMs == 0 || Waiting.isOver(departure.getEndedAtMs(), waitMs, nowMs)
                ? 0
                : departure.getEndedAtMs() + waitMs;
    }

    /**
     * Decides by what operators have set, and by liveness. Without a rebalance policy, a peer that is out of service
     * keeps its shards unless its drain request asked for a handover.
     */
    static Eligibility byServiceState(@Nullable RebalancePolicy policy, Peer peer, ClusterState clusterState) {
        PeerAdminState state = peer.getAdminState();
        boolean movesShards = policy != null || peer.getHandsOver();
        if (state == PeerAdminState.PEER_ADMIN_STATE_DRAINING || state == PeerAdminState.PEER_ADMIN_STATE_DRAINED) {
            return movesShards ? evicted("is drained") : noNewShards("is drained");
        }
        if (ClusterKind.isOutOfService(clusterState)) {
            String reason = "is in a cluster that is out of service";
            return movesShards ? evicted(reason) : noNewShards(reason);
        }
        if (state == PeerAdminState.PEER_ADMIN_STATE_CORDONED) {
            return noNewShards("is cordoned");
        }
        return peer.getStatus() == PeerStatus.PEER_STATUS_SUSPECT && !OwnerEligibility.ownersAreWorkers(policy)
                ? noNewShards("is suspect")
                : ELIGIBLE;
    }

    /** Rewords a refusal for an error message. Plans store the original, which therefore cannot change. */
    public static String explain(String refusal) {
        if (refusal.equals(NOT_REGISTERED)) {
            return "is not registered";
        }
        return refusal.equals(WORKER_RETIRING) ? "has a worker that is shutting down" : refusal;
    }

    private static Eligibility evicted(String reason) {
        return new Eligibility(reason, reason, null, 0);
    }

    private static Eligibility noNewShards(String reason) {
        return new Eligibility(reason, null, null, 0);
    }
}
