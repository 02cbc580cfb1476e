package io.omnirelay.internal.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.BackupStart;
import io.meshkit.v1.GetStateHashResponse;
import io.meshkit.v1.SaveBackupRequest;
import java.security.SecureRandom;
import java.util.HexFormat;

/** Builds the header of a new backup file. */
public final class BackupHeaders {
    /** The all-zero hash to which the audit entry of revision 1 is chained. */
    public static final ByteString CHAIN_ROOT = ByteString.copyFrom(new byte[32]);

    private BackupHeaders() {}

    /**
     * Returns the header for a backup at the revision of {@code state}, without the quorum's id and its CAs.
     *
     * @param beforeOldest the revision before the oldest retained audit entry
     */
    public static BackupHeader.Builder of(
            SaveBackupRequest request, GetStateHashResponse state, long beforeOldest, long nowMs) {
        BackupStart start = request.getStart();
        long revision = state.getReadInfo().getRevision();
        long after = start.hasAfterRevision() ? start.getAfterRevision() : beforeOldest;
        Timestamp now = Timestamps.fromMillis(nowMs);
        return BackupHeader.newBuilder()
                .setHistoryId(
                        start.getHistoryId().isEmpty()
                                ? HexFormat.of().toHexDigits(new SecureRandom().nextInt())
                                : start.getHistoryId())
                .setFull(!request.getIncremental())
                .setRevision(revision)
                .setHistoryAfter(Math.min(after, revision))
                .setStartHash(after == 0 ? CHAIN_ROOT : start.getHash())
                .setEndHash(ByteString.fromHex(state.getChainHash()))
                .setTime(now)
                .setSequence(Math.max(nowMs, start.getLastSequence() + 1))
                .setRecordDigest(state.getRecordDigest())
                .setCounters(
                        state.getCounters().toBuilder().setRevision(revision).setTime(now));
    }
}
