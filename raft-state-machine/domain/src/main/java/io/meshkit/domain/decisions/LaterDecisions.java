package io.meshkit.domain.decisions;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.config.ConfigHistory;
import io.meshkit.domain.config.PurgedHashes;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.KindCatalog;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.FileMode;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a mutation from a file if it would undo a decision. It finds decisions in the journal of the record: they are
 * the changes that neither a file nor the registry itself has made. Changes from files do not count, so that reverting a
 * commit works. A restore is a decision too. It has no entry for each record, but leaves the record in another state
 * than the entry before it. A named set owns its records, so only a restore counts against it, except for those of access.
 */
public final class LaterDecisions implements CommandContext.Guard {
    /** Begins the request id of every change that a file causes. */
    public static final String REQUEST_ID_PREFIX = "import-";

    /** The field of an error of this guard. */
    public static final String OVERRIDE_FIELD = "options.undoDecision";

    /** These bound the work of the apply thread. */
    private static final int ENTRIES_MAX = 100;

    private static final int BYTES_MAX = 4 << 20;

    private static final String BY_RESTORE = "by the restore of a backup";

    @Override
    public @Nullable ErrorDetail check(CommandContext context) {
        FileMode mode = context.options().getFileMode();
        if (mode == FileMode.FILE_MODE_UNSPECIFIED || context.options().getUndoDecision()) {
            return null;
        }
        for (RecordChange change : context.changes()) {
            RecordKind<?> kind = context.kinds().ofName(change.getKind());
            Predicate<AuditEntry> isDecision =
                    entry -> (kind.affectsAccess() || mode != FileMode.FILE_MODE_SET) && isDecision(entry);
            ErrorDetail refusal = null;
            if (change.hasBefore()) {
                refusal = change.hasAfter()
                        ? checkNotReverted(context, kind, change, isDecision)
                        : checkNotRestored(context, change);
            } else if (kind.affectsAccess() || mode != FileMode.FILE_MODE_IMPORT) {
                refusal = checkNotDeleted(context, change, isDecision);
            }
            if (refusal == null) {
                refusal = checkNotAborted(context, change);
            }
            if (refusal == null) {
                refusal = checkPlanNotDecided(change);
            }
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    private static @Nullable ErrorDetail checkNotDeleted(
            CommandContext context, RecordChange creation, Predicate<AuditEntry> isDecision) {
        for (AuditEntry entry : history(context.view(), creation, 1)) {
            RecordChange past = Journal.changeIn(entry, creation.getKind(), creation.getName());
            boolean wasRestored = past.hasAfter() && context.mayBeRestored(metaOf(context, past.getAfter()));
            RegistryRecord last = past.hasAfter() ? past.getAfter() : past.getBefore();
            // Another team's record of the same name is not the one that the file has.
            if ((wasRestored || (isDecision.test(entry) && !past.hasAfter()))
                    && context.checkMayPut(context.kinds().refOf(last), KindCatalog.unwrap(last)) == null) {
                return undoes("it was deleted " + (wasRestored ? BY_RESTORE : byWhom(entry)));
            }
        }
        return null;
    }

    /** Returns an error if the record exists only because a restore has undone its deletion. */
    private static @Nullable ErrorDetail checkNotRestored(CommandContext context, RecordChange removal) {
        return context.mayBeRestored(metaOf(context, removal.getBefore()))
                        && history(context.view(), removal, 1).stream()
                                .anyMatch(entry -> !Journal.changeIn(entry, removal.getKind(), removal.getName())
                                        .hasAfter())
                ? undoes("it was brought back " + BY_RESTORE)
                : null;
    }

    /** A pipeline that applies its files regularly must not give a bad version to the canaries again and again. */
    private static @Nullable ErrorDetail checkNotAborted(CommandContext context, RecordChange update) {
        ConfigDocument after = update.getAfter().getConfig();
        if (ConfigReleases.isRunning(
                        EncodedDocuments.releaseOf(update.getBefore().getConfig()))
                || !ConfigReleases.isRunning(EncodedDocuments.releaseOf(after))) {
            return null;
        }
        return ConfigHistory.findAborted(context.view(), EncodedDocuments.candidateVersion(after))
                // An import may bring back a deleted document together with its release.
                .filter(aborted -> aborted.getRevision() > after.getMeta().getCreateRevision())
                .map(aborted ->
                        undoes("the release of this content as version " + aborted.getVersion() + " was aborted"))
                .orElse(null);
    }

    /** Someone who holds a release at a step must be able to rely on that, whatever a pipeline applies meanwhile. */
    private static @Nullable ErrorDetail checkPlanNotDecided(RecordChange update) {
        ConfigRelease before = EncodedDocuments.releaseOf(update.getBefore().getConfig());
        ConfigRelease after = EncodedDocuments.releaseOf(update.getAfter().getConfig());
        if (!ConfigReleases.isRunning(before)
                || before.getPlanIsFromFile()
                || before.getPlan().equals(after.getPlan())) {
            return null;
        }
        return undoes("the plan of the running release was not set by a file");
    }

    /** Returns an error if the update gives a field the value that someone has replaced. */
    private static @Nullable ErrorDetail checkNotReverted(
            CommandContext context, RecordKind<?> kind, RecordChange update, Predicate<AuditEntry> isDecision) {
        SortedMap<String, FieldChanges.Change> undecided = FieldChanges.of(kind, update);
        boolean mayBePurged = update.getAfter().hasConfig() && changesContent(undecided);
        SortedSet<String> reverted = new TreeSet<>();
        String newest = null;
        RegistryRecord later = update.getBefore();
        for (AuditEntry entry : history(context.view(), update, ENTRIES_MAX)) {
            RecordChange past = Journal.changeIn(entry, update.getKind(), update.getName());
            if (undecided.isEmpty() || !past.hasAfter()) {
                break;
            }
            if (wasRestoredBetween(context, past.getAfter(), later)) {
                RecordChange restore = past.toBuilder()
                        .setBefore(past.getAfter())
                        .setAfter(later)
                        .build();
                if (reverted.addAll(revertedFields(undecided, FieldChanges.of(kind, restore))) && newest == null) {
                    newest = BY_RESTORE;
                }
            }
            if (!past.hasBefore()
                    || metaOf(context, past.getAfter()).getCreateRevision()
                            != metaOf(context, update.getAfter()).getCreateRevision()) {
                break;
            }
            later = past.getBefore();
            // Nothing is left of a version that 0.7.0 has purged with which the file could be compared.
            if (mayBePurged
                    && isDecision.test(entry)
                    && !EncodedDocuments.hasContent(past.getBefore().getConfig())
                    && PurgedHashes.wasPurgedWithoutHash(
                            context.view(),
                            EncodedDocuments.currentVersion(past.getBefore().getConfig()))) {
                return undoes("it may hold a purged version, which was replaced " + byWhom(entry));
            }
            SortedMap<String, FieldChanges.Change> changed = FieldChanges.of(kind, past);
            if (!isDecision.test(entry)) {
                // Files have set these fields since, and may take that back.
                changed.keySet().forEach(undecided::remove);
                mayBePurged &= !changesContent(changed);
            } else if (reverted.addAll(revertedFields(undecided, changed)) && newest == null) {
                newest = byWhom(entry);
            }
        }
        // An override would undo all of these, so the error names them all.
        return newest == null
                ? null
                : undoes(Errors.listSome(reverted)
                        + (reverted.size() == 1 ? " was changed " : " were changed, last ")
                        + newest);
    }

    /** Returns the fields to which the file would give the value that a decision has replaced. */
    private static List<String> revertedFields(
            SortedMap<String, FieldChanges.Change> planned, SortedMap<String, FieldChanges.Change> decided) {
        return decided.entrySet().stream()
                .filter(field -> planned.get(field.getKey()) instanceof FieldChanges.Change change
                        && Objects.equals(change.after(), field.getValue().before()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Purged content cannot be compared, and has a check of its own. */
    private static boolean wasRestoredBetween(CommandContext context, RegistryRecord earlier, RegistryRecord later) {
        RecordMeta meta = metaOf(context, later);
        return context.mayBeRestored(meta)
                && meta.getModRevision() != metaOf(context, earlier).getModRevision()
                && (!earlier.hasConfig() || EncodedDocuments.hasContent(earlier.getConfig()));
    }

    private static boolean changesContent(SortedMap<String, FieldChanges.Change> changes) {
        return changes.keySet().stream().anyMatch(path -> path.startsWith("text") || path.startsWith("document"));
    }

    private static RecordMeta metaOf(CommandContext context, RegistryRecord record) {
        return context.kinds().kindOf(record).meta(KindCatalog.unwrap(record));
    }

    /** The registry ends a release on behalf of the person who started it. */
    private static boolean isDecision(AuditEntry entry) {
        return !entry.getRequestId().startsWith(REQUEST_ID_PREFIX)
                && (!Caller.isReserved(entry.getActor()) || entry.getVerb().equals("EndConfigRelease"));
    }

    /** Returns the newest entries of the record, newest first. */
    private static List<AuditEntry> history(StoreView view, RecordChange record, int entriesMax) {
        List<AuditEntry> entries = new ArrayList<>();
        byte[] prefix = RowKeys.auditByRecordPrefix(record.getKind(), record.getName());
        try (Cursor index = view.scanDescending(Tables.INDEX, prefix, Keys.prefixEnd(prefix))) {
            for (long bytes = 0; entries.size() < entriesMax && bytes < BYTES_MAX && index.next(); ) {
                entries.add(Objects.requireNonNull(Journal.get(view, RowKeys.revisionOf(index.key()))));
                bytes += entries.getLast().getSerializedSize();
            }
        }
        return entries;
    }

    private static String byWhom(AuditEntry entry) {
        return "by " + entry.getActor() + " at "
                + Instant.ofEpochSecond(entry.getTime().getSeconds());
    }

    private static ErrorDetail undoes(String decision) {
        return Errors.ofField(
                ErrorCode.PRECONDITION_FAILED,
                OVERRIDE_FIELD,
                "the file would undo a later decision: " + decision,
                "Update the file. To undo the decision, set options.undoDecision.");
    }
}
