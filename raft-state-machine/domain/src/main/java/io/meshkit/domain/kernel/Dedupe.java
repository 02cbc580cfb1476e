package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.outcomes.OutcomeAccount;
import io.meshkit.domain.outcomes.StoredRejections;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedParts;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ChangeOrigin;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.DedupeRow;
import io.meshkit.v1.RegistryRecord;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates retried mutations. It stores the outcome of each command under its principal and request id, so that a
 * retry gets the same response and is not applied again. To save space, a stored outcome may refer to a record in the
 * journal (the change history) instead of containing it.
 *
 * <p>Rows expire by log time, the timestamps in the Raft log, whether or not they have been deleted yet, so all
 * replicas agree. Stored outcomes count against a quota for each principal, its {@link OutcomeAccount}. A bounded sweep
 * deletes expired rows once per {@link DomainLimits#DEDUPE_SWEEP_EVERY} commands. It resumes where it stopped, because
 * starting from the beginning would scan all tombstones since the last compaction.
 */
public final class Dedupe {
    private static final List<String> PRECONDITION_CODES =
            List.of(ErrorCode.REVISION_MISMATCH.name(), ErrorCode.ALREADY_EXISTS.name(), ErrorCode.NOT_FOUND.name());

    /** The number of commands between two sweeps below {@link FeatureLevel#LARGER_SWEEPS}. */
    private static final int EARLIER_SWEEP_EVERY = 64;

    private Dedupe() {}

    /**
     * Hashes the request without the fields that differ between retries.
     *
     * @param tag the number of the request's field in Command
     */
    public static <Q extends Message> ByteString payloadHash(CommandHandler<Q> handler, int tag, Q operation) {
        return payloadHash(tag, handler.withoutPerAttemptFields(operation));
    }

    /** Returns the SHA-256 of the tag and the deterministically serialized request. */
    static ByteString payloadHash(int tag, Message operation) {
        MessageDigest digest = Bytes.sha256();
        for (int shift = 24; shift >= 0; shift -= 8) {
            digest.update((byte) (tag >>> shift));
        }
        return UnsafeByteOperations.unsafeWrap(digest.digest(Bytes.of(operation)));
    }

    /** Returns true if an outcome, possibly expired, is stored for the request id, which need not be valid. */
    public static boolean hasStoredOutcome(StoreView view, String principal, String requestId) {
        return Check.isRequestId(requestId) && view.get(Tables.DEDUPE, RowKeys.dedupe(principal, requestId)) != null;
    }

    /** Returns the row under the key if it has not expired, or null. */
    static @Nullable DedupeRow find(Overlay overlay, byte[] key, long timeMs) {
        byte[] row = overlay.get(Tables.DEDUPE, key);
        if (row == null) {
            return null;
        }
        DedupeRow storedRow = Bytes.parse(DedupeRow.parser(), row);
        if (storedRow.getExpiresAtMs() > timeMs && !wasLostInFailover(overlay, storedRow)) {
            return storedRow;
        }
        // The row is about to be overwritten, so its entry in the expiry table must go as well.
        overlay.delete(Tables.DEDUPE_EXPIRY, RowKeys.dedupeExpiry(storedRow.getExpiresAtMs(), key));
        return null;
    }

    /** Returns true if a forced region failover lost the mutation, which must then not be reported as applied. */
    private static boolean wasLostInFailover(StoreView view, DedupeRow row) {
        if (!row.hasPosition()) {
            return false;
        }
        Topology topology = Topology.of(view);
        // The epoch counts failovers. The topology contains a replication position if that change survived them.
        return topology.epoch() > 0 && !topology.contains(row.getPosition());
    }

    /**
     * Builds the row of an outcome.
     *
     * @param origin null unless the command changed records that other regions replicate
     */
    private static DedupeRow.Builder newRow(
            ByteString payloadHash, StoredOutcome storedOutcome, @Nullable ChangeOrigin origin) {
        DedupeRow.Builder row = DedupeRow.newBuilder()
                .setPayloadHash(payloadHash)
                .setOutcome(storedOutcome.outcome())
                .setRecordRevision(storedOutcome.recordRevision());
        return origin == null ? row : row.setPosition(origin.getAfter());
    }

    /** Builds the row of a command's outcome, with the hashes by which a retry is recognized. */
    static DedupeRow.Builder newRow(
            DecodedCommand<?> request, StoredOutcome storedOutcome, @Nullable ChangeOrigin origin, int featureLevel) {
        DedupeRow.Builder row = newRow(request.payloadHash(), storedOutcome, origin);
        return featureLevel < FeatureLevel.RETRY_PRECONDITIONS
                ? row
                : row.setUnconditionalHash(request.unconditionalHash());
    }

    /** Returns true if the request differs from that of the row only in its preconditions. */
    static boolean hasOtherPreconditions(DedupeRow row, DecodedCommand<?> request) {
        ByteString earlier = row.getUnconditionalHash().isEmpty() ? row.getPayloadHash() : row.getUnconditionalHash();
        return earlier.equals(request.payloadHash()) || earlier.equals(request.unconditionalHash());
    }

    /** Removes the row if its request has failed on a precondition, so that the caller can read again and retry. */
    static boolean removeIfPreconditionFailed(Overlay overlay, byte[] key, DedupeRow row) {
        if (row.getUnconditionalHash().isEmpty()
                || !PRECONDITION_CODES.contains(row.getOutcome().getRejection().getCode())) {
            return false;
        }
        overlay.delete(Tables.DEDUPE, key);
        overlay.delete(Tables.DEDUPE_EXPIRY, RowKeys.dedupeExpiry(row.getExpiresAtMs(), key));
        return true;
    }

    /** Stores the outcome of a mutation replicated from another region, replacing any other under the key. */
    static void putReplicated(Overlay overlay, byte[] key, ChangeOrigin origin, long revision, long expiresAtMs) {
        // The retry field holds the row that encodeForReplication produced in the other region.
        if (origin.getRetry().isEmpty()) {
            return;
        }
        DedupeRow remoteRow = Bytes.parse(DedupeRow.parser(), origin.getRetry().toByteArray());
        // Looking up at the end of time treats any existing row as expired, which removes its expiry entry.
        find(overlay, key, Long.MAX_VALUE);
        StoredOutcome storedOutcome = new StoredOutcome(
                remoteRow.getOutcome().toBuilder().setRevision(revision).build(),
                remoteRow.getRecordRevision() == 0 ? 0 : revision);
        put(
                overlay,
                key,
                newRow(remoteRow.getPayloadHash(), storedOutcome, origin)
                        .setUnconditionalHash(remoteRow.getUnconditionalHash()),
                expiresAtMs);
    }

    static void put(Overlay overlay, byte[] key, DedupeRow.Builder row, long expiresAtMs) {
        overlay.put(Tables.DEDUPE, key, Bytes.of(row.setExpiresAtMs(expiresAtMs).build()));
        overlay.put(Tables.DEDUPE_EXPIRY, RowKeys.dedupeExpiry(expiresAtMs, key), Bytes.NONE);
    }

    /**
     * Stores the outcome of a command, and charges its size to the principal's quota. Used from feature level 4 (the
     * cluster-wide protocol version) on.
     *
     * @param freeBytes the size up to which the row is not charged
     */
    static void putCharged(
            Overlay overlay,
            KindCatalog kinds,
            byte[] key,
            DedupeRow.Builder row,
            DecodedCommand<?> request,
            long freeBytes,
            DomainLimits limits,
            StateCounters counters) {
        long timeMs = counters.timeMs;
        if (counters.featureLevel >= FeatureLevel.FIXED_REJECTION_SIZE) {
            StoredRejections.shorten(row);
        }
        // Replaces large records in the response with references to their rows.
        RecordReferences.shrink(
                overlay, kinds, request.handler().responsePrototype().getDescriptorForType(), row);
        // The key is stored twice: in the outcome table and in the expiry table.
        long bytes = 2L * key.length + countedBytes(row.build(), counters.featureLevel) - freeBytes;
        if (bytes > 0 && !request.caller().isSystem()) {
            OutcomeAccount account =
                    new OutcomeAccount(overlay, request.caller().principal(), limits, timeMs);
            if (account.checkQuota() == null || row.getOutcome().hasRejection()) {
                account.charge(bytes);
            } else {
                // The principal's quota is full, but the command has run. Store only its result, without the records in
                // the response, which is enough to deduplicate a retry.
                row.setOutcome(Outcomes.withResultOnly(request.handler(), row.getOutcome()))
                        .clearReferences()
                        .clearRecordRevision();
            }
        }
        put(overlay, key, row, timeMs + limits.dedupeRetentionMs());
    }

    /** Returns the size by which a row counts against limits. */
    private static int countedBytes(DedupeRow row, int featureLevel) {
        return featureLevel >= FeatureLevel.FIXED_REJECTION_SIZE
                ? StoredRejections.countedBytes(row)
                : row.getSerializedSize();
    }

    /**
     * Empties the quota accounts when the quorum reaches the level at which wording stops counting. Until then, members
     * may have charged different sizes for the same rejection.
     */
    public static void onFeatureLevelRaised(CommandContext context, int newLevel) {
        if (context.featureLevel() < FeatureLevel.FIXED_REJECTION_SIZE
                && newLevel >= FeatureLevel.FIXED_REJECTION_SIZE) {
            OutcomeAccount.deleteAll(context.overlay());
        }
    }

    /**
     * Returns the encoded row with which other regions deduplicate a retry. The records in a large response are
     * omitted.
     */
    static ByteString encodeForReplication(DecodedCommand<?> request, StoredOutcome storedOutcome, int featureLevel) {
        StoredOutcome replicatedOutcome =
                storedOutcome.outcome().getResponse().size() > DomainLimits.REPLICATED_RESPONSE_BYTES_MAX
                        ? StoredOutcome.complete(Outcomes.withResultOnly(request.handler(), storedOutcome.outcome()))
                        : storedOutcome;
        return newRow(request, replicatedOutcome, null, featureLevel).build().toByteString();
    }

    /**
     * Returns the stored response for a retry. Its records are omitted if they exceed the command's budget, the limit
     * on the data that one command may read and return.
     */
    static CommandOutcome replay(
            StoreView view, KindCatalog kinds, DedupeRow row, CommandHandler<?> handler, Budget budget) {
        // A row that an older release wrote may exceed the size limit. Strip such a row before charging the budget,
        // because all members must compute the same cost for it.
        CommandOutcome outcome = row.getOutcome().getResponse().size() > Budget.RESPONSE_BYTES_MAX
                ? Outcomes.withResultOnly(handler, row.getOutcome())
                : null;
        try {
            outcome = outcome == null ? loadOutcome(budget.meter(view), kinds, row) : outcome;
            budget.chargeResponse(outcome.getResponse().size());
        } catch (Budget.ExceededException e) {
            outcome = Outcomes.withResultOnly(handler, row.getOutcome());
        }
        return Outcomes.markReplayed(handler, outcome);
    }

    /** Returns the row's outcome, with the records that it refers to filled in. */
    private static CommandOutcome loadOutcome(StoreView view, KindCatalog kinds, DedupeRow row) {
        return row.getReferencesCount() > 0
                ? RecordReferences.restore(view, kinds, row)
                : new StoredOutcome(row.getOutcome(), row.getRecordRevision()).restore(view);
    }

    /**
     * Makes a stored outcome independent of a journal entry that is about to be compacted. The row gets its own copy of
     * a small record, or a reference to the current row of a large one.
     */
    static void detachFromJournalEntry(Overlay overlay, KindCatalog kinds, AuditEntry entry, int featureLevel) {
        byte[] key = RowKeys.dedupe(entry.getActor(), entry.getRequestId());
        byte[] row = overlay.get(Tables.DEDUPE, key);
        if (row == null) {
            return;
        }
        DedupeRow storedRow = Bytes.parse(DedupeRow.parser(), row);
        if (storedRow.getRecordRevision() != entry.getRevision()) {
            return;
        }
        DedupeRow.Builder detached = storedRow.toBuilder().clearRecordRevision();
        RegistryRecord record = StoredOutcome.recordOf(entry);
        if (featureLevel >= FeatureLevel.BUDGET && record.getSerializedSize() > RecordReferences.INLINE_BYTES_MAX) {
            // Put an empty placeholder for the record into the response. A replay fills it in from the reference.
            CommandOutcome outcome = storedRow.getOutcome();
            ByteString response =
                    EncodedParts.prependField(StoredOutcome.RECORD_FIELD, Bytes.NONE, outcome.getResponse());
            detached.addReferences(RecordReferences.newReference(kinds, record))
                    .setOutcome(Outcomes.of(response, outcome.getRevision()));
        } else {
            detached.setOutcome(loadOutcome(overlay, kinds, storedRow));
        }
        overlay.put(Tables.DEDUPE, key, Bytes.of(detached.build()));
    }

    /** Removes expired rows, oldest first, once enough commands have passed since the last sweep. */
    static void sweep(Overlay overlay, StateCounters counters, int commandCount, DomainLimits limits) {
        counters.commandsSinceDedupeSweep += commandCount;
        int interval = counters.featureLevel >= FeatureLevel.LARGER_SWEEPS
                ? DomainLimits.DEDUPE_SWEEP_EVERY
                : EARLIER_SWEEP_EVERY;
        if (counters.commandsSinceDedupeSweep >= interval) {
            int rowsMax = limits.dedupeSweepPerCommand() * counters.commandsSinceDedupeSweep;
            counters.commandsSinceDedupeSweep = 0;
            sweep(overlay, counters, rowsMax);
        }
    }

    private static void sweep(Overlay overlay, StateCounters counters, int rowsMax) {
        byte[] from = counters.dedupeSweptKey.isEmpty()
                ? RowKeys.dedupeExpiryBound(0)
                : Keys.after(counters.dedupeSweptKey.toByteArray());
        byte[] to = RowKeys.dedupeExpiryBound(counters.timeMs + 1);
        List<byte[]> expiredKeys = new ArrayList<>();
        try (Cursor cursor = overlay.scan(Tables.DEDUPE_EXPIRY, from, to)) {
            while (expiredKeys.size() < rowsMax && cursor.next()) {
                expiredKeys.add(cursor.key());
            }
        }
        for (byte[] key : expiredKeys) {
            byte[] rowKey = RowKeys.dedupeRowOf(key);
            // The expiry table indexes both outcomes and quota accounts. tableOf returns the table that holds the row.
            overlay.delete(OutcomeAccount.tableOf(rowKey), rowKey);
            overlay.delete(Tables.DEDUPE_EXPIRY, key);
        }
        if (!expiredKeys.isEmpty()) {
            counters.dedupeSweptKey = UnsafeByteOperations.unsafeWrap(expiredKeys.getLast());
        }
    }

    /**
     * Shortens the expiry of stored outcomes and quota accounts to the normal retention, after an administrator has
     * moved log time back.
     *
     * @return true if more rows may remain
     */
    public static boolean capExpiry(CommandContext context, int rowsMax) {
        Overlay overlay = context.overlay();
        long expiresAtMs = OutcomeAccount.expiresAtMs(context.limits(), context.timeMs());
        List<byte[]> keysToCap = new ArrayList<>();
        try (Cursor cursor = overlay.scan(Tables.DEDUPE_EXPIRY, RowKeys.dedupeExpiryBound(expiresAtMs + 1), null)) {
            while (keysToCap.size() < rowsMax && cursor.next()) {
                keysToCap.add(cursor.key());
            }
        }
        long bytes = 0;
        for (byte[] expiryKey : keysToCap) {
            if (bytes >= Budget.STEPS_BYTES_MAX) {
                return true;
            }
            byte[] key = RowKeys.dedupeRowOf(expiryKey);
            byte[] row = overlay.get(OutcomeAccount.tableOf(key), key);
            overlay.delete(Tables.DEDUPE_EXPIRY, expiryKey);
            if (row == null) {
                continue;
            }
            if (OutcomeAccount.tableOf(key).equals(Tables.DEDUPE)) {
                DedupeRow storedRow = Bytes.parse(DedupeRow.parser(), row);
                bytes += countedBytes(storedRow, context.featureLevel());
                put(overlay, key, storedRow.toBuilder(), expiresAtMs);
            } else {
                bytes += row.length;
                overlay.put(Tables.META, key, OutcomeAccount.capExpiry(row, expiresAtMs));
                overlay.put(Tables.DEDUPE_EXPIRY, RowKeys.dedupeExpiry(expiresAtMs, key), Bytes.NONE);
            }
        }
        return keysToCap.size() == rowsMax;
    }
}
