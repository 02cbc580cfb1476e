package io.meshkit.domain.replication;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.KindCatalog;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Operations;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.BackfillRequest;
import io.meshkit.v1.ChangeOrigin;
import io.meshkit.v1.Command;
import io.meshkit.v1.CopiedRecord;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicateRequest;
import io.meshkit.v1.WatchChange;
import io.meshkit.v1.WatchEvent;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Handles the two internal commands with which the Raft leader of a follower region applies data from the primary
 * region. Replicate replays one revision, and is accepted only at exactly the next position in the replication stream.
 * Backfill copies all records in parts, for a region that is new or cannot catch up by replaying.
 */
public final class CopyHandlers {
    private CopyHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                new ReplicationCommandHandler<>(
                        ReplicateRequest.getDefaultInstance(),
                        (request, check) -> check(request.getRecordsList(), check),
                        CopyHandlers::replicate),
                new ReplicationCommandHandler<>(
                        BackfillRequest.getDefaultInstance(),
                        (request, check) ->
                                check(request.getRecordsList(), check.id("backfillId", request.getBackfillId())),
                        CopyHandlers::backfill));
    }

    /** Converts a change from the watch on another region into the command that replays it. */
    public static Command replayCommand(WatchChange change) {
        ReplicateRequest.Builder request = ReplicateRequest.newBuilder()
                .setVerb(change.getVerb())
                .setOrigin(change.getOrigin())
                .setOptions(MutationOptions.newBuilder()
                        .setRequestId(change.getRequestId())
                        .setReason(change.getReason())
                        .setChangeTicket(change.getChangeTicket()));
        for (WatchEvent event : change.getEventsList()) {
            request.addRecords(CopiedRecord.newBuilder()
                    .setRecord(event.hasRecord() ? event.getRecord() : event.getPrevious())
                    .setDeleted(!event.hasRecord()));
        }
        return Operations.wrapAsSystem(request.build(), change.getActor());
    }

    private static void check(List<CopiedRecord> records, Check check) {
        for (CopiedRecord copiedRecord : records) {
            check.that(
                    copiedRecord.getRecord().getRecordCase() != RegistryRecord.RecordCase.RECORD_NOT_SET,
                    () -> Errors.invalid(
                            "records",
                            "the source region sent a record of a kind that this version does not support",
                            "Upgrade this region."));
        }
    }

    private static @Nullable ErrorDetail replicate(CommandContext context, ReplicateRequest request) {
        RegionRow regionState = context.region().row();
        ChangeOrigin origin = request.getOrigin();
        if (regionState.getRole() != RegionRole.REGION_ROLE_FOLLOWER
                || !origin.getBefore().equals(regionState.getPosition())
                || request.getRecordsCount() == 0
                || origin.getAfter().getSequence()
                        != regionState.getPosition().getSequence() + request.getRecordsCount()) {
            return Errors.precondition(
                    "revision " + origin.getRevision() + " of region " + origin.getRegion()
                            + " is not the next change that this region expects",
                    "The change was not applied. To check that replication continues, run: omnirelay mesh replication"
                            + " status");
        }
        ErrorDetail error = copy(context, request.getRecordsList());
        if (error == null) {
            context.region().markReplayed(origin);
            if (context.hasChanged(ReplicationKind.REPLICATION.ref())) {
                updateRole(context);
            }
        }
        return error;
    }

    private static @Nullable ErrorDetail backfill(CommandContext context, BackfillRequest request) {
        RegionRow regionState = context.region().row();
        if (request.hasBegin()) {
            return beginBackfill(context, request.getBackfillId(), new Topology(request.getBegin()));
        }
        if (!regionState.getBackfillId().equals(request.getBackfillId())) {
            return Errors.precondition(
                    "this full copy of the primary's records was superseded by a newer one",
                    "No action is needed. The newer copy continues.");
        }
        ErrorDetail error = copy(context, request.getRecordsList());
        // After the last part, become a follower. The base revision is the first one after the backfill; only from
        // there on does the journal (the change history) have every change of the copied records.
        if (error == null && request.hasEnd()) {
            context.region()
                    .row(regionState.toBuilder()
                            .clearBackfillId()
                            .setRole(RegionRole.REGION_ROLE_FOLLOWER)
                            .setBaseRevision(context.nextRevision() + 1));
            context.region().advanceTo(request.getEnd());
            context.forceAuditEntry();
            updateRole(context);
        }
        return error;
    }

    /** Starts a backfill, unless this region has changes that the source region lacks. */
    private static @Nullable ErrorDetail beginBackfill(CommandContext context, String id, Topology source) {
        RegionRow regionState = context.region().row();
        // source.contains is true if no failover has discarded the changes up to this region's position.
        boolean losesNothing = regionState.getRole() == RegionRole.REGION_ROLE_BACKFILLING
                || (regionState.getRole() == RegionRole.REGION_ROLE_FOLLOWER
                        && source.contains(regionState.getPosition()));
        if (!losesNothing
                || source.epoch() < regionState.getEpoch()
                || !source.record()
                        .getId()
                        .equals(Topology.of(context.view()).record().getId())) {
            return Errors.precondition(
                    "a full copy of the primary's records would discard changes that only this region has",
                    "To save those changes and then copy, run: omnirelay mesh replication rejoin REGION");
        }
        RegionRow.Builder next = toBackfillingState(regionState).setBackfillId(id);
        if (regionState.getRecovering()) {
            // The region may have been removed and added again since its backup was saved.
            RegionHandlers.findOwnRegion(context, source.record())
                    .ifPresent(region -> next.setName(region.getName()).setNumber(region.getNumber()));
        }
        context.region().row(next);
        RegionRecords.copy(context, source.record());
        return null;
    }

    static RegionRow.Builder toBackfillingState(RegionRow regionState) {
        return regionState.toBuilder()
                .setRole(RegionRole.REGION_ROLE_BACKFILLING)
                .clearPosition()
                .clearFenceSequence()
                .clearWritesStopped();
    }

    /** Updates this region's role from the copied replication record, which may make it the primary. */
    private static void updateRole(CommandContext context) {
        context.region().updateFromTopology(Topology.of(context.view()));
        if (context.region().row().getRole() == RegionRole.REGION_ROLE_PRIMARY) {
            FailoverHandlers.takeOver(context, FailoverHandlers.Takeover.PLANNED);
        }
    }

    private static @Nullable ErrorDetail copy(CommandContext context, List<CopiedRecord> records) {
        for (CopiedRecord copiedRecord : records) {
            RecordRef<Message> ref = context.kinds().refOf(copiedRecord.getRecord());
            // The record's current encoded row, or null if this region does not have it.
            byte[] storedRow = context.view().get(Tables.RECORDS, ref.key());
            Message before = storedRow == null ? null : ref.kind().read(storedRow);
            if (!context.region().isRecordReplicated(ref)
                    || context.hasChanged(ref)
                    || (copiedRecord.getDeleted() && before == null)) {
                return Errors.precondition(
                        "the replicated change of " + ref.kind().name() + " " + ref.name()
                                + " conflicts with this region's records",
                        "Compare the regions with 'omnirelay mesh replication verify'. To copy all records again, run:"
                                + " omnirelay mesh replication rejoin REGION");
            }
            if (copiedRecord.getDeleted()) {
                context.remove(ref, Objects.requireNonNull(before));
            } else {
                context.putReplicated(ref, before, KindCatalog.unwrap(copiedRecord.getRecord()));
                markSuspect(context, copiedRecord.getRecord().getPeer());
            }
        }
        return null;
    }

    /**
     * Copies a peer's suspect status (its lease has passed its TTL and is in the grace period) to its lease row, so
     * that the status survives a failover.
     */
    public static void markSuspect(CommandContext context, Peer peer) {
        LeaseRow lease = LeaseRows.get(context.view(), peer.getLease().getId());
        boolean suspect = peer.getStatus() == PeerStatus.PEER_STATUS_SUSPECT;
        if (lease != null && lease.getSuspect() != suspect) {
            context.putLease(lease.toBuilder()
                    .setSuspect(suspect)
                    .setGeneration(lease.getGeneration() + 1)
                    .build());
        }
    }
}
