package io.meshkit.domain.restore;

import static io.meshkit.domain.shards.ShardKind.SHARD;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.domain.access.CredentialHashes;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.config.PurgedHashes;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FencingFloor;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.LeasePauses;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.Restoration;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.leadership.LeadershipKind;
import io.meshkit.domain.records.AbstractCommandHandler;
import io.meshkit.domain.replication.CopyHandlers;
import io.meshkit.domain.replication.RegionHandlers;
import io.meshkit.domain.replication.RegionRecovery;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.domain.workers.WorkerKind;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RecoverBegin;
import io.meshkit.v1.RecoverLoad;
import io.meshkit.v1.RecoverRequest;
import io.meshkit.v1.RecoverResponse;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Replication;
import io.meshkit.v1.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the internal command of disaster recovery, which turns the last known state of a lost quorum into the first
 * state of its successor (docs/adr/disaster-recovery.md). It has three steps: LOAD stores the records of a backup,
 * BEGIN advances all counters and ends leases, and SHARDS_AFTER renews the shard epochs in batches.
 *
 * <p>Unlike a restore, a recovery keeps credentials and everything else that identifies the quorum. Application
 * leaderships and shard workers end, and shards get new epochs, because the lost quorum may have reassigned them since.
 */
public final class RecoverHandler extends AbstractCommandHandler<RecoverRequest> {
    /**
     * The minimum time for which new leases are blocked. It is the SDK's default TTL, which covers lease holders that
     * the recovered state does not contain.
     */
    private static final long LEASE_WAIT_MS_MIN = 10_000;

    private static final int SHARDS_PER_STEP = 1_000;

    public RecoverHandler() {
        super(RecoverRequest.getDefaultInstance(), RecoverResponse.getDefaultInstance());
    }

    @Override
    public void check(RecoverRequest request, Check check) {
        check.that(
                request.getStepCase() != RecoverRequest.StepCase.STEP_NOT_SET,
                () -> Errors.invalid(
                        "begin", "the recovery request has no step", "Set one of load, begin or shardsAfter."));
        // Rejects records of a kind that this version does not know.
        RestoreHandler.checkKnown(request.getLoad().getRecordsList(), check);
    }

    @Override
    public HandlerReply decide(CommandContext context, RecoverRequest request) {
        RecoverResponse.Builder response = RecoverResponse.newBuilder();
        // A region that rejoins is not the primary, but the recovery still has to change its records.
        context.region().skipRoleCheck();
        ErrorDetail error = null;
        switch (request.getStepCase()) {
            case LOAD -> load(context, request.getLoad());
            case BEGIN -> error = begin(context, request.getBegin());
            case SHARDS_AFTER -> response.setNextKey(renewShardEpochs(context, request.getShardsAfter()));
            case STEP_NOT_SET -> throw new IllegalStateException("the request has no step, but passed validation");
        }
        // The reply has no etag, and reports the current revision if nothing changed.
        return error == null
                ? HandlerReply.Accepted.atCurrentRevision(response, context)
                : new HandlerReply.Rejected(error);
    }

    private static void load(CommandContext context, RecoverLoad part) {
        Restoration restoration = context.restoration();
        part.getEntriesList().forEach(restoration::restoreAuditEntry);
        part.getHashesList().forEach(hash -> CredentialHashes.put(context, hash));
        PurgedHashes.addAll(context, part.getPurgedContentList());
        for (RegistryRecord record : part.getRecordsList()) {
            if (record.hasApproval()) {
                // Backups do not contain the mutation that awaits approval, so the approval must be requested again.
                continue;
            }
            RecordRef<Message> ref = RecordKinds.refOf(record);
            restoration.put(ref, RecordKinds.unwrap(record));
            if (ref.kind().affectsAccess()) {
                // Turns on access checks, which are off until the state has a role, binding or token.
                restoration.enforceAccess();
            }
            // If the record is a peer that had missed its keep-alives, marks its lease as being in the grace period.
            CopyHandlers.markSuspect(context, record.getPeer());
        }
    }

