package io.omnirelay.cli.ops.imports;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.SimulateMutationsResponse;
import io.meshkit.v1.SimulatedMutation;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.adapters.Reference;
import io.omnirelay.cli.ops.imports.Change.Phase;
import io.omnirelay.cli.ops.imports.Change.Step;
import io.omnirelay.cli.ops.imports.ImportResult.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Asks the registry which steps of a plan it would refuse. A plan that does not fit into one request is simulated in
 * parts, each of which repeats the earlier steps that its own depend on. Not thread-safe.
 */
final class PlanCheck {
    /** Leaves room below the default limit on requests. It is halved whenever a node finds a part too large. */
    private int partBytesMax = 900 << 10;

    private final RecordClient client;
    private final MutationOptions options;
    private final Map<String, Long> addedRecords = new TreeMap<>();

    PlanCheck(RecordClient client, MutationOptions options, List<Change> changes) {
        this.client = client;
        this.options = options;
        for (Change change : changes) {
            if (change.outcome() != Outcome.CHANGED) {
                addedRecords.merge(
                        change.kind().kind().name(), change.outcome() == Outcome.CREATED ? 1L : -1L, Long::sum);
            }
        }
    }

    /**
     * Returns the errors of the refused steps.
     *
     * @throws RegistryException LIMIT_EXCEEDED if the registry has no room for all new records
     */
    Map<Step, ErrorDetail> simulate(List<Step> steps) {
        Map<Step, ErrorDetail> refusals = new HashMap<>();
        Dependencies dependencies = new Dependencies(steps);
        for (int from = 0, to; from < steps.size(); from = to) {
            TreeMap<Integer, List<SimulatedMutation>> part = new TreeMap<>();
            to = fill(part, steps, from, dependencies);
            SimulateMutationsResponse response;
            try {
                response = client.simulate(
                        part.values().stream().flatMap(List::stream).toList(), addedRecords, options);
            } catch (RegistryException e) {
                if (e.code() != ErrorCode.LIMIT_EXCEEDED) {
                    throw e;
                }
                if (to - from == 1) {
                    refusals.put(steps.get(from), e.detail());
                } else {
                    partBytesMax /= 2;
                    to = from;
                }
                continue;
            }
            if (response.hasExceededLimit()) {
                throw RegistryException.of(
                        ErrorCode.LIMIT_EXCEEDED,
                        "nothing was changed: " + response.getExceededLimit().getMessage(),
                        response.getExceededLimit().getHint());
            }
            int position = 0;
            for (Map.Entry<Integer, List<SimulatedMutation>> entry : part.entrySet()) {
                for (int end = position + entry.getValue().size(); position < end; position++) {
                    if (entry.getKey() >= from && response.containsRefusals(position)) {
                        refusals.putIfAbsent(steps.get(entry.getKey()), response.getRefusalsOrThrow(position));
                    }
                }
            }
        }
        return refusals;
    }

    /** Adds steps, by their position in the plan, while they fit. Returns the position of the first that is left. */
    private int fill(
            Map<Integer, List<SimulatedMutation>> part, List<Step> steps, int from, Dependencies dependencies) {
        long bytes = 0;
        for (int next = from; next < steps.size(); next++) {
            Map<Integer, List<SimulatedMutation>> added = new HashMap<>();
            for (Deque<Integer> needed = new ArrayDeque<>(List.of(next)); !needed.isEmpty(); ) {
                int position = needed.remove();
                if (!part.containsKey(position) && !added.containsKey(position)) {
                    List<SimulatedMutation> mutations = steps.get(position).requests().stream()
                            .map(RecordClient::simulated)
                            .toList();
                    added.put(position, mutations);
                    bytes += mutations.stream()
                            .mapToInt(mutation -> mutation.getSerializedSize() + 4)
                            .sum();
                    if (from > 0) {
                        dependencies.of(position).forEach(needed::add);
                    }
                }
            }
            if (bytes > partBytesMax && next > from) {
                return next;
            }
            part.putAll(added);
        }
        return steps.size();
    }

    /** Finds the earlier steps that can decide whether a step is accepted. */
    private static final class Dependencies {
        private final List<Step> steps;
        private final Map<Reference, List<Integer>> byRecord = new HashMap<>();
        private final Map<Reference, List<Integer>> byOldReference = new HashMap<>();
        private final List<Integer> policies = new ArrayList<>();

        Dependencies(List<Step> steps) {
            this.steps = steps;
            for (int i = 0; i < steps.size(); i++) {
                Change change = steps.get(i).change();
                if (change.kind() == RecordAdapters.POLICY) {
                    policies.add(i);
                } else if (change.kind() != RecordAdapters.SHARD) {
                    byRecord.computeIfAbsent(change.reference(), unused -> new ArrayList<>())
                            .add(i);
                }
                for (Reference reference : change.oldReferences()) {
                    byOldReference
                            .computeIfAbsent(reference, unused -> new ArrayList<>())
                            .add(i);
                }
            }
        }

        Stream<Integer> of(int position) {
            Step step = steps.get(position);
            Change change = step.change();
            List<Reference> records = new ArrayList<>(change.newReferences());
            records.add(change.reference());
            if (change.kind() == RecordAdapters.SHARD) {
                records.add(
                        new Reference(RecordAdapters.QUOTA.kind(), change.name().split("/", 2)[0]));
                records.add(new Reference(RecordAdapters.QUOTA.kind(), "*"));
            }
            List<Integer> referrers = step.phase() == Phase.WRITE
                    ? List.of()
                    : byOldReference.getOrDefault(change.reference(), List.of());
            return Stream.concat(
                            Stream.of(policies, referrers),
                            records.stream().map(record -> byRecord.getOrDefault(record, List.of())))
                    .flatMap(List::stream)
                    .filter(earlier -> earlier < position);
        }
    }
}
