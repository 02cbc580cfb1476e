package io.meshkit.domain.replication;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.storage.Keys;
import io.meshkit.v1.AddRegionRequest;
import io.meshkit.v1.ChangeKind;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.FollowPrimaryRequest;
import io.meshkit.v1.LeaveReplicationRequest;
import io.meshkit.v1.MeshCounters;
import io.meshkit.v1.RaiseFencingFloorRequest;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.RemoveRegionRequest;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.StartReplicationRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Handles the RPCs that set up cross-region replication, in which each region is a separate quorum. StartReplication
 * makes this quorum the primary. AddRegion and RemoveRegion, sent to the primary, change the list of regions.
 * FollowPrimary, sent to the new region, makes it copy all of the primary's records (a backfill). LeaveReplication
 * makes a quorum independent again. The internal RaiseFencingFloor makes the primary continue above the fencing tokens
 * that another region has issued on its own.
 */
public final class RegionHandlers {
    private RegionHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                new ReplicationCommandHandler<>(
                        StartReplicationRequest.getDefaultInstance(),
                        (request, check) -> {
                            RegionChecks.checkRegion("region", request.getRegion(), check);
                            ReplicatedScope.check("scope", request.getScope(), check);
                        },
                        RegionHandlers::start),
                new ReplicationCommandHandler<>(
                        AddRegionRequest.getDefaultInstance(),
                        (request, check) -> {
                            RegionChecks.checkRegion("region", request.getRegion(), check);
                            RegionChecks.checkHighestIssued(request.getHighestIssued(), check);
                        },
                        RegionHandlers::add),
                new ReplicationCommandHandler<>(
                        RemoveRegionRequest.getDefaultInstance(),
                        (request, check) -> check.id("region", request.getRegion()),
                        RegionHandlers::remove),
                new ReplicationCommandHandler<>(
                        FollowPrimaryRequest.getDefaultInstance(),
                        (request, check) ->
                                RegionChecks.checkReplication("replication", request.getReplication(), check),
                        RegionHandlers::follow),
                new ReplicationCommandHandler<>(
                        RaiseFencingFloorRequest.getDefaultInstance(),
                        (request, check) -> RegionChecks.checkHighestIssued(request.getHighestIssued(), check),
                        (context, request) -> {
                            continueAbove(context, request.getHighestIssued());
                            return null;
                        }),
                ReplicationCommandHandler.withoutValidation(
                        LeaveReplicationRequest.getDefaultInstance(), (context, request) -> leave(context)));
    }

    private static @Nullable ErrorDetail start(CommandContext context, StartReplicationRequest request) {
        Region region =
                request.getRegion().toBuilder().setNumber(1).clearGrantsAbove().build();
        RegionRow row = context.region().row();
        if (context.region().isReplicated()) {
            return row.getName().equals(region.getName()) && row.getScope().equals(request.getScope())
                    ? null
                    : ReplicationErrors.alreadyReplicated(context);
        }
        // The stored signing key records the id of its quorum, so hasKey is true only for this quorum's own id.
        if (!PositionTokens.hasKey(context.view(), region.getQuorumId())) {
            return ReplicationErrors.wrongQuorumId(region);
        }
        context.applyPoliciesOf("GrantAccess");
        // Changing the regions grants access and promotes a cluster, so the action policies (required reason, ticket or
        // approval) of GrantAccess and PromoteCluster apply too.
        context.applyPoliciesOf("PromoteCluster", region.getName());
        // Exclude the role bindings from this quorum's bootstrap access file from replication.
        RegionRecords.makeAccessFileBindingsLocal(context, request.getScope());
        context.region()
                .row(newRegionRow(region, request.getScope())
                        .setRole(RegionRole.REGION_ROLE_PRIMARY)
                        .setBaseRevision(context.nextRevision()));
        RegionRecords.grantReadAccess(context, region);
        RegionRecords.beginEpoch(
                context,
                Replication.newBuilder()
                        .setId(region.getQuorumId() + "." + context.nextRevision())
                        .setScope(request.getScope())
                        .addRegions(region),
                region,
                ChangeKind.CHANGE_KIND_PLANNED);
        return null;
    }

    private static @Nullable ErrorDetail add(CommandContext context, AddRegionRequest request) {
        ErrorDetail error = ReplicationCommandHandler.checkPrimary(context);
        if (error != null) {
            return error;
        }
        Topology topology = Topology.of(context.view());
        Region requestedRegion = request.getRegion();
        for (Region existingRegion : topology.record().getRegionsList()) {
            // A name and a quorum id must either both match an existing region, or both be new.
            if (existingRegion.getName().equals(requestedRegion.getName())
                    != existingRegion.getQuorumId().equals(requestedRegion.getQuorumId())) {
                return ReplicationErrors.regionExists(existingRegion);
            }
        }
        continueAbove(context, request.getHighestIssued());
        List<Region> regions = new ArrayList<>(otherRegions(topology, requestedRegion.getName()));
        // A new region gets a free number, and issues lease ids and fencing tokens (grants) above all existing ones.
        Region numberedRegion = topology.region(requestedRegion.getName())
                .orElseGet(() -> Region.newBuilder()
                        .setNumber(freeNumber(regions))
                        .setGrantsAbove(context.region().meshCounters().getGrant())
                        .build());
        // Each region generates ids that equal its number modulo ID_STRIDE, so no number is left once that is reached.
        if (numberedRegion.getNumber() == Topology.ID_STRIDE) {
            return ReplicationErrors.tooManyRegions(regions.size());
        }
        regions.add(requestedRegion.toBuilder()
                .setNumber(numberedRegion.getNumber())
                .setGrantsAbove(numberedRegion.getGrantsAbove())
                .build());
        regions.sort(Comparator.comparing(Region::getName));
        context.applyPoliciesOf("GrantAccess");
        RegionRecords.grantReadAccess(context, requestedRegion);
        RegionRecords.ensureCluster(context, requestedRegion);
        RegionRecords.put(context, topology.record().toBuilder().clearRegions().addAllRegions(regions));
        return null;
    }

    private static void continueAbove(CommandContext context, long highestIssued) {
        if (context.region().raiseCountersAbove(highestIssued)) {
            context.forceAuditEntry();
        }
    }

    private static int freeNumber(List<Region> regions) {
        List<Integer> usedNumbers = regions.stream().map(Region::getNumber).toList();
        int number = 1;
        while (usedNumbers.contains(number)) {
            number++;
        }
        return number;
    }

    private static @Nullable ErrorDetail remove(CommandContext context, RemoveRegionRequest request) {
        ErrorDetail error = ReplicationCommandHandler.checkPrimary(context);
        if (error != null) {
            return error;
        }
        Topology topology = Topology.of(context.view());
        Optional<Region> region = topology.region(request.getRegion());
        if (region.isEmpty()) {
            return ReplicationErrors.unknownRegion(topology, request.getRegion());
        }
        if (topology.primary().equals(request.getRegion())) {
            return ReplicationErrors.removalOfPrimary(request.getRegion());
        }
        RegionRecords.revokeReadAccess(context, region.get());
        RegionRecords.put(
                context,
                topology.record().toBuilder()
                        .clearRegions()
                        .addAllRegions(otherRegions(topology, request.getRegion())));
        return null;
    }

    private static @Nullable ErrorDetail follow(CommandContext context, FollowPrimaryRequest request) {
        Replication record = request.getReplication();
        ErrorDetail limitError = RegionChecks.checkLevel2Limits(context, "replication", record);
        if (limitError != null) {
            return limitError;
        }
        Region thisRegion = findOwnRegion(context, record).orElse(null);
        if (thisRegion == null) {
            return ReplicationErrors.notAdded();
        }
        RegionRow row = context.region().row();
        if (context.region().isReplicated()) {
            boolean isSameMembership =
                    Topology.of(context.view()).record().getId().equals(record.getId())
                            && row.getName().equals(thisRegion.getName())
                            && row.getNumber() == thisRegion.getNumber();
            if (isSameMembership
                    && row.getRole() == RegionRole.REGION_ROLE_BACKFILLING
                    && row.getBackfillId().isEmpty()) {
                // The initial copy has not begun, so accept a corrected address or principal here: replication cannot
                // deliver it.
                storeIfNewer(context, record);
            }
            return isSameMembership ? null : ReplicationErrors.alreadyReplicated(context);
        }
        if (new Topology(record).primary().equals(thisRegion.getName())) {
            return ReplicationErrors.wouldFollowItself();
        }
        ErrorDetail error = prepareToFollow(context, record.getScope(), request.getReplace());
        if (error != null) {
            return error;
        }
        // Following replaces all records, including access rights, so the action policies for Restore apply.
        context.applyPoliciesOf("Restore");
        context.region().row(newRegionRow(thisRegion, record.getScope()).setRole(RegionRole.REGION_ROLE_BACKFILLING));
        context.region().recordHighestIssued();
        context.region()
                .raiseCounters(MeshCounters.newBuilder()
                        .setGrant(thisRegion.getGrantsAbove())
                        .build());
        storeIfNewer(context, record);
        return null;
    }

    static Optional<Region> findOwnRegion(CommandContext context, Replication record) {
        return record.getRegionsList().stream()
                .filter(region -> PositionTokens.hasKey(context.view(), region.getQuorumId()))
                .findFirst();
    }

    private static void storeIfNewer(CommandContext context, Replication record) {
        if (record.getMeta().getVersion()
                > Topology.of(context.view()).record().getMeta().getVersion()) {
            context.applyPoliciesOf("GrantAccess");
            record.getRegionsList().forEach(region -> RegionRecords.grantReadAccess(context, region));
            RegionRecords.copy(context, record);
        }
    }

    /** Keeps the quorum's own role bindings, and returns an error if its other records must not be replaced. */
    private static @Nullable ErrorDetail prepareToFollow(
            CommandContext context, ReplicationScope scope, boolean replace) {
        if (context.leaseCount() > 0 && ReplicatedScope.hasLeases(scope)) {
            return ReplicationErrors.hasLeases(context.leaseCount());
        }
        // Excludes the bootstrap role bindings from replication, and returns false if no administrator would keep
        // access.
        if (!RegionRecords.makeAccessFileBindingsLocal(context, scope)) {
            return ReplicationErrors.wouldLoseAdministrators();
        }
        try (ReplicatedRecordCursor records =
                new ReplicatedRecordCursor(context.kinds(), context.view(), scope, Keys.EMPTY, null)) {
            return replace || !records.next() ? null : ReplicationErrors.wouldReplaceRecords(records.name());
        }
    }

    private static @Nullable ErrorDetail leave(CommandContext context) {
        if (!context.region().isReplicated()) {
            return null;
        }
        RegionRow row = context.region().row();
        Replication record = Topology.of(context.view()).record();
        if (row.getRole() != RegionRole.REGION_ROLE_PRIMARY) {
            // The quorum accepts writes from here on, as after a forced promotion.
            context.applyPoliciesOf("PromoteCluster", row.getName());
            FailoverHandlers.takeOver(context, FailoverHandlers.Takeover.FORCED);
        } else if (record.getRegionsCount() > 1) {
            return ReplicationErrors.hasFollowers(row.getName());
        }
        detach(context, record);
        return null;
    }

    /** Makes the quorum independent: removes the replication record and the other regions' access. */
    public static void detach(CommandContext context, Replication record) {
        context.region().skipRoleCheck();
        context.region().row(RegionRow.newBuilder());
        record.getRegionsList().forEach(region -> RegionRecords.revokeReadAccess(context, region));
        context.remove(ReplicationKind.REPLICATION.ref(), record);
    }

    static RegionRow.Builder newRegionRow(Region region, ReplicationScope scope) {
        return RegionRow.newBuilder()
                .setName(region.getName())
                .setNumber(region.getNumber())
                .setScope(scope);
    }

    private static List<Region> otherRegions(Topology topology, String name) {
        return topology.record().getRegionsList().stream()
                .filter(region -> !region.getName().equals(name))
                .toList();
    }
}
