package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.RecordMeta;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.file.Spool;
import io.omnirelay.cli.file.StorableConfig;
import io.omnirelay.cli.ops.plan.ImportResult.Outcome;
import io.omnirelay.cli.ops.plan.WriteRules.Kept;
import io.omnirelay.cli.output.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares the records of the files with the registry's, and decides what to change. It writes nothing. */
public final class Planner {
    /** What to do with a record that exists and differs. */
    public enum OnExisting {
        FAIL,
        SKIP,
        UPDATE
    }

    /** Exactly one of the two is set: the change, or the result of a record that is not changed. */
    record Decision(@Nullable Change change, @Nullable ImportResult result) {}

    private final RecordClient client;
    private final OnExisting onExisting;
    private final WriteRules rules;
    private final String changeTicket;
    private final EarlierRuns earlierRuns;

    public Planner(
            RecordClient client,
            OnExisting onExisting,
            WriteRules rules,
            String changeTicket,
            EarlierRuns earlierRuns) {
        this.client = client;
        this.onExisting = onExisting;
        this.rules = rules;
        this.changeTicket = changeTicket;
        this.earlierRuns = earlierRuns;
    }

    WriteRules rules() {
        return rules;
    }

    /** Returns the changes in the order of the files, and reports the other records. */
    List<Change> changes(
            Records records,
            Function<RecordAdapter, StoredRecords> storedRecords,
            Spool spool,
            Consumer<ImportResult> onResult) {
        List<Change> changes = new ArrayList<>();
        records.forEach((kind, record) -> {
            Decision decision =
                    decide(kind, record, storedRecords.apply(kind).get(RecordKinds.nameOf(record)), spool::keep);
            if (decision.change() != null) {
                changes.add(decision.change());
            } else {
                onResult.accept(Objects.requireNonNull(decision.result()));
            }
            return true;
        });
        return changes;
    }

    /** Decides again, because the record has changed since it was read. */
    CompletableFuture<Decision> decideAgain(RecordAdapter kind, Message record) {
        return client.get(kind, record)
                .thenApply(stored -> decide(kind, record, () -> stored, message -> () -> message));
    }

    private Decision decide(
            RecordAdapter kind,
            Message record,
            @Nullable Supplier<Message> stored,
            Function<Message, Supplier<Message>> keep) {
        String name = RecordKinds.nameOf(record);
        try {
            return stored == null
                    ? forMissing(kind, name, record, keep)
                    : forExisting(kind, name, record, stored, keep);
        } catch (RegistryException e) {
            return new Decision(null, ImportResult.failed(kind, name, e.detail()));
        }
    }

    private Decision forMissing(
            RecordAdapter kind, String name, Message record, Function<Message, Supplier<Message>> keep) {
        if (!rules.mayCreate(kind, record)) {
            return unchanged(kind, name, Outcome.SKIPPED, rules.skipCreation(record));
        }
        if (earlierRuns.wasDeleted(kind, name)) {
            return unchanged(kind, name, Outcome.SKIPPED, List.of());
        }
        Supplier<Message> file = keep.apply(record);
        Message created = rules.forCreation(record);
        return new Decision(
                new Change(
                        kind, name, file, null, created.equals(record) ? file : keep.apply(created), List.of(), rules),
                null);
    }

    private Decision forExisting(
            RecordAdapter kind,
            String name,
            Message record,
            Supplier<Message> stored,
            Function<Message, Supplier<Message>> keep) {
        Message storedRecord = stored.get();
        Message current = kind.withoutServerFields(storedRecord);
        WriteRules.Target target = rules.target(kind, record, storedRecord, current);
        Message desired = target.desired();
        if (desired.equals(current) || equalsWhenExported(desired, current)) {
            return unchanged(
                    kind,
                    name,
                    target.isForeign() && !target.kept().isEmpty() ? Outcome.SKIPPED : Outcome.UNCHANGED,
                    target.kept());
        }
        // If only the state differs, and an interrupted import has left it so, finish the job.
        boolean resumes = isUnfinished(storedRecord) && kind.updateRequest(desired, current) == null;
        return switch (resumes ? OnExisting.UPDATE : onExisting) {
            case FAIL -> throw alreadyExists(Difference.between(current, desired));
            case SKIP -> unchanged(kind, name, Outcome.SKIPPED, target.kept());
            case UPDATE -> {
                if (kind.isEmptiedBy(record, desired, current)
                        && !rules.overrides.lifts(Overrides.Check.EMPTY, kind, name)) {
                    throw RegistryException.precondition(
                            "the file would remove all of its content, perhaps because a variable was not set; update the file, or add "
                                    + Overrides.optionFor(Overrides.Check.EMPTY, kind, name),
                            "");
                }
                yield new Decision(
                        new Change(kind, name, keep.apply(record), stored, keep.apply(desired), target.kept(), rules),
                        null);
            }
        };
    }

    private static Decision unchanged(RecordAdapter kind, String name, Outcome outcome, List<Kept> kept) {
        return new Decision(null, new ImportResult(kind, name, outcome, null, List::of, kept, false));
    }

    /** Compares the records as an export would write them, without unknown fields and invalid legacy values. */
    private static boolean equalsWhenExported(Message desired, Message current) {
        return Json.singleLine(desired).equals(Json.singleLine(StorableConfig.convertIfNeeded(current, note -> {})));
    }

    /** Returns true if this import created the record (it has the same change ticket) and it has not changed since. */
    private boolean isUnfinished(Message storedRecord) {
        RecordMeta meta = RecordAdapter.meta(storedRecord);
        return meta.getVersion() == 1 && meta.getChangeTicket().equals(changeTicket);
    }

    private static RegistryException alreadyExists(List<Difference> differences) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                "the record already exists, and differs in "
                        + differences.stream().map(Difference::field).collect(Collectors.joining(", ")),
                "Use --upsert to update it from the file, or --skip-existing to keep it.");
    }
}
