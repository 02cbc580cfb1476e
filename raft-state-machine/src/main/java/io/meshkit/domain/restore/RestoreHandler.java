package io.meshkit.domain.restore;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.Check;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Errors;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.kernel.Reply;
import io.meshkit.domain.kernel.Restoration;
import io.meshkit.domain.kernel.Times;
import io.meshkit.domain.kernel.Tokens;
import io.meshkit.domain.records.PeerKind;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestorePart;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.RestoreResponse;
import io.meshkit.v1.RestoreRow;
import org.jspecify.annotations.Nullable;

/**
 * Brings back the records of a backup, part by part. From the first step to the last the state refuses all other
 * commands, and no reader is shown it.
 *
 * <p>In a registry that already has a longer history of its own, the restore is one more event in it. Otherwise the
 * history begins anew, far above every revision that the backup's registry can have reached.
 */
public final class RestoreHandler implements CommandHandler<RestoreRequest> {
    private static final int ID_BYTES_MAX = 64;

    @Override
    public RestoreRequest requestPrototype() {
        return RestoreRequest.getDefaultInstance();
    }

    @Override
    public Message responsePrototype() {
        return RestoreResponse.getDefaultInstance();
    }

    @Override
    public boolean worksDuringRestore() {
        return true;
    }

    @Override
    public void check(RestoreRequest request, Check check) {
        check.required("restoreId", request.getRestoreId(), "any text, the same in all steps")
                .text("restoreId", request.getRestoreId(), ID_BYTES_MAX)
                .that(
                        request.getStepCase() != RestoreRequest.StepCase.STEP_NOT_SET,
                        "begin",
                        "the request has no step",
                        "begin, part or finish")
                .that(
                        request.getBegin().getRevision() >= 0,
                        "begin.revision",
                        "the revision is negative",
                        "the revision of the backup");
        for (RegistryRecord record : request.getPart().getRecordsList()) {
            check.that(
                    record.getRecordCase() != RegistryRecord.RecordCase.RECORD_NOT_SET,
                    "part.records",
                    "a record of a kind that this version does not know",
                    "upgrade the quorum to the version that made the backup");
        }
    }

    @Override
    public Reply decide(CommandContext context, RestoreRequest request) {
        return switch (request.getStepCase()) {
            case BEGIN -> begin(context, request.getRestoreId(), request.getBegin());
            case PART -> part(context, request.getRestoreId(), request.getPart());
            case FINISH ->
                finish(context, request.getRestoreId(), request.getFinish().getParts());
            case STEP_NOT_SET -> throw new IllegalStateException("checked before");
        };
    }

    private static Reply begin(CommandContext context, String id, RestoreBegin begin) {
        Restoration restoration = context.restoration();
        if (context.region().isReplicated()) {
            return new Reply.Rejected(Errors.precondition(
                    "this quorum is region " + context.region().row().getName()
                            + ": a restore would not reach the others",
                    "take it out first: omnirelay mesh replication leave; afterwards let the others follow it again"));
        }
        long existing = RestoredRecords.existing(context);
        if (existing > 0 && !begin.getReplace() && restoration.running() == null) {
            return new Reply.Rejected(Errors.precondition(
                    "the registry holds " + existing + " records",
                    "restore into a new quorum, or replace them with those of the backup: omnirelay mesh snapshot"
                            + " restore --replace"));
        }
        long settled = Math.max(
                context.timeMs() + longestHold(context),
                restoration.running() == null ? 0 : restoration.running().getSettledAtMs());
        context.askForAll();
        RestoredRecords.removeAll(context);
        boolean isOwn =
                Tokens.hasKey(context.view(), begin.getClusterId()) && begin.getRevision() < context.nextRevision();
        if (isOwn) {
            context.event();
        } else {
            context.leap(begin.getRevision(), Times.unixMs(begin.getTime()));
        }
        restoration.running(
                RestoreRow.newBuilder().setId(id).setSettledAtMs(settled).build());
        return accepted(context, 0, 0);
    }

    /** How long a leader or a shard's holder may still believe in its lease, which ends now. */
    private static long longestHold(CommandContext context) {
        long[] longest = {0};
        LeaseRows.forEach(context.view(), lease -> {
            if (!lease.getKind().equals(PeerKind.PEER.name())) {
                longest[0] = Math.max(longest[0], lease.getTtlMs());
            }
        });
        return longest[0];
    }

    private static Reply part(CommandContext context, String id, RestorePart part) {
        Restoration restoration = context.restoration();
        RestoreRow running = restoration.running();
        ErrorDetail refused = refusal(running, id, part.getNumber() - 1);
        if (refused != null || running == null) {
            return rejected(refused);
        }
        long records = running.getRecords();
        for (RegistryRecord record : part.getRecordsList()) {
            records += RestoredRecords.put(context, record) ? 1 : 0;
        }
        restoration.running(running.toBuilder()
                .setParts(part.getNumber())
                .setRecords(records)
                .build());
        return accepted(context, records, 0);
    }

    private static Reply finish(CommandContext context, String id, long parts) {
        Restoration restoration = context.restoration();
        RestoreRow running = restoration.running();
        ErrorDetail refused = refusal(running, id, parts);
        if (refused != null || running == null) {
            return rejected(refused);
        }
        long waitMs = running.getSettledAtMs() - context.timeMs();
        if (waitMs > 0) {
            return accepted(context, running.getRecords(), waitMs);
        }
        restoration.finish(context.nextRevision());
        context.event();
        return accepted(context, running.getRecords(), 0);
    }

    /** @param parts that must have arrived */
    private static @Nullable ErrorDetail refusal(@Nullable RestoreRow running, String id, long parts) {
        if (running == null || !running.getId().equals(id)) {
            return Errors.precondition(
                    running == null ? "no restore is running" : "another restore has begun since: " + running.getId(),
                    "begin the restore again");
        }
        return running.getParts() == parts
                ? null
                : Errors.precondition(
                        running.getParts() + " parts have arrived, not " + parts, "begin the restore again");
    }

    private static Reply rejected(@Nullable ErrorDetail refused) {
        if (refused == null) {
            throw new IllegalStateException("nothing to refuse");
        }
        return new Reply.Rejected(refused);
    }

    private static Reply accepted(CommandContext context, long records, long waitMs) {
        return new Reply.Accepted(
                RestoreResponse.newBuilder().setRecords(records).setWaitMs(waitMs), "", context.nextRevision() - 1);
    }
}
