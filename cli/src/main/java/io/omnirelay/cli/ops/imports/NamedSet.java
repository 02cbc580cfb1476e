package io.omnirelay.cli.ops.imports;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.v1.MutationOptions;
import io.omnirelay.cli.adapters.FieldOwners;
import io.omnirelay.cli.adapters.Owner;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.adapters.Reference;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.ops.imports.ImportResult.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Tracks which records a named set has applied, and prunes those that have left its files. Not thread-safe.
 *
 * <p>A record is removed only if the {@link SetInventory} lists it, it has the set's label, and no process owns it. A
 * name is added to the inventory before its record is written, and dropped after the record is removed, so a run that
 * stops halfway loses track of nothing. A run that has written records writes the inventory again afterwards, because
 * an overlapping run may have dropped their names while they did not exist yet.
 */
public final class NamedSet {
    private static final int IN_FLIGHT_MAX = 64;
    private static final int WRITE_ATTEMPTS_MAX = 5;

    private final RecordClient client;
    private final MutationOptions options;
    private final ApplyOptions apply;
    private final Consumer<String> notes;
    private final SetInventory inventory;
    private final Map<RecordAdapter, Set<String>> members = new HashMap<>();

    /** The names that the inventory lists and the files do not, in the order in which the kinds can be removed. */
    private final Map<RecordAdapter, List<String>> departedNames = new LinkedHashMap<>();

    /**
     * Adds the records of the files to the set's inventory. Call it before they are applied.
     *
     * @param kinds the kinds that were read from the files; no others are pruned
     */
    public NamedSet(
            RecordClient client,
            MutationOptions options,
            ApplyOptions apply,
            Records records,
            List<RecordAdapter> kinds,
            Consumer<String> notes) {
        this.client = client;
        this.options = options;
        this.apply = apply;
        this.notes = notes;
        Set<Reference> foreignRecords = new HashSet<>();
        records.forEach((kind, record) -> {
            String name = RecordKinds.nameOf(record);
            if (FieldOwners.ofRecord(record) == Owner.FILE) {
                members.computeIfAbsent(kind, unused -> new HashSet<>()).add(name);
            } else {
                foreignRecords.add(new Reference(kind.kind(), name));
            }
            return true;
        });
        if (members.isEmpty() && apply.prune()) {
            throw RegistryException.invalid(
                    "the input has no records for the set " + apply.set() + ", so --prune would remove all of them",
                    "Nothing was sent. Check the files. To remove a set's last record, use the delete command of its"
                            + " kind.");
        }
        inventory = new SetInventory(client, options, apply.set());
        for (RecordAdapter kind : kinds.reversed()) {
            Set<String> names = members.getOrDefault(kind, Set.of());
            departedNames.put(
                    kind,
                    inventory.names(kind).stream()
                            .filter(name ->
                                    !names.contains(name) && !foreignRecords.contains(new Reference(kind.kind(), name)))
                            .toList());
            inventory.add(kind, names);
        }
        if (apply.prune() && departedNames.values().stream().anyMatch(names -> !names.isEmpty())) {
            // The export may have left out records that nobody wants to remove.
            records.limitedExport().ifPresent(file -> {
                throw RegistryException.invalid(
                        "nothing was applied: the files lack records of the set " + apply.set() + ", and " + file
                                + " is a limited export, which may have omitted them",
                        "If the files have every record that the set should keep, delete the key \"limited\" from that"
                                + " file.");
            });
        }
        inventory.save();
    }

    /** Prunes the records that have left the files, or says why it does not. Call it after the files are applied. */
    public void finish(ImportRun run, ImportSummary summary) {
        try {
            if (!options.getDryRun() && summary.count(Outcome.CREATED) + summary.count(Outcome.CHANGED) > 0) {
                confirmMembers();
            }
            pruneOrExplain(run, summary);
        } catch (RegistryException e) {
            Message document = RecordAdapters.CONFIG.recordNamed(inventory.documentName());
            run.report(ImportResult.failed(RecordAdapters.CONFIG, document, e.detail()));
        }
    }

    /** Throws if another run has changed the inventory, after adding this run's names to it again. */
    private void confirmMembers() {
        RegistryException conflict = null;
        SetInventory current = inventory;
        for (int attempt = 1; ; attempt++) {
            try {
                current.write();
                break;
            } catch (RegistryException e) {
                if (e.code() != ErrorCode.REVISION_MISMATCH || attempt == WRITE_ATTEMPTS_MAX) {
                    throw e;
                }
                conflict = e;
                current = new SetInventory(client, options, apply.set());
                members.forEach(current::add);
            }
        }
        if (conflict != null) {
            throw conflict;
        }
    }

    private void pruneOrExplain(ImportRun run, ImportSummary summary) {
        int departedCount = departedNames.values().stream().mapToInt(List::size).sum();
        if (departedCount == 0) {
            return;
        }
        String departed = (departedCount == 1 ? "1 record has" : departedCount + " records have")
                + " left the files of the set " + apply.set();
        if (!apply.prune()) {
            notes.accept(departed + "; diff --prune lists what apply --prune would remove");
        } else if (run.endedEarly() || summary.exitCode() != 0) {
            // The record that failed may be the replacement of one that has left.
            notes.accept(departed + ", but nothing is pruned unless all other records are applied");
        } else {
            notes.accept(departed);
            prune(run, summary);
        }
    }

