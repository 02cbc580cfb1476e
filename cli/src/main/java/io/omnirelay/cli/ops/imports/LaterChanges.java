package io.omnirelay.cli.ops.imports;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RecordChange;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.output.Names;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps an old file from undoing what someone has decided since. It finds such decisions in the audit history of a
 * record: they are the changes that neither a file nor the registry itself has made. Thread-safe.
 */
final class LaterChanges {
    /** Begins the request id of every change that a file causes. */
    static final String REQUEST_ID_PREFIX = "import-";

    private static final int ENTRIES_MAX = 100;

    private LaterChanges() {}

    /** Returns an error if the record is missing because someone has deleted it. */
    static CompletableFuture<Optional<ErrorDetail>> checkNotDeleted(
            RecordClient client, RecordAdapter adapter, Message record) {
        return client.history(adapter, record, 1).thenApply(entries -> {
            for (AuditEntry entry : entries) {
                if (isDecision(entry)
                        && changeOf(entry, adapter, record)
                                .filter(change -> !change.hasAfter())
                                .isPresent()) {
                    return undoesDecision("it was deleted", entry);
                }
            }
            return Optional.empty();
        });
    }

    /** Returns an error if one of the differences gives a field the value that someone has replaced. */
    static CompletableFuture<Optional<ErrorDetail>> checkNotReverted(
            RecordClient client, RecordAdapter adapter, Message record, List<Difference> differences) {
        return client.history(adapter, record, ENTRIES_MAX).thenApply(entries -> {
            Map<String, Difference> undecided = new HashMap<>();
            differences.forEach(difference -> undecided.put(difference.field(), difference));
            boolean mayBePurged = differences.stream().anyMatch(LaterChanges::isContent);
            for (AuditEntry entry : entries) {
                List<Difference> changedFields = changedFields(entry, adapter, record);
                if (mayBePurged && isDecision(entry) && replacesPurgedVersion(entry, adapter, record)) {
                    return undoesDecision("it may hold a purged version, which was replaced", entry);
                }
                mayBePurged &= isDecision(entry) || changedFields.stream().noneMatch(LaterChanges::isContent);
                for (Difference past : changedFields) {
                    Difference planned = undecided.get(past.field());
                    if (planned != null && !isDecision(entry)) {
                        // Files have set the field since, and may take that back.
                        undecided.remove(past.field());
                    } else if (planned != null && Objects.equals(planned.after(), past.before())) {
                        return undoesDecision(past.field() + " was changed", entry);
                    }
                }
            }
            return Optional.empty();
        });
    }

    /** The registry ends a release on behalf of the person who started it. */
    private static boolean isDecision(AuditEntry entry) {
        return !entry.getRequestId().startsWith(REQUEST_ID_PREFIX)
                && (!entry.getActor().startsWith("meshkit:") || entry.getVerb().equals("EndConfigRelease"));
    }

    private static boolean isContent(Difference difference) {
        return difference.field().startsWith("text") || difference.field().startsWith("document");
    }

    /** Nothing is left of such a version with which the file could be compared. */
    private static boolean replacesPurgedVersion(AuditEntry entry, RecordAdapter adapter, Message record) {
        return changeOf(entry, adapter, record)
                .map(RecordChange::getBefore)
                .filter(before -> before.hasConfig() && !EncodedDocuments.hasContent(before.getConfig()))
                .isPresent();
    }

    private static List<Difference> changedFields(AuditEntry entry, RecordAdapter adapter, Message record) {
        return changeOf(entry, adapter, record)
                .filter(change -> change.hasBefore() && change.hasAfter())
                .map(change -> Difference.between(
                        adapter.withoutServerFields(RecordKinds.unwrap(change.getBefore())),
                        adapter.withoutServerFields(RecordKinds.unwrap(change.getAfter()))))
                .orElse(List.of());
    }

    private static Optional<RecordChange> changeOf(AuditEntry entry, RecordAdapter adapter, Message record) {
        return entry.getChangesList().stream()
                .filter(change -> change.getKind().equals(adapter.kind().name())
                        && change.getName().equals(RecordKinds.nameOf(record)))
                .findFirst();
    }

    private static Optional<ErrorDetail> undoesDecision(String change, AuditEntry entry) {
        return Optional.of(RegistryException.precondition(
                        "the file would undo a later decision: " + change + " by " + entry.getActor() + " at "
                                + Names.format(entry.getTime()) + "; update the file, or add --override operator",
                        "")
                .detail());
    }
}
