package io.meshkit.domain.replication;

import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.records.AbstractCommandHandler;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ChangeKind;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Failover;
import io.meshkit.v1.FailoverStep;
import io.meshkit.v1.MeshCounters;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PreflightCheck;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationMutationResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Handles PromoteRegion, which makes another region the primary, once the {@link Preflight} checks have passed.
 *
 * <p>A planned failover is requested at the current primary. This command stops writes; that region's Raft leader then
 * hands over once the target has caught up, or aborts after the maximum pause. A forced failover is requested at the
 * target, takes effect at once, and loses the changes that were not replicated yet.
 */
final class PromoteHandler extends AbstractCommandHandler<PromoteRegionRequest> {
    private static final long PAUSE_MS_DEFAULT = 5_000;
    private static final long PAUSE_MS_MIN = 1_000;
    private static final long PAUSE_MS_MAX = 300_000;

    PromoteHandler() {
        super(PromoteRegionRequest.getDefaultInstance(), ReplicationMutationResponse.getDefaultInstance());
    }

    /**
     * Drops the "observed" field, the other regions' statuses that the receiving node added to the request, so that a
     * retry matches the first attempt.
     */
    @Override
    public PromoteRegionRequest withoutPerAttemptFields(PromoteRegionRequest request) {
        return request.toBuilder().clearObserved().build();
    }

    @Override
    public void check(PromoteRegionRequest request, Check check) {
        check.id("region", request.getRegion())
                .requireReason(request.getOptions())
                .requireTicket(request.getOptions())
                .epoch("expectedFailoverEpoch", request.getExpectedFailoverEpoch());
        if (request.hasPauseMax()) {
            check.duration("pauseMax", request.getPauseMax(), PAUSE_MS_MIN, PAUSE_MS_MAX);
        }
    }

    @Override
    public HandlerReply decide(CommandContext context, PromoteRegionRequest request) {
        // Normally only the primary region may write, but a forced promotion runs in a follower.
        context.region().skipRoleCheck();
        Topology topology = Topology.of(context.view());
        ErrorDetail error = checkPreconditions(context, topology, request);
        if (error != null) {
            return new HandlerReply.Rejected(error);
        }
        if (topology.primary().equals(request.getRegion())) {
            return ReplicationCommandHandler.accepted(context, List.of());
        }
        // The action policies (reason, ticket, approval) for promoting and demoting a cluster apply too.
        context.applyPoliciesOf("PromoteCluster", request.getRegion());
        context.applyPoliciesOf("DemoteCluster", topology.primary());
        context.addBase(ReplicationKind.REPLICATION.ref());
        context.addBase(ClusterKind.CLUSTER.ref(request.getRegion()));
        context.addBase(ClusterKind.CLUSTER.ref(topology.primary()));
        long pauseMs = request.hasPauseMax() ? Times.ms(request.getPauseMax()) : PAUSE_MS_DEFAULT;
        // A request for approval promotes nothing yet; the checks run later, when the approval is used.
        //
        // The dry run of such a request has no observed statuses, whereas a real request always has some.
        boolean isForApproval = request.getOptions().getRequestApproval() || request.getObservedCount() == 0;
        if (isForApproval) {
            return ReplicationCommandHandler.accepted(context, List.of());
        }
        Preflight preflight = new Preflight(context, topology, request.getObservedList());
        List<PreflightCheck> checks = new ArrayList<>(
                request.getForce()
                        ? preflight.checkForcedFailover()
                        : preflight.checkPlannedFailover(request.getRegion(), pauseMs));
        // The response of a real promotion is stored in the replicated state, so it has this check only as a refusal.
        boolean refusesLockout = !request.getForce()
                && !request.getAllowLockout()
                && context.featureLevel() >= FeatureLevel.FAILOVER_LOCKOUT;
        if (request.getOptions().getDryRun() || refusesLockout) {
            CredentialCheck credentials = new CredentialCheck(context, topology, request.getRegion());
            PreflightCheck check =
                    request.getForce() ? credentials.checkForcedFailover() : credentials.checkPlannedFailover();
            if (refusesLockout && check.getWarning()) {
                checks.add(CredentialCheck.asFailure(check));
            } else if (request.getOptions().getDryRun()) {
                checks.add(check);
            }
        }
        Optional<PreflightCheck> failedCheck =
                checks.stream().filter(check -> !check.getPassed()).findFirst();
        if (failedCheck.isEmpty()) {
            promote(context, topology, request, pauseMs);
        } else if (!request.getOptions().getDryRun()) {
            return new HandlerReply.Rejected(preflightFailed(request.getRegion(), failedCheck.get()));
        }
        return ReplicationCommandHandler.accepted(context, checks);
    }

