package io.meshkit.domain.replication;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.AdvanceFailoverRequest;
import io.meshkit.v1.ChangeOrigin;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.HashReplicatedRecordsRequest;
import io.meshkit.v1.PreflightCheck;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.RejoinRegionRequest;

/** The errors of cross-region replication. */
final class ReplicationErrors {
    private ReplicationErrors() {}

    // Membership of regions

    static ErrorDetail notReplicated() {
        return Errors.precondition(
                "cross-region replication is not set up on this quorum",
                "To set it up with this quorum as the primary, run: omnirelay mesh replication start REGION");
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

    static ErrorDetail noSpiffeId(String field, Region region) {
        return Errors.invalid(
                field + ".principal",
                "region " + region.getName() + " has no SPIFFE id with which to authenticate to other regions",
                "Set replication.certificate, replication.key and replication.ca on each of its nodes.");
    }

    static ErrorDetail invalidNodes(String field, Region region) {
        return Errors.invalid(
                field + ".nodes",
                "the node list of region " + region.getName()
                        + (region.getNodesCount() == 0 ? " is empty" : " contains duplicates"),
                "Specify each of the quorum's nodes once.");
    }

    static ErrorDetail invalidReplicationRecord(String field) {
        return Errors.invalid(
                field,
                field + " is not a valid description of the regions",
                "Call AddRegion in the primary region, and pass the replication record of its response unchanged.");
    }

    static ErrorDetail wrongQuorumId(Region region) {
        return Errors.invalid(
                "region.quorumId",
                region.getQuorumId() + " is not the id of this quorum",
                "To see the id, run: omnirelay quorum status");
    }

    static ErrorDetail regionExists(Region existingRegion) {
        return Errors.of(
                ErrorCode.ALREADY_EXISTS,
                "quorum " + existingRegion.getQuorumId() + " is already registered as region "
                        + existingRegion.getName(),
                "Regions cannot share a name or a quorum. Use a new name and another quorum, or first remove region "
                        + existingRegion.getName() + ".");
    }

    static ErrorDetail tooManyRegions(int max) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the limit of " + max + " regions has been reached",
                "Remove a region first.");
    }

    static ErrorDetail removalOfPrimary(String region) {
        return Errors.precondition(
                "region " + region + " is the primary and cannot be removed",
                "Promote another region first. If it is the only region, run: omnirelay mesh replication leave");
    }

    static ErrorDetail notAdded() {
        return Errors.precondition(
                "cannot follow the primary region: this quorum has not been added to its list of regions",
                "To add it, run against the primary region:"
                        + " omnirelay mesh replication add REGION --from-context THIS_QUORUM/client.yaml");
    }

    static ErrorDetail wouldFollowItself() {
        return Errors.precondition(
                "this quorum cannot follow itself: the request specifies it as the primary region",
                "To set it up as a primary, run: omnirelay mesh replication start REGION");
    }

    static ErrorDetail hasLeases(long count) {
        return Errors.precondition(
                "cannot follow a primary: the joining quorum holds " + count
                        + (count == 1 ? " lease, whose id" : " leases, whose ids")
                        + " could conflict with those of the primary",
                "Stop the applications that use the joining quorum, or point them at the primary."
                        + " Then wait until their leases have expired.");
    }

    static ErrorDetail wouldLoseAdministrators() {
        return Errors.precondition(
                "cannot follow the primary region: copying its role bindings would replace those of the joining"
                        + " quorum, whose administrators could all lose access",
                "On the joining quorum, first grant mesh.admin in a binding whose id begins with '"
                        + ReplicatedScope.LOCAL_BINDING + "'. Replication keeps such bindings.");
    }

    static ErrorDetail wouldReplaceRecords(String example) {
        return Errors.precondition(
                "cannot follow the primary region: copying its records would replace those of the joining quorum,"
                        + " such as " + example,
                "To save them, run 'omnirelay mesh export' against the joining quorum. Then retry with --replace.");
    }

    static ErrorDetail hasFollowers(String region) {
        return Errors.precondition(
                "region " + region + " cannot leave replication: it is the primary, and other regions follow it",
                "Promote one of them, or remove them all first.");
    }

    static ErrorDetail alreadyReplicated(CommandContext context) {
        return Errors.precondition(
                "this quorum is already region " + context.region().row().getName() + ", with "
                        + Topology.of(context.view()).primary() + " as its primary",
                "A quorum can belong to only one group of regions, and its name and what it replicates are fixed."
                        + " To leave the group, run against region "
                        + context.region().row().getName() + ":"
                        + " omnirelay mesh replication leave");
    }

    // Copying records

    static ErrorDetail unknownRecordKind() {
        return Errors.invalid(
                "records",
                "the source region sent a record of a kind that this version does not support",
                "Upgrade this region.");
    }

    static ErrorDetail changeOutOfOrder(ChangeOrigin origin) {
        return Errors.precondition(
                "revision " + origin.getRevision() + " of region " + origin.getRegion()
                        + " is not the next change that this region expects",
                "The change was not applied. To check that replication continues, run:"
                        + " omnirelay mesh replication status");
    }

    static ErrorDetail backfillSuperseded() {
        return Errors.precondition(
                "this full copy of the primary's records was superseded by a newer one",
                "No action is needed. The newer copy continues.");
    }

    static ErrorDetail backfillWouldDropChanges() {
        return Errors.precondition(
                "a full copy of the primary's records would discard changes that only this region has",
                "To save those changes and then copy, run: omnirelay mesh replication rejoin REGION");
    }

    static ErrorDetail conflictingChange(RecordRef<?> ref) {
        return Errors.precondition(
                "the replicated change of " + ref.kind().name() + " " + ref.name()
                        + " conflicts with this region's records",
                "Compare the regions with 'omnirelay mesh replication verify'."
                        + " To copy all records again, run: omnirelay mesh replication rejoin REGION");
    }

    static ErrorDetail invalidKeyRange() {
        return Errors.invalid(
                "toKey", "toKey must be greater than fromKey", "Use the nextKey values of earlier responses.");
    }

    static ErrorDetail comparisonOfInvalidated(String region) {
        return Errors.precondition(
                "cannot compare the regions: " + region + " is invalidated, and does not follow the primary",
                "To save its lost changes and follow again, run: omnirelay mesh replication rejoin " + region);
    }

    static ErrorDetail positionUnavailable(HashReplicatedRecordsRequest request) {
        return Errors.precondition(
                "cannot compare the regions: this region has not received replicated change "
                        + request.getPosition().getSequence() + ", or no longer has its records as of that change",
                "Compare the regions again after they have caught up with each other.");
    }

    // Shared credentials

    static ErrorDetail bindingsNotReplicated() {
        return Errors.precondition(
                "cannot share credentials: role bindings are not replicated, so a shared credential would have"
                        + " no rights in other regions",
                "Remove the follower regions, and run 'omnirelay mesh replication leave' in every region."
                        + " Then set up replication again, with binding included in --kind.");
    }

    static ErrorDetail credentialsNotShared() {
        return Errors.precondition(
                "credentials are not shared between regions",
                "To share them, run: omnirelay mesh replication share-credentials");
    }

    static ErrorDetail credentialsSharedAgain() {
        return Errors.precondition(
                "the credentials of other regions were not removed, because sharing was enabled again",
                "No action is needed.");
    }

    // Failover and recovery

    static ErrorDetail preflightFailed(String region, PreflightCheck check) {
        return Errors.precondition("region " + region + " cannot be promoted: " + check.getFound(), check.getHint());
    }

    static ErrorDetail forcedFromAnotherRegion(String localRegion, String target) {
        return Errors.precondition(
                "a forced promotion must be sent to the region being promoted, but this is region " + localRegion,
                "Send the request to a node of " + target + ".");
    }

    static ErrorDetail failoverStepOutdated(AdvanceFailoverRequest request) {
        return Errors.precondition(
                "this step of failover " + request.getFailoverId()
                        + " no longer applies, because the failover's state has changed",
                "To see its state, run: omnirelay mesh replication status");
    }

    static ErrorDetail rejoinOfPrimary(RegionRow regionState) {
        return Errors.precondition(
                "region " + regionState.getName() + " cannot rejoin, because it still considers itself the primary",
                "If another region was promoted, wait until the two are connected. To check, run:"
                        + " omnirelay mesh replication status");
    }

    static ErrorDetail lostChangesNotConfirmed(
            RegionRow regionState, long lostRecordCount, RejoinRegionRequest request) {
        return Errors.precondition(
                "region " + regionState.getName() + " has " + lostRecordCount
                        + " changes that the primary lacks, but the request confirms the loss of "
                        + request.getLostRecords(),
                "To save them to a file and then rejoin, run: omnirelay mesh replication rejoin "
                        + regionState.getName());
    }

    static ErrorDetail noPrimaryInSource() {
        return Errors.precondition(
                "cannot recover with --rejoin: the backup or data directory dates from when this quorum was not"
                        + " replicating with other regions, so it has no primary to follow",
                "Recover from data that was saved while replication was set up. Alternatively, recover with"
                        + " --leave-replication, and then run against the primary region:"
                        + " omnirelay mesh replication add REGION --from-context FILE --replace");
    }
}
