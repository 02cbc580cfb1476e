package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.MutationOptions;
import io.omnirelay.cli.adapters.FieldOwners;
import io.omnirelay.cli.adapters.Owner;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.adapters.Reference;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.ops.plan.ImportResult.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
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
    private static final int WRITE_ATTEMPTS_MAX = 5;

    /** So many changes of rights fit into one request together with the inventory. */
    private static final int CHECKED_RIGHTS_MAX = 500;

    private final RecordClient client;
    private final MutationOptions options;
    private final ApplyOptions apply;
    private final Consumer<String> notes;
    private final SetInventory inventory;
    private final Map<RecordAdapter, Set<String>> members = new HashMap<>();

    /** The names that the inventory lists and the files do not, in the order in which the kinds can be removed. */
    private final Map<RecordAdapter, List<String>> departedNames = new LinkedHashMap<>();

    /** The names that leave the inventory, because their records are gone or belong to someone else. */
    private final Map<RecordAdapter, List<String>> settledNames = new HashMap<>();

    /** The number of records that had been written when the inventory was last written after them. */
    private int confirmedCount;

    private boolean hasStoppedPruning;

    /**
     * Reads the set's inventory.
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
                            .filter(name -> !names.contains(name)
                                    && !foreignRecords.contains(new Reference(kind.kind(), name))
                                    && !records.leavesOut(kind, name))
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
    }

    public List<String> namesToPrune(RecordAdapter kind) {
        return apply.prune() ? departedNames.getOrDefault(kind, List.of()) : List.of();
    }

    private int departedCount() {
        return departedNames.values().stream().mapToInt(List::size).sum();
    }

    /** Returns the removals of the records that have left the files, each before those that its record refers to. */
    List<Change> removals(Function<RecordAdapter, StoredRecords> storedRecords, WriteRules rules) {
        if (departedCount() > 0) {
            notes.accept((departedCount() == 1 ? "1 record has" : departedCount() + " records have")
                    + " left the files of the set " + apply.set()
                    + (apply.prune() ? "" : "; diff --prune lists what apply --prune would remove"));
        }
        List<Change> removals = new ArrayList<>();
        for (RecordAdapter kind : departedNames.keySet()) {
            List<Change> remaining = new ArrayList<>();
            for (String name : namesToPrune(kind)) {
                StoredRecords stored = storedRecords.apply(kind);
                if (isMember(kind, name, stored)) {
                    remaining.add(new Change(kind, name, null, stored.get(name), null, List.of(), rules));
                } else {
                    settle(kind, name);
                }
            }
            while (!remaining.isEmpty()) {
                Set<Reference> referenced = remaining.stream()
                        .flatMap(change -> change.oldReferences().stream())
                        .collect(Collectors.toSet());
                Map<Boolean, List<Change>> parts = remaining.stream()
                        .collect(Collectors.partitioningBy(change -> referenced.contains(change.reference())));
                List<Change> free = Objects.requireNonNull(parts.get(false));
                removals.addAll(free.isEmpty() ? remaining : free);
                remaining = free.isEmpty() ? List.of() : Objects.requireNonNull(parts.get(true));
            }
        }
        return removals;
    }

    private boolean isMember(RecordAdapter kind, String name, StoredRecords stored) {
        Supplier<Message> record = stored.get(name);
        String reason;
        if (stored.isHidden(name)) {
            reason =
                    "it does not exist, or this credential may not read it; the set stops tracking it, so delete it by hand if it exists";
        } else if (record == null) {
            return false;
        } else if (!FieldOwners.setOf(record.get()).equals(apply.set())) {
            reason = "it does not have the set's label";
        } else if (FieldOwners.ofRecord(record.get()) != Owner.FILE) {
            reason = "a process has taken it over";
        } else {
            return true;
        }
        notes.accept(kind.noun() + " " + name + " is not pruned, because " + reason);
        return false;
    }

    /** Lets the name leave the inventory at the end. */
    public void settle(RecordAdapter kind, String name) {
        settledNames.computeIfAbsent(kind, unused -> new ArrayList<>()).add(name);
    }

    /** Throws if the inventory could not be written for this plan. */
    public void check(Plan plan) {
        try {
            if (!plan.isEmpty() || !settledNames.isEmpty() || inventory.hasChanged()) {
                inventory.checkWrite(List.of());
            }
            // The inventory is written again at the end, and a set that forbids this could never be applied again.
            List<Message> rights =
                    plan.requestsOnRights().limit(CHECKED_RIGHTS_MAX).toList();
            if (!rights.isEmpty()) {
                inventory.checkWrite(rights);
            }
        } catch (RegistryException e) {
            throw e.code() != ErrorCode.LIMIT_EXCEEDED || departedCount() == 0
                    ? e
                    : RegistryException.of(
                            e.code(),
                            e.detail().getMessage() + "; the " + departedCount()
                                    + " old names count together with the new ones until their records are pruned",
                            "Rename the records in several commits, each applied with --prune, or split them into several sets.");
        }
    }

    /** Adds the records of the files to the inventory. Call it before they are written. */
    public void begin() {
        inventory.save();
    }

    /** Returns true if records may be removed now. */
    boolean mayPrune(ImportSummary summary, Consumer<ImportResult> onResult) {
        // A removal that has failed says nothing about the others, but another record may be a removed one's
        // replacement.
        if (!hasStoppedPruning
                && summary.hasFailed(result -> !namesToPrune(result.kind()).contains(result.name()))) {
            notes.accept((summary.count(Outcome.REMOVED) == 0 ? "nothing is" : "nothing more is")
                    + " pruned, because another record has failed");
            hasStoppedPruning = true;
        }
        if (!hasStoppedPruning) {
            useInventory(summary, onResult, inventory::requireUnchanged);
        }
        return !hasStoppedPruning;
    }

    /** Drops the names of the removed records from the inventory. */
    public void finish(ImportSummary summary, Consumer<ImportResult> onResult) {
        useInventory(summary, onResult, () -> {
            if (!hasStoppedPruning) {
                settledNames.forEach(inventory::remove);
                inventory.save();
            }
        });
    }

    private void useInventory(ImportSummary summary, Consumer<ImportResult> onResult, Runnable action) {
        try {
            int writtenCount = summary.count(Outcome.CREATED) + summary.count(Outcome.CHANGED);
            if (writtenCount > confirmedCount) {
                confirmedCount = writtenCount;
                confirmMembers();
            }
            action.run();
        } catch (RegistryException e) {
            hasStoppedPruning = true;
            onResult.accept(ImportResult.failed(RecordAdapters.CONFIG, inventory.documentName(), e.detail()));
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
}
