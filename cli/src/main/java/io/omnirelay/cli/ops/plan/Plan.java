package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Message;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.Reference;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.file.Spool;
import io.omnirelay.cli.ops.plan.Change.Step;
import io.omnirelay.cli.ops.plan.ImportResult.Outcome;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that make the registry match the files, in an order in which the registry accepts them. {@code mesh diff}
 * prints it, and {@link PlanRun} carries it out for {@code apply} and {@code import}. Not thread-safe.
 *
 * <p>The registry {@linkplain PlanCheck simulates} the steps, and chooses their order.
 */
public final class Plan implements AutoCloseable {
    private final Spool spool = new Spool();
    private List<Step> steps = List.of();

    /**
     * Computes the plan.
     *
     * @param set null unless the records are applied as a named set
     * @param onResult receives the records that the plan does not change, including those that would be refused
     */
    public void compute(
            RecordClient client,
            Planner planner,
            Records records,
            @Nullable NamedSet set,
            MutationOptions options,
            int concurrency,
            Consumer<ImportResult> onResult) {
        Map<RecordAdapter, Set<String>> names = new HashMap<>();
        records.forEach((kind, record) -> {
            names.computeIfAbsent(kind, unused -> new HashSet<>()).add(RecordKinds.nameOf(record));
            return true;
        });
        Map<RecordAdapter, StoredRecords> stored = new HashMap<>();
        Function<RecordAdapter, StoredRecords> read = kind -> stored.computeIfAbsent(kind, unused -> {
            Set<String> wanted = Objects.requireNonNullElseGet(names.remove(kind), HashSet::new);
            wanted.addAll(set == null ? List.of() : set.namesToPrune(kind));
            return new StoredRecords(client, spool, kind, wanted, concurrency);
        });
        Set<Reference> failed = new HashSet<>();
        List<Change> changes = planner.changes(records, read, spool, result -> {
            if (result.failure() != null) {
                failed.add(new Reference(result.kind().kind(), result.name()));
            }
            onResult.accept(result);
        });
        if (set != null) {
            changes.addAll(set.removals(read, planner.rules()));
        }
        PlanCheck check = new PlanCheck(
                client,
                options,
                changes.stream()
                        .flatMap(Change::steps)
                        .sorted(Comparator.comparing(Step::phase))
                        .toList());
        steps = check.order();
        dropRefused(check.refusals(), failed, onResult);
    }

    private void dropRefused(
            Map<Change, ErrorDetail> refusals, Set<Reference> failed, Consumer<ImportResult> onResult) {
        refusals.forEach((change, error) -> {
            // The error of a record whose dependency is missing would only distract from the cause.
            boolean isConsequence = change.newReferences().stream().anyMatch(failed::contains);
            onResult.accept(isConsequence ? change.result(Outcome.NOT_TRIED) : change.failed(error));
            if (change.outcome() == Outcome.CREATED) {
                failed.add(change.reference());
            }
        });
        steps = steps.stream()
                .filter(step -> !refusals.containsKey(step.change()))
                .toList();
    }

    List<Step> steps() {
        return steps;
    }

    /** Returns the requests that change rights and policies, in their order. */
    Stream<Message> requestsOnRights() {
        return steps.stream()
                .filter(step -> step.change().kind().kind().affectsAccess()
                        || step.change().kind().kind().affectsPolicies())
                .flatMap(step -> step.requests().stream());
    }

    public boolean isEmpty() {
        return steps.isEmpty();
    }

    /** Returns the number of records that the plan changes. */
    public int size() {
        return (int) changes().count();
    }

    /** Reports each change as if it had been made. */
    public void preview(Consumer<ImportResult> onResult) {
        changes().forEach(change -> onResult.accept(change.result(change.outcome())));
    }

    private Stream<Change> changes() {
        return steps.stream().filter(step -> !step.isFollowUp()).map(Step::change);
    }

    @Override
    public void close() {
        spool.close();
    }
}
