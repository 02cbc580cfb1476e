package io.meshkit.domain.restore;

import io.meshkit.domain.config.PurgedHashes;
import io.meshkit.domain.config.RestoredDocuments;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.FencingFloor;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.LeasePauses;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.kernel.RegionContext;
import io.meshkit.domain.kernel.Restoration;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.records.AbstractCommandHandler;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RegistryCounters;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestorePart;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.RestoreResponse;
import io.meshkit.v1.RestoreRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles Restore, which replaces the registry's records with those of a backup. The client sends BEGIN, which removes
 * the existing records, then the backup in numbered parts, then FINISH. FINISH succeeds only after the leases granted
 * before the restore have certainly expired, so that their holders have stopped working. Until then, all other commands
 * and reads are rejected.
 *
 * <p>The audit history is kept, and gets an entry for the restore. Revisions and fencing tokens continue above a
 * time-based {@link FencingFloor}, so none is issued twice. Some steps require a feature level, the behaviour version
 * on which all servers have agreed.
 */
public final class RestoreHandler extends AbstractCommandHandler<RestoreRequest> {
    private static final int ID_BYTES_MAX = 64;
    private static final int COMMAND_BYTES_MAX = 8_192;

    public RestoreHandler() {
        super(RestoreRequest.getDefaultInstance(), RestoreResponse.getDefaultInstance());
    }

    @Override
    public boolean worksDuringRestore() {
        return true;
    }

    /**
     * Returns the request in the form that is compared with an approval. The client's command line and the counters are
     * dropped, so that the approval stays valid if the backup's path differs or newer backups have been added.
     */
    @Override
    public RestoreRequest withoutPerAttemptFields(RestoreRequest request) {
        return request.hasBegin()
                ? request.toBuilder()
                        .setBegin(request.getBegin().toBuilder().clearCommand().clearCounters())
                        .build()
                : request;
    }

    @Override
    public void check(RestoreRequest request, Check check) {
        check.required("restoreId", request.getRestoreId(), "Choose an id, and use it in every step of the restore.")
                .text("restoreId", request.getRestoreId(), ID_BYTES_MAX)
                .text("begin.command", request.getBegin().getCommand(), COMMAND_BYTES_MAX)
                .that(
                        request.getStepCase() != RestoreRequest.StepCase.STEP_NOT_SET,
                        () -> Errors.invalid(
                                "begin", "the restore request has no step", "Set one of begin, part or finish."))
                .that(
                        request.getBegin().getRevision() >= 0,
                        () -> Errors.negative(
                                "begin.revision", request.getBegin().getRevision()));
        check.that(
                !request.hasCheck() || request.getOptions().getDryRun(),
                "check",
                "a check must be a dry run",
                "Set options.dryRun.");
        checkKnown(request.getPart().getRecordsList(), check);
        PurgedHashes.check(
                "purgedContent",
                (request.hasCheck() ? request.getCheck() : request.getPart()).getPurgedContentList(),
                check);
    }

    static void checkKnown(List<RegistryRecord> records, Check check) {
        for (RegistryRecord record : records) {
            check.that(
                    record.getRecordCase() != RegistryRecord.RecordCase.RECORD_NOT_SET,
                    () -> Errors.invalid(
                            "part.records",
                            "the backup contains a record of a kind that this version does not support",
                            "Upgrade the quorum to the version that created the backup."));
        }
    }

    @Override
    public HandlerReply decide(CommandContext context, RestoreRequest request) {
        return switch (request.getStepCase()) {
            case BEGIN -> begin(context, request.getRestoreId(), request.getBegin());
            case PART -> applyPart(context, request.getRestoreId(), request.getPart());
            case CHECK -> {
                ErrorDetail refusal = RestoredDocuments.check(context, request.getCheck());
                yield refusal == null ? accepted(context, 0, 0) : new HandlerReply.Rejected(refusal);
            }
            case FINISH ->
                finish(context, request.getRestoreId(), request.getFinish().getParts());
            case STEP_NOT_SET -> throw new IllegalStateException("the request has no step, but passed validation");
        };
    }