    private void prune(ImportRun run, ImportSummary summary) {
        inventory.requireUnchanged();
        departedNames.forEach((kind, names) -> {
            List<String> settledNames = new ArrayList<>();
            List<Message> remaining = readMembers(kind, names, run, settledNames);
            while (!remaining.isEmpty() && !run.endedEarly()) {
                List<Message> next = unreferenced(kind, remaining);
                remaining.removeAll(Set.copyOf(next));
                remove(kind, next, run, summary, settledNames);
            }
            inventory.remove(kind, settledNames);
        });
        if (!options.getDryRun()) {
            inventory.save();
        }
    }

    /** Returns those of the named records that still belong to the set, and adds the other names to the settled ones. */
    private List<Message> readMembers(RecordAdapter kind, List<String> names, ImportRun run, List<String> settled) {
        List<Message> members = new ArrayList<>();
        forEachCall(names, name -> client.get(kind, kind.recordNamed(name)), run, (name, call) -> {
            try {
                Message record = call.join();
                if (!FieldOwners.setOf(record).equals(apply.set())) {
                    noteNotPruned(kind, name, "it does not have the set's label");
                } else if (FieldOwners.ofRecord(record) != Owner.FILE) {
                    noteNotPruned(kind, name, "a process has taken it over");
                } else {
                    members.add(record);
                    return;
                }
            } catch (CompletionException e) {
                if (Importer.hasCode(ErrorCode.FORBIDDEN, e)) {
                    // A limited credential is not told whether a record is missing or belongs to another team.
                    noteNotPruned(
                            kind,
                            name,
                            "it does not exist, or this credential may not read it; the set stops tracking it, so"
                                    + " delete it by hand if it exists");
                } else if (!Importer.hasCode(ErrorCode.NOT_FOUND, e)) {
                    run.report(ImportResult.failed(kind, kind.recordNamed(name), Importer.detail(e)));
                    return;
                }
            }
            settled.add(name);
        });
        return members;
    }

    private void noteNotPruned(RecordAdapter kind, String name, String reason) {
        notes.accept(kind.noun() + " " + name + " is not pruned, because " + reason);
    }

    /** Returns the records on which none of the others depends, or all of them if they form a cycle. */
    private static List<Message> unreferenced(RecordAdapter kind, List<Message> records) {
        Set<Reference> references = records.stream()
                .flatMap(record -> kind.references(record).stream())
                .collect(Collectors.toSet());
        List<Message> unreferenced = records.stream()
                .filter(record -> !references.contains(new Reference(kind.kind(), RecordKinds.nameOf(record))))
                .toList();
        return unreferenced.isEmpty() ? List.copyOf(records) : unreferenced;
    }

    private void remove(
            RecordAdapter kind, List<Message> records, ImportRun run, ImportSummary summary, List<String> settled) {
        // A dry run has not really changed or removed the records that refer to these, so the registry may object.
        boolean expectsReferences = options.getDryRun()
                && RecordAdapters.REFERENCED.contains(kind)
                && summary.count(Outcome.CHANGED) + summary.count(Outcome.REMOVED) > 0;
        forEachCall(records, record -> sendRemoval(kind, record), run, (record, call) -> {
            try {
                var unused = call.join();
            } catch (CompletionException e) {
                if (!Importer.hasCode(ErrorCode.NOT_FOUND, e)
                        && !(expectsReferences && Importer.hasCode(ErrorCode.PRECONDITION_FAILED, e))) {
                    run.report(ImportResult.failed(kind, record, Importer.detail(e)));
                    return;
                }
            }
            settled.add(RecordKinds.nameOf(record));
            run.report(ImportResult.of(kind, record, Outcome.REMOVED));
        });
    }

    /** Removes the record, unless it has changed since its label and owner were checked. */
    private CompletableFuture<Message> sendRemoval(RecordAdapter kind, Message record) {
        return client.send(
                kind.deleteRequest(record),
                options.toBuilder()
                        .setRequestId(LaterChanges.REQUEST_ID_PREFIX + UUID.randomUUID())
                        .setIfMatch(Etags.etagOf(RecordAdapter.meta(record)))
                        .build());
    }

    /** Starts a call for each item, several at a time, and hands them over in order until the run ends. */
    private static <T> void forEachCall(
            List<T> items,
            Function<T, CompletableFuture<Message>> start,
            ImportRun run,
            BiConsumer<T, CompletableFuture<Message>> onCall) {
        for (int from = 0; from < items.size() && !run.endedEarly(); from += IN_FLIGHT_MAX) {
            List<T> batch = items.subList(from, Math.min(items.size(), from + IN_FLIGHT_MAX));
            List<CompletableFuture<Message>> calls = batch.stream().map(start).toList();
            for (int i = 0; i < batch.size(); i++) {
                onCall.accept(batch.get(i), calls.get(i));
            }
        }
    }
}
