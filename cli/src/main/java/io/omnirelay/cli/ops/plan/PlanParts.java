package io.omnirelay.cli.ops.plan;

import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.SimulatedMutation;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.adapters.Reference;
import io.omnirelay.cli.ops.plan.Change.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Divides the steps of a plan into requests. A node keeps nothing between them, so each part also has the steps of the
 * records that its own refer to, or that refer to its own.
 */
final class PlanParts {
    /**
     * The steps {@code [from, to)}.
     *
     * @param mutations those of these steps and of the related ones, by the steps' positions in the plan
     */
    record Part(int from, int to, SortedMap<Integer, List<SimulatedMutation>> mutations) {}

    private final List<Step> steps;
    private final Map<Reference, List<Integer>> byRecord = new HashMap<>();
    private final Map<Reference, List<Integer>> byOldReference = new HashMap<>();

    /** Quotas and policies can concern any record. */
    private final List<Integer> inEveryPart = new ArrayList<>();

    PlanParts(List<Step> steps) {
        this.steps = steps;
        for (int i = 0; i < steps.size(); i++) {
            Change change = steps.get(i).change();
            if (change.kind() == RecordAdapters.POLICY || change.kind() == RecordAdapters.QUOTA) {
                inEveryPart.add(i);
            } else if (change.kind() != RecordAdapters.SHARD) {
                byRecord.computeIfAbsent(change.reference(), _ -> new ArrayList<>())
                        .add(i);
            }
            for (Reference reference : change.oldReferences()) {
                byOldReference
                        .computeIfAbsent(reference, _ -> new ArrayList<>())
                        .add(i);
            }
        }
    }

    /** Returns a part with at least one step, and with further ones while they fit. */
    Part beginningAt(int from, int bytesMax) {
        SortedMap<Integer, List<SimulatedMutation>> part = new TreeMap<>();
        long bytes = 0;
        int count = 0;
        for (int next = from; next < steps.size(); next++) {
            Map<Integer, List<SimulatedMutation>> added = new HashMap<>();
            Deque<Integer> needed = new ArrayDeque<>(next == from ? inEveryPart : List.of());
            for (needed.add(next); !needed.isEmpty(); ) {
                int position = needed.remove();
                if (!part.containsKey(position) && !added.containsKey(position)) {
                    List<SimulatedMutation> mutations = steps.get(position).requests().stream()
                            .map(RecordClient::simulated)
                            .toList();
                    added.put(position, mutations);
                    bytes += mutations.stream()
                            .mapToInt(mutation -> mutation.getSerializedSize() + 4)
                            .sum();
                    count += mutations.size();
                    relatedTo(position).forEach(needed::add);
                }
            }
            if (next > from && (bytes > bytesMax || count > DomainLimits.SIMULATED_MUTATIONS_MAX)) {
                return new Part(from, next, part);
            }
            part.putAll(added);
        }
        return new Part(from, steps.size(), part);
    }

    private Stream<Integer> relatedTo(int position) {
        Step step = steps.get(position);
        Change change = step.change();
        Stream<Integer> earlier = Stream.concat(change.newReferences().stream(), Stream.of(change.reference()))
                .flatMap(record -> byRecord.getOrDefault(record, List.of()).stream())
                .filter(other -> other < position);
        return step.phase() == Change.Phase.WRITE
                ? earlier
                : Stream.concat(earlier, byOldReference.getOrDefault(change.reference(), List.of()).stream());
    }
}
