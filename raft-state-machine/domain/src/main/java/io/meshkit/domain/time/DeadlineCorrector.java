package io.meshkit.domain.time;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Dedupe;
import io.meshkit.domain.kernel.LeasePauses;
import io.meshkit.domain.kernel.LogTime;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.peers.PeerIndexes;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.KeyRange;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.LeasePauseRow;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestoreRow;
import io.meshkit.v1.StateRow;
import io.meshkit.v1.TokenUseRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * Corrects the deadlines in the state after a clock repair. If a leader's clock was far ahead, so is log time, the
 * state machine's clock, and so are the expiry times computed from it. After an administrator has moved log time back,
 * or after a restore, this class adjusts them as {@link StoredTimes} declares.
 *
 * <p>The few rows of the meta table are corrected at once. Records and stored outcomes (responses kept to deduplicate
 * retries) can be many, so the leader proposes steps that each correct a batch. A corrected record gets a new revision,
 * because watchers, backups and other regions must see the change.
 */
public final class DeadlineCorrector {
    private static final int ROWS_PER_STEP = 1_000;

    /** The rows of the meta table that contain times to correct. */
    static final List<MetaRows> META_ROWS = List.of(
            new MetaRows(LeasePauses.rows(), LeasePauseRow.getDefaultInstance()),
            new MetaRows(TokenKind.useRows(), TokenUseRow.getDefaultInstance()));

    /** The kinds to correct, sorted by tag. Includes peers, whose removal is timed from their last change. */
    private static final List<AbstractRecordKind<?>> KINDS = RecordKinds.ALL.stream()
            .filter(kind -> kind.equals(PeerKind.PEER)
                    || StoredTimes.hasCorrectableTimes(RegistryRecord.getDescriptor()
                            .findFieldByName(kind.name())
                            .getMessageType()))
            .toList();

    record MetaRows(KeyRange range, Message prototype) {}

    private DeadlineCorrector() {}

    /** Returns true if the leader has to propose a step. */
    public static boolean needsStep(StoreView view) {
        StateRow state = StateRows.read(view);
        return !state.getDeadlinesFromKey().isEmpty() && !state.hasRestore();
    }

    /** Corrects the meta table's rows after log time was moved back by {@code aheadMs}. */
    static void correctMetaRows(CommandContext context, long aheadMs) {
        RestoreRow restore = context.restoration().restoreProgress();
        if (restore != null) {
            context.restoration().restoreProgress(StoredTimes.corrected(restore, context.timeMs(), aheadMs));
        }
        for (MetaRows rows : META_ROWS) {
            TreeMap<byte[], Message> corrected = new TreeMap<>(Arrays::compareUnsigned);
            try (Cursor cursor = context.view()
                    .scan(Tables.META, rows.range().from(), rows.range().to())) {
                while (cursor.next()) {
                    Message row = Bytes.parse(rows.prototype().getParserForType(), cursor.value());
                    corrected.put(cursor.key(), StoredTimes.corrected(row, context.timeMs(), aheadMs));
                }
            }
            corrected.forEach(context::putMeta);
        }
    }

    /** Corrects the next batch of records or, once those are done, of stored outcomes. */
    public static void nextStep(CommandContext context) {
        // The key at which the correction resumes; empty if none is in progress.
        byte[] from = LogTime.deadlineRepairCursor(context).toByteArray();
        if (from.length == 0) {
            return;
        }
        // A region failover blocks writes, but its own abort deadline must still be corrected. So skip the check that
        // this region may write.
        context.region().skipRoleCheck();
        int rowsLeft = ROWS_PER_STEP;
        for (RecordKind<?> kind : KINDS) {
            for (byte[] key : keys(context.view(), kind, from, rowsLeft + 1)) {
                if (rowsLeft-- == 0 || context.changedBytes() >= Budget.STEPS_BYTES_MAX) {
                    LogTime.deadlineRepairCursor(context, ByteString.copyFrom(key));
                    return;
                }
                correctRecord(context, kind, key);
            }
        }
        // All records are done. Cap the expiry of a batch of stored outcomes. If more remain, set the cursor past the
        // last record, so that the next step comes straight here; otherwise clear the cursor to finish.
        byte[] end = KeyRange.all(Tables.RECORDS).to();
        LogTime.deadlineRepairCursor(
                context, Dedupe.capExpiry(context, ROWS_PER_STEP) ? ByteString.copyFrom(end) : ByteString.EMPTY);
    }

    private static List<byte[]> keys(StoreView view, RecordKind<?> kind, byte[] from, int limit) {
        KeyRange kindRange = KeyRange.tag(Tables.RECORDS, kind.tag());
        byte[] startKey = Arrays.compareUnsigned(from, kindRange.from()) > 0 ? from : kindRange.from();
        List<byte[]> keys = new ArrayList<>();
        if (Arrays.compareUnsigned(startKey, kindRange.to()) < 0) {
            try (Cursor cursor = view.scan(Tables.RECORDS, startKey, kindRange.to())) {
                while (keys.size() < limit && cursor.next()) {
                    keys.add(cursor.key());
                }
            }
        }
        return keys;
    }

    private static <T extends Message> void correctRecord(CommandContext context, RecordKind<T> kind, byte[] key) {
        byte[] row = context.view().get(Tables.RECORDS, key);
        if (row == null) {
            return;
        }
        T record = Bytes.parse(kind.parser(), row);
        RecordRef<T> ref = kind.refOf(record);
        if (isFromOtherRegion(context, ref, record)) {
            return;
        }
        long updatedAtMs = Times.unixMs(kind.meta(record).getUpdatedAt());
        boolean isFromTheFuture = updatedAtMs > context.timeMs();
        // How far the clock was ahead when the record was last written.
        long aheadMs = isFromTheFuture ? LogTime.clockErrorMs(context, updatedAtMs) : 0;
        T corrected = StoredTimes.corrected(record, context.timeMs(), aheadMs);
        boolean awaitsRemoval = record instanceof Peer peer && PeerIndexes.hasDeparted(peer);
        // Rewrite a departed peer even if it is unchanged. This resets its update time, from which its removal is
        // timed.
        if (!corrected.equals(record) || (isFromTheFuture && awaitsRemoval)) {
            context.runUnchecked(() -> context.change(ref, record, corrected));
        }
    }

    /**
     * Returns true if another region's clock set the record's times. That is the case for a replicated record outside
     * the primary region, and for a token that another region issued, unless this region may have renewed it.
     */
    private static boolean isFromOtherRegion(CommandContext context, RecordRef<?> ref, Message record) {
        return (context.region().isRecordReplicated(ref)
                        && context.region().row().getRole() != RegionRole.REGION_ROLE_PRIMARY)
                || (record instanceof AccessToken token
                        && !token.getIssuedByQuorum().isEmpty()
                        && !token.hasRenewalPeriod());
    }
}
