package io.omnirelay.cli.ops.backup;

import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RestorePart;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.SnapshotServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.snapshot.LaterPurges;
import io.omnirelay.cli.snapshot.RestorePoint;
import io.omnirelay.transport.internal.MessageNesting;

/** Asks the registry whether the documents of a backup have purged content, without changing anything. Not thread-safe. */
public final class PurgeCheck {
    private static final int PART_BYTES = 256 * 1024;

    private final Session session;
    private final LaterPurges laterPurges;
    private final RestorePart.Builder part = RestorePart.newBuilder();
    private int partBytes;

    public PurgeCheck(Session session, LaterPurges laterPurges) {
        this.session = session;
        this.laterPurges = laterPurges;
    }

    /** @throws RegistryException PRECONDITION_FAILED if the registry or a later backup knows one of them to be purged */
    public void requireNothingPurged(RestorePoint point) {
        point.forEachRecord(record -> {
            if (record.hasConfig() && MessageNesting.isRestorable(record)) {
                laterPurges.requireNotPurged(record);
                if (partBytes + record.getSerializedSize() > PART_BYTES) {
                    flush();
                }
                part.addRecords(record);
                partBytes += record.getSerializedSize();
            }
        });
        flush();
    }

    private void flush() {
        if (partBytes > 0) {
            session.call(
                    SnapshotServiceGrpc.getRestoreMethod(),
                    RestoreRequest.newBuilder()
                            .setRestoreId("check")
                            .setCheck(part)
                            .build(),
                    MutationOptions.newBuilder().setDryRun(true).build());
            part.clear();
            partBytes = 0;
        }
    }
}
