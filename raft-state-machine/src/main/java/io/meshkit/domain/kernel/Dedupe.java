package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ChangeOrigin;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.DedupeRow;
import io.meshkit.v1.ErrorDetail;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores outcomes by request id and principal, so that a retried command is applied at most once.
 *
 * <p>A row answers retries until it expires in log time, whether or not it has been swept by then, so that the answer
 * depends on the log alone. Sweeping is bounded, runs once per {@link DomainLimits#DEDUPE_SWEEP_EVERY} commands, and
 * continues where it stopped: starting from the table's beginning each time would scan everything deleted since the
 * last compaction.
 */
public final class Dedupe {
    private Dedupe() {}

    /** The hash over the parts of the operation that its handler considers equal in every attempt. */
    public static <Q extends Message> ByteString payloadHash(CommandHandler<Q> handler, int tag, Q operation) {
        return payloadHash(tag, handler.identity(operation));
    }

    /** SHA-256 over the operation's tag and its deterministic bytes. */
    static ByteString payloadHash(int tag, Message operation) {
        MessageDigest digest = Bytes.sha256();
        for (int shift = 24; shift >= 0; shift -= 8) {
            digest.update((byte) (tag >>> shift));
        }
        return UnsafeByteOperations.unsafeWrap(digest.digest(Bytes.of(operation)));
    }

    /** Whether an outcome is stored for the principal's request id, which may be any text. It may have expired. */
    public static boolean isKnown(StoreView view, String principal, String requestId) {
        return Check.isRequestId(requestId) && view.get(Tables.DEDUPE, RowKeys.dedupe(principal, requestId)) != null;
    }

    /** The row under the key if it has not expired, or null. */
    static @Nullable DedupeRow find(Overlay overlay, byte[] key, long timeMs) {
        byte[] row = overlay.get(Tables.DEDUPE, key);
        if (row == null) {
            return null;
        }
        DedupeRow found = Bytes.parse(DedupeRow.parser(), row);
        if (found.getExpiresAtMs() > timeMs && !isLost(overlay, found)) {
            return found;
        }
        // The row is about to be overwritten, so its entry in the expiry table must go as well.
        overlay.delete(Tables.DEDUPE_EXPIRY, RowKeys.dedupeExpiry(found.getExpiresAtMs(), key));
        return null;
    }

    /** A mutation that a forced failover has lost must not be reported as applied. */
    private static boolean isLost(StoreView view, DedupeRow row) {
        if (!row.hasPosition()) {
            return false;
        }
        Topology topology = Topology.of(view);
        return topology.epoch() > 0 && !topology.holds(row.getPosition());
    }

    /** @param origin null unless the command changed replicated records */
    static DedupeRow.Builder row(ByteString payloadHash, KeptOutcome kept, @Nullable ChangeOrigin origin) {
        DedupeRow.Builder row = DedupeRow.newBuilder()
                .setPayloadHash(payloadHash)
                .setOutcome(kept.outcome())
                .setRecordRevision(kept.recordRevision());
        return origin == null ? row : row.setPosition(origin.getAfter());
    }

    /** Keeps the outcome of another region's mutation, which has that revision here. It replaces any other. */
    static void adopt(Overlay overlay, byte[] key, ChangeOrigin origin, long revision, long expiresAtMs) {
        if (origin.getRetry().isEmpty()) {
            return;
        }
        DedupeRow theirs = Bytes.parse(DedupeRow.parser(), origin.getRetry().toByteArray());
        // As of the end of time any earlier row has expired, and leaves the expiry table.
        find(overlay, key, Long.MAX_VALUE);
        KeptOutcome kept = new KeptOutcome(
                theirs.getOutcome().toBuilder().setRevision(revision).build(),
                theirs.getRecordRevision() == 0 ? 0 : revision);
        put(overlay, key, row(theirs.getPayloadHash(), kept, origin), expiresAtMs);
    }

    static void put(Overlay overlay, byte[] key, DedupeRow.Builder row, long expiresAtMs) {
        overlay.put(Tables.DEDUPE, key, Bytes.of(row.setExpiresAtMs(expiresAtMs).build()));
        overlay.put(Tables.DEDUPE_EXPIRY, RowKeys.dedupeExpiry(expiresAtMs, key), Bytes.NONE);
    }

    /** The outcome stored for the row's command. */
    static CommandOutcome outcome(StoreView view, DedupeRow row) {
        return new KeptOutcome(row.getOutcome(), row.getRecordRevision()).restored(view);
    }

    /** Called before the journal entry is removed: a row that refers to its record gets its own copy of the record. */
    static void detach(Overlay overlay, AuditEntry entry) {
        byte[] key = RowKeys.dedupe(entry.getActor(), entry.getRequestId());
        byte[] row = overlay.get(Tables.DEDUPE, key);
        if (row == null) {
            return;
        }
        DedupeRow found = Bytes.parse(DedupeRow.parser(), row);
        if (found.getRecordRevision() == entry.getRevision()) {
            DedupeRow whole = found.toBuilder()
                    .setOutcome(outcome(overlay, found))
                    .clearRecordRevision()
                    .build();
            overlay.put(Tables.DEDUPE, key, Bytes.of(whole));
        }
    }

    /** Removes expired rows, oldest first, once enough commands have passed since the last sweep. */
    static void sweep(Overlay overlay, StateCounters counters, int commands, DomainLimits limits) {
        counters.dedupeUnswept += commands;
        if (counters.dedupeUnswept >= DomainLimits.DEDUPE_SWEEP_EVERY) {
            int rowsMax = limits.dedupeSweepPerCommand() * counters.dedupeUnswept;
            counters.dedupeUnswept = 0;
            sweep(overlay, counters, rowsMax);
        }
    }

    private static void sweep(Overlay overlay, StateCounters counters, int rowsMax) {
        byte[] from = counters.dedupeSweptKey.isEmpty()
                ? RowKeys.dedupeExpiryBound(0)
                : Keys.after(counters.dedupeSweptKey.toByteArray());
        byte[] to = RowKeys.dedupeExpiryBound(counters.timeMs + 1);
        List<byte[]> expired = new ArrayList<>();
        try (Cursor cursor = overlay.scan(Tables.DEDUPE_EXPIRY, from, to)) {
            while (expired.size() < rowsMax && cursor.next()) {
                expired.add(cursor.key());
            }
        }
        for (byte[] key : expired) {
            overlay.delete(Tables.DEDUPE, RowKeys.dedupeRowOf(key));
            overlay.delete(Tables.DEDUPE_EXPIRY, key);
        }
        if (!expired.isEmpty()) {
            counters.dedupeSweptKey = UnsafeByteOperations.unsafeWrap(expired.getLast());
        }
    }

    static ErrorDetail reused(String requestId) {
        return Errors.ofField(
                ErrorCode.INVALID_REQUEST,
                "options.requestId",
                "request id " + requestId + " was used for another mutation",
                "make a new request id for every mutation");
    }
}
