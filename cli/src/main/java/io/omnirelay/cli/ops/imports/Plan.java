package io.omnirelay.cli.ops.imports;

import com.google.protobuf.Message;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.adapters.Reference;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.file.Spool;
import io.omnirelay.cli.ops.imports.Change.Phase;
import io.omnirelay.cli.ops.imports.Change.Step;
import io.omnirelay.cli.ops.imports.ImportResult.Outcome;
import java.util.ArrayList;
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
 * <p>The order begins as a guess. The registry {@linkplain PlanCheck simulates} it, and the steps that it refuses are
 * moved back, in case they need a later one: new shards may need a higher quota, or the room of removed ones.
 */
public final class Plan implements AutoCloseable {
    /** Steps that need each other's effects in turn are rare, and each round simulates the whole plan. */
    private static final int ROUNDS_MAX = 10;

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
        List<Change> changes = planner.changes(records, read, spool, concurrency, result -> {
            if (result.failure() != null) {
                failed.add(new Reference(result.kind().kind(), result.name()));
            }
            onResult.accept(result);
        });
        if (set != null) {
            changes.addAll(set.removals(read));
        }
        steps = changes.stream()
                .flatMap(Change::steps)
                .sorted(Comparator.comparingInt(Plan::stage).thenComparing(Step::phase))
                .toList();
        dropRefused(findOrder(new PlanCheck(client, options, changes)), failed, onResult);
    }

    /** Changes of rights and of policies come last, so that they cannot block the others. */
    private static int stage(Step step) {
        RecordAdapter kind = step.change().kind();
        return kind == RecordAdapters.POLICY ? 2 : kind.kind().affectsAccess() ? 1 : 0;
    }

    /** Returns the steps that are refused in any order that was tried. */
    private Map<Step, ErrorDetail> findOrder(PlanCheck check) {
        for (int round = 1; ; round++) {
            Map<Step, ErrorDetail> refusals = check.simulate(steps);
            if (refusals.isEmpty() || round == ROUNDS_MAX || !postpone(refusals.keySet(), round)) {
                return refusals;
            }
        }
    }

    /** Moves refused steps behind the next stage that has accepted ones. Returns false if there is none. */
    private boolean postpone(Set<Step> refused, int round) {
        List<Step> ordered = new ArrayList<>();
        List<Step> postponed = new ArrayList<>();
        Set<Reference> postponedRecords = new HashSet<>();
        int passedStage = -1;
        int next = 0;
        for (; next < steps.size(); next++) {
            Step step = steps.get(next);
            if (refused.contains(step)
                    || postponedRecords.contains(step.change().reference())) {
                postponedRecords.add(step.change().reference());
                postponed.add(new Step(step.change(), step.phase(), round));
            } else if (passedStage >= 0 && stage(step) > passedStage) {
                break;
            } else {
                passedStage = postponed.isEmpty() ? -1 : Math.max(passedStage, stage(step));
                ordered.add(step);
            }
        }
        if (passedStage >= 0) {
            ordered.addAll(postponed);
            ordered.addAll(steps.subList(next, steps.size()));
            steps = ordered;
        }
        return passedStage >= 0;
    }

    private void dropRefused(Map<Step, ErrorDetail> refusals, Set<Reference> failed, Consumer<ImportResult> onResult) {
        Set<Reference> refused = new HashSet<>();
        for (Step step : refusals.isEmpty() ? List.<Step>of() : steps) {
            ErrorDetail error = refusals.get(step);
            Change change = step.change();
            if (error != null && refused.add(change.reference())) {
                // The error of a record whose dependency is missing would only distract from the cause.
                boolean isConsequence = change.newReferences().stream().anyMatch(failed::contains);
                onResult.accept(isConsequence ? change.result(Outcome.NOT_TRIED) : change.failed(error));
                if (change.outcome() == Outcome.CREATED) {
                    failed.add(change.reference());
                }
            }
        }
        steps = steps.stream()
                .filter(step -> !refused.contains(step.change().reference()))
                .toList();
    }

    List<Step> steps() {
        return steps;
    }

    /** Returns the requests that change rights and policies, in their order. */
    Stream<Message> requestsOnRights() {
        return steps.stream().filter(step -> stage(step) > 0).flatMap(step -> step.requests().stream());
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
        return steps.stream().filter(step -> step.phase() != Phase.SET_STATE).map(Step::change);
    }

    @Override
    public void close() {
        spool.close();
    }
}
