package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.outcomes.OutcomeAccount;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.JournalSummaries;
import io.meshkit.domain.rows.KeyRange;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RestoreRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The low-level operations with which a backup is restored or a quorum is recovered. Unlike ordinary commands, they
 * clear whole tables and write records and audit entries exactly as given. They also advance all counters, so that no
 * revision, lease id, fencing token or shard owner epoch is issued twice.
 *
 * <p>Changes are staged in the command's overlay (its write buffer). The journal is the table of audit entries, and the
 * feature level is the behaviour version on which all servers have agreed. An instance is obtained from the
 * {@link CommandContext} of a command. Not thread-safe.
 */
public final class Restoration {
    /** Below feature level 3, counters continue at a multiple of this after a restore or a forced failover. */
    static final long LEGACY_COUNTER_JUMP = 1_000_000_000;

    /**
     * An upper bound on a quorum's write rate, used to estimate how many revisions were issued after the backup was
     * made.
     */
    private static final long REVISIONS_PER_SECOND = 100_000;

    private final CommandContext context;
    private final Overlay overlay;
    private final StateCounters counters;

    Restoration(CommandContext context) {
        this.context = context;
        this.overlay = context.overlay();
        this.counters = context.counters();
    }

    /** Returns the error that clients get while a restore is running, or null if none is. */
    public static @Nullable ErrorDetail checkNotRestoring(@Nullable RestoreRow restoreInProgress) {
        return restoreInProgress == null
                ? null
                : Errors.of(
                        ErrorCode.NO_QUORUM,
                        "the registry is being restored from a backup; " + restoreInProgress.getRecords()
                                + " records have been restored so far",
                        "Retry later. If the restore was interrupted, 'omnirelay quorum status' shows the command that"
                                + " finishes it.");
    }

    /** Returns the progress of the running restore, or null if there is none. */
    public @Nullable RestoreRow restoreProgress() {
        return counters.restore;
    }

    public void restoreProgress(@Nullable RestoreRow restore) {
        counters.restore = restore;
    }

    /** Removes all records of the kind, and the rows of its indexes. */
    public void clear(RecordKind<?> kind, List<Integer> indexTags) {
        overlay.clear(KeyRange.tag(Tables.RECORDS, kind.tag()));
        indexTags.forEach(tag -> overlay.clear(KeyRange.tag(Tables.INDEX, tag)));
        resetCount(kind.name());
        if (counters.featureLevel >= FeatureLevel.STORAGE_CHARGES) {
            context.storageAccounts().clear();
        }
    }

    /** Ends all leases. */
    public void clearLeases() {
        overlay.clear(KeyRange.all(Tables.LEASES));
        resetCount(LeaseRows.COUNT_NAME);
    }

    private void resetCount(String kind) {
        counters.resetCount(kind);
        // Also forget which principals have used the reserve, the extra capacity beyond the kind's record limit.
        new Reserves(overlay, counters, context.caller()).clear(kind);
    }

    /** Removes the quota usage rows, which have the given prefix, and stops counting usage. */
    public void clearQuotas(byte[] prefix) {
        overlay.clear(KeyRange.prefix(Tables.META, prefix));
        counters.quotaRevision = 0;
    }

    /** Raises lease ids, fencing tokens and epochs to the floor, but not the revision. */
    public void raiseFencingCounters(long floor) {
        counters.raiseFencingCounters(floor);
    }

    /** Raises all counters to the floor, which becomes the command's revision. Keeps the audit history. */
    public void raiseAllCounters(long floor) {
        counters.raiseFencingCounters(floor);
        counters.skipTo(floor);
        context.refreshNextRevision();
        context.forceAuditEntry();
    }

    /**
     * Starts a new audit history as feature level 2 did: at a revision above any that the backed-up quorum can have
     * reached since the backup. The other counters jump ahead too.
     *
     * @param revision the backup's revision
     * @param madeAtMs when the backup was made, Unix ms
     */
    public void startHistoryAtLevel2(long revision, long madeAtMs) {
        long newestKnownRevision = Math.max(revision, counters.revision);
        long revisionsSinceBackup = Math.max(0, counters.timeMs - madeAtMs) / 1000 * REVISIONS_PER_SECOND;
        // Adds a margin of one jump, and rounds up to a multiple of it.
        long firstRevision = (newestKnownRevision + revisionsSinceBackup + 2 * LEGACY_COUNTER_JUMP - 1)
                / LEGACY_COUNTER_JUMP
                * LEGACY_COUNTER_JUMP;
        startHistory(firstRevision);
        // lastGrant is the counter for lease ids and fencing tokens, and epochBase is the base of shard owner epochs.
        counters.lastGrant = Math.max(counters.lastGrant, firstRevision);
        counters.epochBase = firstRevision;
        counters.failoverEpoch += LEGACY_COUNTER_JUMP;
    }

