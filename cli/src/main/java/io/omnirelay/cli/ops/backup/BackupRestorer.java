package io.omnirelay.cli.ops.backup;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestoreFinish;
import io.meshkit.v1.RestorePart;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.RestoreResponse;
import io.meshkit.v1.SnapshotServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.file.StorableConfig;
import io.omnirelay.cli.output.Progress;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.snapshot.LaterPurges;
import io.omnirelay.cli.snapshot.RestorePoint;
import io.omnirelay.transport.internal.MessageNesting;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs the restore protocol for {@code mesh backup restore}: it begins the restore, sends the backup's records in
 * numbered parts, and polls until the registry has finished. The registry serves no other calls meanwhile. Not
 * thread-safe.
 */
public final class BackupRestorer {
    /** The size limit for the records in one request, well below the usual request limit of 1 MiB. */
    private static final int PART_BYTES = 256 * 1024;

    private static final long WAIT_MS_MAX = 1_000;

    private final Session session;
    private final Streams streams;
    private final Progress progress;
    private final RestorePoint restorePoint;
    private final RestoreBegin beginRequest;
    private final MutationOptions options;
    private final String restoreId;
    private final RestorePart.Builder part = RestorePart.newBuilder();
    private int partBytes;
    private long partCount;
    private long recordCount;

    /** @param options the reason, change ticket and approval to send with the requests */
    public BackupRestorer(
            Session session,
            Streams streams,
            RestorePoint restorePoint,
            RestoreBegin beginRequest,
            MutationOptions options) {
        // The id is deterministic, so that an approval stays valid no matter who repeats the command.
        this.restoreId = restorePoint.clusterId() + "@" + restorePoint.revision();
        this.session = session;
        this.streams = streams;
        this.progress = new Progress(streams);
        this.restorePoint = restorePoint;
        this.beginRequest = beginRequest;
        this.options = options;
    }

    /**
     * Does a dry run of a restore that may replace existing records.
     *
     * @throws RegistryException if the registry would reject the restore even then
     */
    public RestoreResponse preview() {
        return dryRun(true);
    }

    /** Whether the registry holds records that the restore would replace. Call it after {@link #preview}. */
    public boolean holdsRecords() {
        try {
            var unused = dryRun(false);
            return false;
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.PRECONDITION_FAILED) {
                throw e;
            }
            return true;
        }
    }

    private RestoreResponse dryRun(boolean replace) {
        return session.call(
                SnapshotServiceGrpc.getRestoreMethod(),
                RestoreRequest.newBuilder()
                        .setRestoreId(restoreId)
                        .setBegin(beginRequest.toBuilder().setReplace(replace))
                        .build(),
                options.toBuilder()
                        .clearRequestApproval()
                        .clearApprovalId()
                        .setDryRun(true)
                        .build());
    }

    /** Begins the restore or, if the options request an approval, only files that request. */
    public RestoreResponse begin() {
        return session.call(
                SnapshotServiceGrpc.getRestoreMethod(),
                RestoreRequest.newBuilder()
                        .setRestoreId(restoreId)
                        .setBegin(beginRequest)
                        .build(),
                options);
    }

    /**
     * Runs the whole restore.
     *
     * @param allowPurged whether to restore documents that were purged
     * @return the response to the final request
     */
    public RestoreResponse run(LaterPurges laterPurges, boolean allowPurged) {
        try {
            var unused = begin();
            laterPurges
                    .hashParts()
                    .forEach(hashes -> send(RestoreRequest.newBuilder()
                            .setPart(hashes.toBuilder().setNumber(++partCount))));
            part.setAllowPurged(allowPurged);
            restorePoint.forEachRecord(record -> add(limitNesting(record)));
            flush();
            return finish();
        } finally {
            progress.clear();
        }
    }

    /** Reduces the nesting of a record from an earlier release that is too deep to fit in a Raft log entry. */
    private RegistryRecord limitNesting(RegistryRecord record) {
        if (MessageNesting.isRestorable(record)) {
            return record;
        }
        if (record.getConfig().hasDocument()) {
            return record.toBuilder()
                    .setConfig(StorableConfig.asJsonText(record.getConfig(), streams::note))
                    .build();
        }
        try {
            // In other records, only unknown fields can be so deep.
            return DiscardUnknownFieldsParser.wrap(RegistryRecord.parser()).parseFrom(record.toByteString());
        } catch (InvalidProtocolBufferException e) {
            // Send it unchanged, so that the registry rejects it with an explanation.
            return record;
        }
    }

    private void add(RegistryRecord record) {
        int bytes = record.getSerializedSize();
        if (partBytes > 0 && partBytes + bytes > PART_BYTES) {
            flush();
        }
        part.addRecords(record);
        partBytes += bytes;
    }

    private void flush() {
        if (partBytes > 0) {
            recordCount += part.getRecordsCount();
            send(RestoreRequest.newBuilder().setPart(part.setNumber(++partCount)));
            part.clearRecords();
            partBytes = 0;
            progress.show("restoring: " + recordCount + " records");
        }
    }

    private RestoreResponse finish() {
        while (true) {
            RestoreResponse response = send(RestoreRequest.newBuilder()
                    .setFinish(RestoreFinish.newBuilder().setParts(partCount)));
            if (response.getWaitMs() == 0) {
                return response;
            }
            progress.show("restored; waiting " + (response.getWaitMs() + 999) / 1000
                    + " s for former leaders and shard holders to stop");
            LockSupport.parkNanos(Math.min(response.getWaitMs(), WAIT_MS_MAX) * 1_000_000);
        }
    }

    private RestoreResponse send(RestoreRequest.Builder request) {
        // One approval covers the whole restore and is consumed by the begin request, so later requests omit it.
        MutationOptions optionsWithoutApproval =
                options.toBuilder().clearApprovalId().build();
        return session.call(
                SnapshotServiceGrpc.getRestoreMethod(),
                request.setRestoreId(restoreId).build(),
                optionsWithoutApproval);
    }
}