    private static HandlerReply begin(CommandContext context, String id, RestoreBegin begin) {
        Restoration restoration = context.restoration();
        RestoreRow interruptedRestore = restoration.restoreProgress();
        boolean supportsRecovery = context.featureLevel() >= FeatureLevel.RECOVERY;
        ErrorDetail error = checkCanBegin(context, begin);
        if (error != null) {
            return new HandlerReply.Rejected(error);
        }
        // "Settled at" is the time by which all earlier leases have expired, so that the restore may finish.
        RestoreRow.Builder row = RestoreRow.newBuilder()
                .setId(id)
                .setSettledAtMs(Math.max(
                        context.timeMs() + longestLeaseTtlMs(context),
                        interruptedRestore == null ? 0 : interruptedRestore.getSettledAtMs()));
        // The backup comes from this quorum (Raft cluster) if the stored signing key belongs to the backup's cluster
        // id.
        boolean isSameQuorum = PositionTokens.hasKey(context.view(), begin.getClusterId());
        if (supportsRecovery) {
            boolean mayUndoRevocation = interruptedRestore == null
                    ? RestoredRecords.mayHaveRevoked(context)
                    : interruptedRestore.getMayHaveRevoked();
            // If access may have been revoked since the backup, restoring the backup's roles and bindings would grant
            // it again, so they are skipped unless the request asks for them.
            row.setBeganAtMs(context.timeMs())
                    .setMayHaveRevoked(mayUndoRevocation)
                    .setSkipsAccess(mayUndoRevocation && !begin.getRestoreAccess())
                    // Wait for the leases in the backup only if it comes from another quorum. This quorum's own leases
                    // are covered above.
                    .setWaitsForBackupLeases(!isSameQuorum && !begin.getSkipLeaseWait())
                    .setCommand(begin.getCommand());
            if (begin.getSkipLeaseWait()) {
                // Remove the pauses that block new lease grants until the leases of former holders have expired.
                LeasePauses.clear(context);
            }
        }
        // Action policies may require an approval. None can be given during a restore, so skip the policies when the
        // same restore begins again after an interruption.
        if (!supportsRecovery
                || interruptedRestore == null
                || !interruptedRestore.getId().equals(id)) {
            context.applyCommandPolicies();
        }
        advanceCounters(context, begin, isSameQuorum);
        RestoredRecords.removeAll(context);
        if (context.region().isReplicated()) {
            // Force the other regions to copy all records again.
            context.region().requireBackfill(context.nextRevision() + 1);
        }
        restoration.restoreProgress(row.build());
        return accepted(context, 0, 0);
    }

    private static @Nullable ErrorDetail checkCanBegin(CommandContext context, RestoreBegin begin) {
        RegionContext region = context.region();
        if (region.isReplicated() && !begin.hasCounters()) {
            return Errors.precondition(
                    "cannot restore the backup: this quorum is region "
                            + region.row().getName() + ", and the restore would not be replicated to the other regions",
                    "To replicate a restore, upgrade the CLI and all regions, and finalize the upgrade. Otherwise,"
                            + " remove the follower regions, run 'omnirelay mesh replication leave' in every region,"
                            + " restore, and set up replication again.");
        }
        ErrorDetail notPrimaryError = region.isReplicated() ? region.checkMayWrite() : null;
        if (notPrimaryError != null) {
            return notPrimaryError;
        }
        long existingRecordCount = RestoredRecords.countRemovable(context);
        if (existingRecordCount > 0
                && !begin.getReplace()
                && context.restoration().restoreProgress() == null) {
            return Errors.precondition(
                    "the registry is not empty: it holds " + existingRecordCount
                            + (existingRecordCount == 1 ? " record" : " records"),
                    "Restore into a new quorum. To replace the existing records instead, repeat the restore with"
                            + " --replace.");
        }
        return context.featureLevel() < FeatureLevel.RECOVERY
                ? null
                : FencingFloor.checkNotTooHigh(fencingFloor(context, begin));
    }

    private static long fencingFloor(CommandContext context, RestoreBegin begin) {
        return FencingFloor.compute(
                context,
                begin.hasCounters()
                        ? begin.getCounters()
                        : RegistryCounters.newBuilder()
                                .setRevision(begin.getRevision())
                                .build());
    }

    /**
     * Moves the counters above those of the backup. A log entry of release 0.2.0 has no counters, and its audit
     * history had no gap, so in that case the history is continued or started afresh.
     */
    private static void advanceCounters(CommandContext context, RestoreBegin begin, boolean isSameQuorum) {
        Restoration restoration = context.restoration();
        long floor = fencingFloor(context, begin);
        if (begin.hasCounters()) {
            // Raise all counters, including the revision.
            restoration.raiseAllCounters(floor);
            return;
        }
        boolean supportsRecovery = context.featureLevel() >= FeatureLevel.RECOVERY;
        if (supportsRecovery) {
            // Raise lease ids, fencing tokens and epochs, but not the revision.
            restoration.raiseFencingCounters(floor);
        }
        if (isSameQuorum && begin.getRevision() < context.nextRevision()) {
            context.forceAuditEntry();
        } else if (supportsRecovery) {
            restoration.startHistory(floor);
        } else {
            restoration.startHistoryAtLevel2(begin.getRevision(), Times.unixMs(begin.getTime()));
        }
    }