    private static @Nullable ErrorDetail begin(CommandContext context, RecoverBegin begin) {
        Replication replication = Topology.of(context.view()).record();
        // A survivor's log time stands still while it is ahead, and would give every recovery from it the same floor.
        long nowMs = begin.hasWallTime() ? Times.unixMs(begin.getWallTime()) : context.timeMs();
        // The floor exceeds every revision, fencing token and epoch that the lost quorum can have issued.
        long floor = FencingFloor.compute(context, begin.getCounters(), nowMs);
        boolean rejoins = !begin.getRejoinQuorumId().isEmpty();
        ErrorDetail error = rejoins ? null : checkCanStandAlone(context, replication, begin.getLeaveReplication());
        error = error == null ? FencingFloor.checkNotTooHigh(floor) : error;
        if (error != null) {
            return error;
        }
        context.restoration().raiseAllCounters(floor);
        if (rejoins) {
            error = RegionRecovery.begin(context, replication, begin.getRejoinQuorumId());
            if (error != null) {
                return error;
            }
        } else if (replication.getRegionsCount() > 0) {
            RegionHandlers.detach(context, replication);
        }
        removeLeadersAndWorkers(context, begin.getSkipLeaseWait());
        // Locks out the lost quorum's members by rejecting member certificates issued before the recovery.
        FormerMembers.replace(context, begin.getMembersList(), Times.unixMs(begin.getCertificatesFrom()));
        return null;
    }

    /**
     * Gives the next batch of shards epochs above any that the lost quorum can have issued.
     *
     * @return the key of the last shard; empty if there are no more, which ends the recovery
     */
    private static ByteString renewShardEpochs(CommandContext context, ByteString afterKey) {
        byte[] prefix = {(byte) SHARD.tag()};
        byte[] from = afterKey.isEmpty() ? prefix : Keys.after(afterKey.toByteArray());
        List<Shard> shards = new ArrayList<>();
        try (Cursor rows = context.view().scan(Tables.RECORDS, from, Keys.prefixEnd(prefix))) {
            while (shards.size() < SHARDS_PER_STEP && rows.next()) {
                shards.add(Bytes.parse(Shard.parser(), rows.value()));
            }
        }
        for (Shard shard : shards) {
            context.restoration()
                    .replace(SHARD.refOf(shard), shard, RestoredRecords.adaptForRestore(context, SHARD, shard));
        }
        if (shards.size() == SHARDS_PER_STEP) {
            return ByteString.copyFrom(SHARD.refOf(shards.getLast()).key());
        }
        context.restoration().finish(context.nextRevision());
        context.forceAuditEntry();
        return ByteString.EMPTY;
    }

    private static @Nullable ErrorDetail checkCanStandAlone(
            CommandContext context, Replication replication, boolean mayLeaveReplication) {
        if (context.region().row().getRole() == RegionRole.REGION_ROLE_BACKFILLING) {
            return Errors.precondition(
                    "cannot recover from this data alone: its records are incomplete, because the region had not"
                            + " finished copying them from the primary region",
                    "Recover with --rejoin to copy them again, or recover from a backup.");
        }
        return replication.getRegionsCount() <= 1 || mayLeaveReplication ? null : otherRegionsExist(replication);
    }

    private static void removeLeadersAndWorkers(CommandContext context, boolean skipWait) {

        // Old leaders and workers may still believe that they hold leases, so block new leases until those expire.
        long[] untilMs = {context.timeMs() + LEASE_WAIT_MS_MIN};
        Consumer<RegistryRecord> endLeases = holder -> {
            untilMs[0] = Math.max(untilMs[0], FormerHolders.pauseForLeases(context, holder, context.timeMs()));
            RecordRef<Message> ref = RecordKinds.refOf(holder);
            // Run the kind's deletion hook, which ends the record's leases.
            ref.kind().onChange(context, ref, RecordKinds.unwrap(holder), null);
        };
        LeadershipKind.LEADERSHIP.forEach(
                context.view(), leadership -> endLeases.accept(LeadershipKind.LEADERSHIP.wrap(leadership)));
        WorkerKind.WORKER.forEach(context.view(), worker -> endLeases.accept(WorkerKind.WORKER.wrap(worker)));
        // Delete the records in bulk, because an audit entry that lists each one could be too large to read.
        context.restoration().clear(LeadershipKind.LEADERSHIP, List.of());
        context.restoration().clear(WorkerKind.WORKER, List.of());
        LeasePauses.extend(context, LeasePauses.ALL, untilMs[0]);
        if (skipWait) {
            LeasePauses.clear(context);
        }
    }

    private static ErrorDetail otherRegionsExist(Replication replication) {
        return Errors.precondition(
                "cannot recover from this data alone: the quorum is one of " + replication.getRegionsCount()
                        + " regions, and another may have newer records or be the primary by now",
                "If this region was the primary, promote another one. Then recover with --rejoin, which copies the"
                        + " primary's records. If all other regions are lost, use --leave-replication, which creates an"
                        + " independent quorum.");
    }
}
