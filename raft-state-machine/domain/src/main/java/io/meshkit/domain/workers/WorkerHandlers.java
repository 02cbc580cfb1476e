package io.meshkit.domain.workers;

import static io.meshkit.domain.rebalance.policy.RebalancePolicyKind.REBALANCE_POLICY;
import static io.meshkit.domain.workers.WorkerKind.WORKER;

import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.departures.WorkerDepartures;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.LeasePauses;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.placement.PlacementLabels;
import io.meshkit.domain.rebalance.policy.RebalancePolicyKind;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PeerLease;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.RemoveWorkerRequest;
import io.meshkit.v1.RetireWorkerRequest;
import io.meshkit.v1.Worker;
import io.meshkit.v1.WorkerMutationResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles RegisterWorker, RetireWorker and RemoveWorker. A worker is a process of a peer (a service instance,
 * identified by its node id) that works on the shards of one namespace, and holds them all under one lease. A retiring
 * worker stays registered while its shards move to others. {@link HoldHandlers} handles the claims on shards.
 */
public final class WorkerHandlers {
    private WorkerHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                RecordHandler.creating(
                        WORKER,
                        RegisterWorkerRequest.getDefaultInstance(),
                        WorkerMutationResponse.getDefaultInstance(),
                        request -> WORKER.refOf(request.getWorker()),
                        WorkerHandlers::checkRegister,
                        WorkerHandlers::register),
                RecordHandler.changing(
                        WORKER,
                        RetireWorkerRequest.getDefaultInstance(),
                        WorkerMutationResponse.getDefaultInstance(),
                        request -> WORKER.ref(request.getNamespace(), request.getNodeId()),
                        (request, check) ->
                                check(request.getNamespace(), request.getNodeId(), request.getLeaseId(), check),
                        (context, request, worker) -> ifLeaseMatches(
                                worker,
                                request.getLeaseId(),
                                Decision.put(
                                        worker.toBuilder().setRetiring(true).build()))),
                RecordHandler.changing(
                        WORKER,
                        RemoveWorkerRequest.getDefaultInstance(),
                        WorkerMutationResponse.getDefaultInstance(),
                        request -> WORKER.ref(request.getNamespace(), request.getNodeId()),
                        WorkerHandlers::checkRemove,
                        WorkerHandlers::remove));
    }

    private static void checkRemove(RemoveWorkerRequest request, Check check) {
        check(request.getNamespace(), request.getNodeId(), request.getLeaseId(), check);
        check.duration("restartWindow", request.getRestartWindow(), 0, DomainLimits.RESTART_WINDOW_MS_MAX);
    }

    private static Decision<Worker> remove(CommandContext context, RemoveWorkerRequest request, Worker worker) {
        ErrorDetail leaseError = checkLease(worker, request.getLeaseId());
        if (leaseError != null) {
            return Decision.refuse(leaseError);
        }
        long restartWindowMs = Times.ms(request.getRestartWindow());
        if (restartWindowMs > 0) {
            recordDeparture(context, worker, restartWindowMs);
        } else if (context.featureLevel() >= FeatureLevel.SHARD_REPORTS) {
            WorkerDepartures.forget(context, worker);
        }
        return Decision.remove();
    }

    /** Records a crash, or a restart if the window is not 0. Without a policy, nothing would remove the record. */
    public static void recordDeparture(CommandContext context, Worker worker, long restartWindowMs) {
        if (context.featureLevel() >= FeatureLevel.SHARD_REPORTS
                && REBALANCE_POLICY.exists(context.view(), REBALANCE_POLICY.ref(worker.getNamespace()))) {
            WorkerDepartures.record(context, worker, restartWindowMs);
        }
    }

    public static void check(String namespace, String nodeId, long leaseId, Check check) {
        check.id("namespace", namespace).id("nodeId", nodeId).lease("leaseId", leaseId);
    }

    /** Returns the decision, or a rejection if the request names a lease other than the worker's current one. */
    private static Decision<Worker> ifLeaseMatches(Worker worker, long lease, Decision<Worker> decision) {
        ErrorDetail leaseError = checkLease(worker, lease);
        return leaseError == null ? decision : Decision.refuse(leaseError);
    }

    /** Returns an error if the lease is not the worker's current one, otherwise null. 0 matches any lease. */
    public static @Nullable ErrorDetail checkLease(Worker worker, long lease) {
        long currentLeaseId = worker.getLease().getId();
        return lease == 0 || lease == currentLeaseId
                ? null
                : Errors.leaseExpired(
                        lease,
                        "worker " + worker.getNodeId() + " of namespace " + worker.getNamespace() + " has lease "
                                + currentLeaseId);
    }

    private static void checkRegister(RegisterWorkerRequest request, Check check) {
        Worker worker = request.getWorker();
        check.id("worker.namespace", worker.getNamespace())
                .id("worker.nodeId", worker.getNodeId())
                .meta("worker.meta", worker.getMeta())
                .number("worker.capacity", worker.getCapacity(), 0, Double.MAX_VALUE)
                .leaseTtl("leaseTtl", request.getLeaseTtl());
        if (worker.getWeight() != 0) {
            check.number("worker.weight", worker.getWeight(), PlacementLabels.WEIGHT_MIN, PlacementLabels.WEIGHT_MAX);
        }
    }

    private static Decision<Worker> register(
            CommandContext context, RegisterWorkerRequest request, @Nullable Worker current) {
        Worker requestedWorker = request.getWorker();
        if (current != null) {
            return Decision.refuse(Errors.alreadyExists(
                    "worker",
                    WORKER.refOf(current).name(),
                    current.getMeta().getModRevision(),
                    "Another process is registered under this peer id, with lease "
                            + current.getLease().getId()
                            + ". If it has stopped, retry after its lease expires in at most "
                            + Quantities.formatMs(Times.ms(current.getLease().getTtl()))
                            + ". Otherwise, give each process its own peer id."));
        }
        if (!PeerKind.PEER.exists(context.view(), PeerKind.PEER.ref(requestedWorker.getNodeId()))) {
            return Decision.refuse(Errors.missingReference(
                    "worker.nodeId", "peer", requestedWorker.getNodeId(), "Register the peer first."));
        }
        // No lease is granted if the lease limit is reached, or while new leases are paused for this namespace.
        ErrorDetail leaseError =
                LeaseRows.checkMayGrant(context, LeasePauses.nameForNamespace(requestedWorker.getNamespace()));
        if (leaseError != null) {
            return Decision.refuse(leaseError);
        }
        ensurePolicy(context, requestedWorker.getNamespace());
        return Decision.put(requestedWorker.toBuilder()
                .clearRetiring()
                .clearFailure()
                .clearRecoveredAt()
                .setAcceptsReports(context.featureLevel() >= FeatureLevel.SHARD_REPORTS)
                .setLease(PeerLease.newBuilder()
                        .setId(context.nextUniqueId())
                        .setTtl(Times.duration(Times.ms(request.getLeaseTtl())))
                        .setGrantedAt(context.time()))
                .build());
    }

    /**
     * Creates an automatic rebalance policy if the namespace has none, so that its workers get shards. The caller needs
     * no permission for this.
     */
    private static void ensurePolicy(CommandContext context, String namespace) {
        var ref = REBALANCE_POLICY.ref(namespace);
        if (!REBALANCE_POLICY.exists(context.view(), ref)) {
            RebalancePolicy policy = RebalancePolicyKind.forWorkers(namespace);
            context.runUnchecked(() -> context.create(ref, RebalancePolicyKind.withDefaults(context, policy, null)));
        }
    }
}