    /**
     * Returns the longest lease TTL of an elected leader or a shard worker. Such a process may keep working for that
     * long after its lease is removed.
     */
    private static long longestLeaseTtlMs(CommandContext context) {
        long[] longestTtlMs = {0};
        LeaseRows.forEach(context.view(), lease -> {
            if (!lease.getKind().equals(PeerKind.PEER.name())) {
                longestTtlMs[0] = Math.max(longestTtlMs[0], lease.getTtlMs());
            }
        });
        return longestTtlMs[0];
    }

    private static HandlerReply applyPart(CommandContext context, String id, RestorePart part) {
        Restoration restoration = context.restoration();
        RestoreRow runningRestore = restoration.restoreProgress();
        ErrorDetail error = checkSequence(runningRestore, id, part.getNumber() - 1);
        if (error == null && context.featureLevel() >= FeatureLevel.PURGE_HASHES) {
            error = RestoredDocuments.check(context, part);
        }
        if (error != null || runningRestore == null) {
            return rejected(error);
        }
        long records = runningRestore.getRecords();
        long leasesExpiredAtMs = runningRestore.getSettledAtMs();
        for (RegistryRecord record : part.getRecordsList()) {
            // Count the record only if it was stored and not skipped.
            records += RestoredRecords.put(context, record, runningRestore.getSkipsAccess()) ? 1 : 0;
            // The backup's leaders and workers may still be running. FINISH waits for their short leases to expire; for
            // long leases, pauseForLeases blocks new grants in the affected election or namespace instead.
            if (runningRestore.getWaitsForBackupLeases()) {
                leasesExpiredAtMs = Math.max(
                        leasesExpiredAtMs,
                        FormerHolders.pauseForLeases(context, record, runningRestore.getBeganAtMs()));
            }
        }
        restoration.restoreProgress(runningRestore.toBuilder()
                .setParts(part.getNumber())
                .setRecords(records)
                .setSettledAtMs(leasesExpiredAtMs)
                .build());
        return accepted(context, records, 0);
    }

    private static HandlerReply finish(CommandContext context, String id, long parts) {
        Restoration restoration = context.restoration();
        RestoreRow runningRestore = restoration.restoreProgress();
        ErrorDetail error = checkSequence(runningRestore, id, parts);
        if (error != null || runningRestore == null) {
            return rejected(error);
        }
        long waitMs = runningRestore.getSettledAtMs() - context.timeMs();
        if (waitMs > 0) {
            return accepted(context, runningRestore.getRecords(), waitMs);
        }
        restoration.finish(context.nextRevision());
        context.forceAuditEntry();
        return accepted(context, runningRestore.getRecords(), 0);
    }

    /** Returns an error unless this restore is running and exactly {@code parts} parts have arrived. */
    private static @Nullable ErrorDetail checkSequence(@Nullable RestoreRow runningRestore, String id, long parts) {
        if (runningRestore == null || !runningRestore.getId().equals(id)) {
            return Errors.precondition(
                    runningRestore == null
                            ? "no restore is running"
                            : "this restore was superseded by another restore, " + runningRestore.getId(),
                    runningRestore == null
                            ? "Start the restore again."
                            : "Let the other restore finish. Starting this one again would interrupt it.");
        }
        return runningRestore.getParts() == parts
                ? null
                : Errors.precondition(
                        "cannot continue the restore: the registry has received " + runningRestore.getParts()
                                + " parts of the backup, but the client reports having sent " + parts,
                        "Start the restore again.");
    }

    private static HandlerReply rejected(@Nullable ErrorDetail error) {
        if (error == null) {
            throw new IllegalStateException("a rejection requires an error");
        }
        return new HandlerReply.Rejected(error);
    }

    /**
     * Returns a successful reply, without an etag.
     *
     * @param records the number of records restored so far
     * @param waitMs how long the client must wait before it repeats FINISH, or 0
     */
    private static HandlerReply accepted(CommandContext context, long records, long waitMs) {
        RestoreRow runningRestore = context.restoration().restoreProgress();
        RestoreResponse.Builder response = RestoreResponse.newBuilder()
                .setRecords(records)
                .setWaitMs(waitMs)
                .setAccessSkipped(runningRestore != null && runningRestore.getSkipsAccess());
        return HandlerReply.Accepted.atCurrentRevision(response, context);
    }
}
