package io.meshkit.domain.replication;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.validation.Errors;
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
                    : alreadyReplicated(context);
        }
        // The stored signing key records the id of its quorum, so hasKey is true only for this quorum's own id.
        if (!PositionTokens.hasKey(context.view(), region.getQuorumId())) {
            return Errors.invalid(
                    "region.quorumId",
                    region.getQuorumId() + " is not the id of this quorum",
                    "To see the id, run: omnirelay quorum status");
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
                return Errors.of(
                        ErrorCode.ALREADY_EXISTS,
                        "quorum " + existingRegion.getQuorumId() + " is already registered as region "
                                + existingRegion.getName(),
                        "Regions cannot share a name or a quorum. Use a new name and another quorum, or first remove"
                                + " region "
                                + existingRegion.getName() + ".");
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
            return Errors.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "the limit of " + regions.size() + " regions has been reached",
                    "Remove a region first.");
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
            return unknownRegion(topology, request.getRegion());
        }
        if (topology.primary().equals(request.getRegion())) {
            return Errors.precondition(
                    "region " + request.getRegion() + " is the primary and cannot be removed",
                    "Promote another region first. If it is the only region, run: omnirelay mesh replication leave");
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
            return Errors.precondition(
                    "cannot follow the primary region: this quorum has not been added to its list of regions",
                    "To add it, run against the primary region: omnirelay mesh replication add REGION --from-context"
                            + " THIS_QUORUM/client.yaml");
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
            return isSameMembership ? null : alreadyReplicated(context);
        }
        if (new Topology(record).primary().equals(thisRegion.getName())) {
            return Errors.precondition(
                    "this quorum cannot follow itself: the request specifies it as the primary region",
                    "To set it up as a primary, run: omnirelay mesh replication start REGION");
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
            return Errors.precondition(
                    "cannot follow a primary: the joining quorum holds " + context.leaseCount()
                            + (context.leaseCount() == 1 ? " lease, whose id" : " leases, whose ids")
                            + " could conflict with those of the primary",
                    "Stop the applications that use the joining quorum, or point them at the primary. Then wait until"
                            + " their leases have expired.");
        }
        // Excludes the bootstrap role bindings from replication, and returns false if no administrator would keep
        // access.
        if (!RegionRecords.makeAccessFileBindingsLocal(context, scope)) {
            return Errors.precondition(
                    "cannot follow the primary region: copying its role bindings would replace those of the joining"
                            + " quorum, whose administrators could all lose access",
                    "On the joining quorum, first grant mesh.admin in a binding whose id begins with '"
                            + ReplicatedScope.LOCAL_BINDING + "'. Replication keeps such bindings.");
        }
        try (ReplicatedRecordCursor records =
                new ReplicatedRecordCursor(context.kinds(), context.view(), scope, Keys.EMPTY, null)) {
            return replace || !records.next()
                    ? null
                    : Errors.precondition(
                            "cannot follow the primary region: copying its records would replace those of the joining"
                                    + " quorum, such as "
                                    + records.name(),
                            "To save them, run 'omnirelay mesh export' against the joining quorum. Then retry with"
                                    + " --replace.");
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
            return Errors.precondition(
                    "region " + row.getName()
                            + " cannot leave replication: it is the primary, and other regions follow it",
                    "Promote one of them, or remove them all first.");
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

    private static ErrorDetail alreadyReplicated(CommandContext context) {
        return Errors.precondition(
                "this quorum is already region " + context.region().row().getName() + ", with "
                        + Topology.of(context.view()).primary() + " as its primary",
                "A quorum can belong to only one group of regions, and its name and what it replicates are fixed. To"
                        + " leave the group, run against region "
                        + context.region().row().getName() + ": omnirelay mesh replication leave");
    }

    static ErrorDetail unknownRegion(Topology topology, String name) {
        return Errors.of(
                ErrorCode.NOT_FOUND,
                "there is no region " + name,
                "Use one of: "
                        + String.join(
                                ", ",
                                topology.record().getRegionsList().stream()
                                        .map(Region::getName)
                                        .toList()) + ".");
    }
}
