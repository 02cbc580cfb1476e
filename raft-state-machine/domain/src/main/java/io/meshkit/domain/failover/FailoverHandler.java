package io.meshkit.domain.failover;

import static io.meshkit.domain.clusters.ClusterKind.CLUSTER;

import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.records.UpkeepHandler;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ChangeKind;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.FailOverClusterRequest;
import org.jspecify.annotations.Nullable;

/**
 * Applies FailOverCluster, the internal command of an automatic failover. Only the leader knows how long the cluster has
 * been unhealthy. Everything else is checked again here, because the state may have changed since it decided.
 */
public final class FailoverHandler {
    public static final CommandHandler<FailOverClusterRequest> HANDLER = new UpkeepHandler<>(
            FailOverClusterRequest.getDefaultInstance(),
            (request, check) -> check.id("id", request.getId()).id("targetId", request.getTargetId()),
            FailoverHandler::failOver);

    private FailoverHandler() {}

    private static @Nullable ErrorDetail failOver(CommandContext context, FailOverClusterRequest request) {
        if (request.getTerm() != context.term()) {
            return Errors.staleFence("the Raft term", request.getTerm(), context.term());
        }
        Cluster source = CLUSTER.get(context.view(), CLUSTER.ref(request.getId()));
        Cluster target = CLUSTER.get(context.view(), CLUSTER.ref(request.getTargetId()));
        if (source == null
                || target == null
                || source.getMeta().getModRevision() != request.getModRevision()
                || !isAllowed(context, source, target)) {
            return Errors.precondition(
                    "the automatic failover from " + request.getId() + " to " + request.getTargetId()
                            + " was skipped, because its conditions no longer hold",
                    "No action is needed. The leader will check the cluster again.");
        }
        Cluster.Builder promoted = target.toBuilder().setFailedOverAt(context.time());
        if (target.getState() != ClusterState.CLUSTER_STATE_ACTIVE) {
            context.failoverEpoch(context.failoverEpoch() + 1);
            promoted.setState(ClusterState.CLUSTER_STATE_ACTIVE)
                    .setChangeKind(ChangeKind.CHANGE_KIND_EMERGENCY)
                    .setFailoverEpoch(context.failoverEpoch());
        }
        // A cluster that is not ready is no failover target, so only an operator can bring this one back.
        Cluster demoted = source.toBuilder()
                .setState(ClusterState.CLUSTER_STATE_PASSIVE)
                .setChangeKind(ChangeKind.CHANGE_KIND_EMERGENCY)
                .setReady(false)
                .setFailedOverAt(context.time())
                .build();
        context.runUnchecked(() -> {
            context.change(CLUSTER.refOf(target), target, promoted.build());
            context.change(CLUSTER.refOf(source), source, demoted);
        });
        return null;
    }

    private static boolean isAllowed(CommandContext context, Cluster source, Cluster target) {
        FailoverRules rules = FailoverRules.of(context.view());
        // A huge cluster must not stall the apply thread, so the leader's finding stands for the peers beyond the
        // limit.
        return ClusterKind.isMonitored(source)
                && source.getFailoverPolicy().getTargetsList().contains(target.getId())
                && rules.sourceProblem(source, context.timeMs()).isEmpty()
                && rules.targetProblem(target.getId(), target).isEmpty()
                && ClusterHealth.of(context.view(), source.getId(), FailoverRules::isHealthy, Budget.STEPS_BYTES_MAX)
                        != ClusterHealth.HEALTHY
                && ClusterHealth.of(
                                context.view(),
                                target.getId(),
                                FailoverRules::isHealthyWithLease,
                                Budget.STEPS_BYTES_MAX)
                        != ClusterHealth.UNHEALTHY;
    }
}