    private static @Nullable ErrorDetail checkPreconditions(
            CommandContext context, Topology topology, PromoteRegionRequest request) {
        RegionRow row = context.region().row();
        if (!context.region().isReplicated()) {
            return RegionStates.notReplicated();
        }
        if (!request.getForce() && row.getRole() != RegionRole.REGION_ROLE_PRIMARY) {
            return topology.redirectError(row.getName());
        }
        if (topology.region(request.getRegion()).isEmpty()) {
            return RegionHandlers.unknownRegion(topology, request.getRegion());
        }
        if (request.getForce() && !row.getName().equals(request.getRegion())) {
            return Errors.precondition(
                    "a forced promotion must be sent to the region being promoted, but this is region " + row.getName(),
                    "Send the request to a node of " + request.getRegion() + ".");
        }
        long expectedEpoch = request.getExpectedFailoverEpoch();
        return expectedEpoch == 0 || expectedEpoch == context.failoverEpoch()
                ? ReplicationCommandHandler.checkEtag(context)
                : Errors.staleFence("the mesh's failover epoch", expectedEpoch, context.failoverEpoch());
    }

    private static void promote(CommandContext context, Topology topology, PromoteRegionRequest request, long pauseMs) {
        MutationOptions options = request.getOptions();
        Failover.Builder failover = Failover.newBuilder()
                .setId(options.getRequestId())
                .setFrom(topology.primary())
                .setTo(request.getRegion())
                .setForced(request.getForce())
                .setRequestedBy(context.principal())
                .setReason(options.getReason())
                .setChangeTicket(options.getChangeTicket())
                .setStartedAt(context.time());
        Replication.Builder record = topology.record().toBuilder();
        if (request.getForce()) {
            FailoverHandlers.takeOver(context, FailoverHandlers.Takeover.FORCED);
            // The new failover epoch must exceed that of every other region. Otherwise this region would be treated as
            // a replaced primary at once.
            request.getObservedList()
                    .forEach(regionStatus -> context.region()
                            .raiseCounters(MeshCounters.newBuilder()
                                    .setFailoverEpoch(
                                            new Topology(regionStatus.getState().getReplication()).epoch())
                                    .build()));
            context.region().row(context.region().row().toBuilder().setRole(RegionRole.REGION_ROLE_PRIMARY));
            // Lifts any block on client writes that an operator has set.
            record.clearFenced()
                    .setFailover(
                            failover.setStep(FailoverStep.FAILOVER_STEP_DONE).setEndedAt(context.time()));
            RegionRecords.beginEpoch(
                    context,
                    record,
                    topology.region(request.getRegion()).orElseThrow(),
                    ChangeKind.CHANGE_KIND_EMERGENCY);
        } else {
            failover.setStep(FailoverStep.FAILOVER_STEP_WRITES_STOPPED)
                    .setAbortAt(Times.timestamp(context.timeMs() + pauseMs));
            RegionRecords.put(context, record.setFailover(failover));
        }
    }

    private static ErrorDetail preflightFailed(String region, PreflightCheck check) {
        return Errors.precondition("region " + region + " cannot be promoted: " + check.getFound(), check.getHint());
    }
}
