package io.meshkit.domain.replication;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.access.AccessEndKind;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessEnd;
import io.meshkit.v1.AdvanceFailoverRequest;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ChangeKind;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Failover;
import io.meshkit.v1.FailoverStep;
import io.meshkit.v1.FenceWritesRequest;
import io.meshkit.v1.InvalidateRegionRequest;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.RejoinRegionRequest;
import io.meshkit.v1.Replication;
import io.meshkit.v1.UnfenceWritesRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles the commands that change which region is the primary, the only one that accepts writes. They start a
 * promotion, advance a planned failover (writes stopped, handed over, done), and block or unblock writes (fence). They
 * also invalidate a region whose history has diverged after a forced failover, and make it rejoin by copying all
 * records again (backfilling). {@link Topology} is a view of the replication record, which lists the regions and their
 * failovers.
 *
 * <p>A planned failover is decided in the old primary's Raft log alone: that region may remain the primary until the
 * handover is in its log, and never afterwards. A lost response therefore cannot leave two primaries.
 */
public final class FailoverHandlers {
    private FailoverHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                new PromoteHandler(),
                ReplicationCommandHandler.withoutValidation(
                        FenceWritesRequest.getDefaultInstance(), (context, request) -> fence(context, true)),
                ReplicationCommandHandler.withoutValidation(
                        UnfenceWritesRequest.getDefaultInstance(), (context, request) -> fence(context, false)),
                ReplicationCommandHandler.withoutValidation(
                        AdvanceFailoverRequest.getDefaultInstance(), FailoverHandlers::advance),
                new ReplicationCommandHandler<>(
                        InvalidateRegionRequest.getDefaultInstance(),
                        (request, check) -> RegionChecks.checkReplication("newer", request.getNewer(), check),
                        FailoverHandlers::invalidate),
                ReplicationCommandHandler.withoutValidation(
                        RejoinRegionRequest.getDefaultInstance(), FailoverHandlers::rejoin));
    }

    private static @Nullable ErrorDetail fence(CommandContext context, boolean fenced) {
        ErrorDetail error = ReplicationCommandHandler.checkPrimary(context);
        if (error == null) {
            RegionRecords.put(
                    context, Topology.of(context.view()).record().toBuilder().setFenced(fenced));
        }
        return error;
    }

    private static @Nullable ErrorDetail advance(CommandContext context, AdvanceFailoverRequest request) {
        Topology topology = Topology.of(context.view());
        Failover failover = topology.record().getFailover();
        RegionRow regionState = context.region().row();
        // The handover requires that writes have stopped and that the target region has received all changes.
        boolean isValidStep = switch (request.getStep()) {
            case FAILOVER_STEP_HANDED_OVER ->
                regionState.getWritesStopped() && request.getTargetPosition().equals(regionState.getPosition());
            case FAILOVER_STEP_ABORTED -> regionState.getWritesStopped();
            case FAILOVER_STEP_DONE -> failover.getStep() == FailoverStep.FAILOVER_STEP_HANDED_OVER;
            case FAILOVER_STEP_WRITES_STOPPED, FAILOVER_STEP_UNSPECIFIED, UNRECOGNIZED -> false;
        };
        if (!isValidStep
                || regionState.getRole() != RegionRole.REGION_ROLE_PRIMARY
                || !failover.getId().equals(request.getFailoverId())) {
            // The request is outdated: the failover's state has changed since the caller read it.
            return Errors.precondition(
                    "this step of failover " + request.getFailoverId()
                            + " no longer applies, because the failover's state has changed",
                    "To see its state, run: omnirelay mesh replication status");
        }
        Failover.Builder next = failover.toBuilder().setStep(request.getStep());
        Replication.Builder record = topology.record().toBuilder();
        if (request.getStep() == FailoverStep.FAILOVER_STEP_HANDED_OVER) {
            // Makes the target region the primary, in a new failover epoch.
            RegionRecords.beginEpoch(
                    context,
                    record.setFailover(next),
                    topology.region(failover.getTo()).orElseThrow(),
                    ChangeKind.CHANGE_KIND_PLANNED);
        } else {
            RegionRecords.put(context, record.setFailover(next.setEndedAt(context.time())));
        }
        return null;
    }

    /** Whether the former primary has handed over its role. */
    enum Takeover {
        PLANNED,
        FORCED
    }

    /** Prepares this region to accept writes. */
    static void takeOver(CommandContext context, Takeover takeover) {
        // New etags, lease ids, fencing tokens and shard epochs must exceed those of the former primary.
        context.region().raiseCountersForPromotion(takeover == Takeover.FORCED);
        // Drop the remaining TTLs of replicated leases. They were saved when this region was last the primary, and the
        // leases have been renewed in another region since.
        List<LeaseRow> outdatedLeases = new ArrayList<>();
        LeaseRows.forEach(context.view(), lease -> {
            if (lease.getRemainingMs() > 0
                    && RegionStates.isLeaseReplicated(context.region().row(), lease)) {
                outdatedLeases.add(lease);
            }
        });
        outdatedLeases.forEach(lease -> context.putLease(lease.toBuilder()
                .clearRemainingMs()
                .setGeneration(lease.getGeneration() + 1)
                .build()));
    }

    private static @Nullable ErrorDetail invalidate(CommandContext context, InvalidateRegionRequest request) {
        // Until the quorum is upgraded past feature level 2, the record must fit the lower limits of older members.
        ErrorDetail limitError = RegionChecks.checkLevel2Limits(context, "newer", request.getNewer());
        if (limitError != null) {
            return limitError;
        }
        RegionRow regionState = context.region().row();
        Topology localTopology = Topology.of(context.view());
        Topology newerTopology = new Topology(request.getNewer());
        // A newer failover invalidates a former primary, and a follower that has changes which the failover discarded.
        if (RegionSteps.invalidates(newerTopology, localTopology, regionState.getRole(), regionState.getPosition())) {
            // The region keeps its changes up to the "fence sequence", the last one shared with the new primary.
            long lastSharedSequence = regionState.getPosition().getSequence() - RegionStates.lostRecords(regionState);
            context.region()
                    .row(regionState.toBuilder()
                            .setRole(RegionRole.REGION_ROLE_INVALIDATED)
                            .setFenceSequence(
                                    Math.min(lastSharedSequence, localTopology.lastCommonSequence(newerTopology))));
            context.region().recordHighestIssued();
            RegionRecords.copy(context, request.getNewer());
        }
        return null;
    }

    private static @Nullable ErrorDetail rejoin(CommandContext context, RejoinRegionRequest request) {
        RegionRow regionState = context.region().row();
        if (!context.region().isReplicated()) {
            return RegionStates.notReplicated();
        }
        if (regionState.getRole() == RegionRole.REGION_ROLE_PRIMARY) {
            return Errors.precondition(
                    "region " + regionState.getName() + " cannot rejoin, because it still considers itself the primary",
                    "If another region was promoted, wait until the two are connected. To check, run: omnirelay mesh"
                            + " replication status");
        }
        if (regionState.getRole() == RegionRole.REGION_ROLE_BACKFILLING) {
            return null;
        }
        long lostRecordCount = RegionStates.lostRecords(regionState);
        // The caller must confirm the number of local changes that rejoining discards.
        if (request.getLostRecords() != lostRecordCount) {
            return Errors.precondition(
                    "region " + regionState.getName() + " has " + lostRecordCount
                            + " changes that the primary lacks, but the request confirms the loss of "
                            + request.getLostRecords(),
                    "To save them to a file and then rejoin, run: omnirelay mesh replication rejoin "
                            + regionState.getName());
        }
        ErrorDetail lostEnds = lostRecordCount == 0 || request.getDiscardEndedAccess()
                ? null
                : checkNoEndIsLost(context.view(), regionState);
        if (lostEnds != null) {
            return lostEnds;
        }
        // Enforce the action policies (reason, ticket, approval) that cover this RPC in this region.
        context.applyPoliciesOf("RejoinRegion", regionState.getName());
        context.region().row(CopyHandlers.toBackfillingState(regionState));
        context.forceAuditEntry();
        return null;
    }

    /** The primary still accepts a principal whose end of access was lost, and so would this region after rejoining. */
    private static @Nullable ErrorDetail checkNoEndIsLost(StoreView view, RegionRow region) {
        AuditEntry firstLost = RegionStates.firstChangeAfter(view, region.getFenceSequence());
        // Once the first lost change is compacted, any end may be among the lost ones.
        long lostFrom = firstLost == null || firstLost.getOrigin().getBefore().getSequence() > region.getFenceSequence()
                ? 0
                : firstLost.getOrigin().getCounters().getModRevision();
        List<String> principals = AccessEndKind.ACCESS_END.all(view).stream()
                .filter(end -> end.getRevision() >= lostFrom)
                .map(AccessEnd::getPrincipal)
                .toList();
        return principals.isEmpty()
                ? null
                : Errors.ofField(
                        ErrorCode.PRECONDITION_FAILED,
                        "discardEndedAccess",
                        "region " + region.getName() + " has ended the access of " + Errors.listSome(principals)
                                + ", and the primary may not have received that",
                        "End the access of each at the primary. Then add --discard-ended-access, or set discardEndedAccess.");
    }
}