    /** Discards the audit history, and starts a new one at the given revision. */
    public void startHistory(long firstRevision) {
        overlay.clear(KeyRange.all(Tables.JOURNAL));
        overlay.clear(KeyRange.tag(Tables.INDEX, RowKeys.AUDIT_BY_RECORD));
        overlay.clear(KeyRange.tag(Tables.INDEX, RowKeys.AUDIT_BY_REQUEST));
        overlay.clear(KeyRange.tag(Tables.INDEX, RowKeys.AUDIT_BY_SEQUENCE));
        overlay.clear(KeyRange.all(Tables.HISTORY));
        if (counters.featureLevel >= FeatureLevel.JOURNAL_SUMMARIES) {
            overlay.clear(JournalSummaries.rows());
        }
        // The outcomes that are stored to deduplicate retries refer to the journal, so they are cleared too.
        overlay.clear(KeyRange.all(Tables.DEDUPE));
        overlay.clear(KeyRange.all(Tables.DEDUPE_EXPIRY));
        overlay.clear(OutcomeAccount.rows());
        counters.dedupeSweptKey = ByteString.EMPTY;
        counters.revision = firstRevision - 1;
        counters.journalBytes = 0;
        counters.auditBaseHash = counters.chainHash;
        counters.oldestAuditRevision = firstRevision;
        counters.journalGaps = List.of();
        context.refreshNextRevision();
    }

    /** Stages an audit entry of a backup as the newest one. */
    public void restoreAuditEntry(AuditEntry entry) {
        Journal.restoreEntry(overlay, counters, entry);
    }

    /** Turns on access checks, which are off until the state has a role, binding or token. */
    public void enforceAccess() {
        counters.accessRevision = context.nextRevision();
    }

    /** Stages a record unchanged, including its metadata. No record with its name may exist. */
    public <T extends Message> void put(RecordRef<T> ref, T record) {
        RecordKind<T> kind = ref.kind();
        overlay.put(Tables.RECORDS, ref.key(), Bytes.of(record));
        kind.indexKeys(record, counters.featureLevel).forEach(key -> overlay.put(Tables.INDEX, key, Bytes.NONE));
        counters.adjustCount(kind.name(), 1);
        if (counters.featureLevel >= FeatureLevel.STORAGE_CHARGES) {
            context.storageAccounts().startRecount();
        }
        // A record with an origin is replicated between regions. Track the highest revision that any region has
        // assigned.
        if (kind.meta(record).hasOrigin()) {
            counters.lastModRevision =
                    Math.max(counters.lastModRevision, kind.meta(record).getModRevision());
        }
        kind.onChange(context, ref, null, record);
    }

    /** Replaces a record, without updating its metadata or creating an audit entry. */
    public <T extends Message> void replace(RecordRef<T> ref, T before, T after) {
        RecordKind<T> kind = ref.kind();
        overlay.put(Tables.RECORDS, ref.key(), Bytes.of(after));
        kind.indexKeys(before, counters.featureLevel).forEach(key -> overlay.delete(Tables.INDEX, key));
        kind.indexKeys(after, counters.featureLevel).forEach(key -> overlay.put(Tables.INDEX, key, Bytes.NONE));
        kind.onChange(context, ref, before, after);
    }

    /** Ends the restore. Earlier watches cannot resume, and cached permissions and policies are invalidated. */
    public void finish(long revision) {
        counters.restore = null;
        if (counters.featureLevel >= FeatureLevel.UNIQUE_VERSIONS) {
            counters.restoredRevision = revision;
        }
        counters.lowWatermark = revision + 1;
        if (counters.accessRevision > 0) {
            counters.accessRevision = revision;
        }
        counters.policyRevision = revision;
    }
}
