package io.omnirelay.cli.ops.plan;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.ShardsInOtherParts;
import io.meshkit.v1.SimulateMutationsRequest;
import io.meshkit.v1.SimulateMutationsResponse;
import io.meshkit.v1.SimulatedMutation;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.ops.plan.Change.Step;
import io.omnirelay.cli.ops.plan.ImportResult.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Asks the registry in which order to send the steps of a plan, and which it would refuse. A plan that does not fit into
 * one request is sent in parts. Not thread-safe.
 */
final class PlanCheck {
    /** Leaves room below the default limit on requests. It is halved whenever a node finds a part too large. */
    private int partBytesMax = 900 << 10;

    private final RecordClient client;
    private final MutationOptions options;
    private final List<Step> steps;
    private final Map<String, Long> addedRecords = new TreeMap<>();
    private final Map<String, Long> removedShards = new HashMap<>();

    /** The shards that the parts so far would create, by namespace. */
    private final Map<String, Long> createdShards = new HashMap<>();

    private final List<Step> ordered = new ArrayList<>();
    private final Map<Change, ErrorDetail> refusals = new LinkedHashMap<>();

    PlanCheck(RecordClient client, MutationOptions options, List<Step> steps) {
        this.client = client;
        this.options = options;
        this.steps = steps;
        for (Step step : steps) {
            Change change = step.change();
            if (!step.isFollowUp() && change.outcome() != Outcome.CHANGED) {
                addedRecords.merge(
                        change.kind().kind().name(), change.outcome() == Outcome.CREATED ? 1L : -1L, Long::sum);
            }
            countShard(step, Outcome.REMOVED, removedShards);
        }
    }

    private static void countShard(Step step, Outcome outcome, Map<String, Long> countsByNamespace) {
        Change change = step.change();
        if (change.kind() == RecordAdapters.SHARD && change.outcome() == outcome) {
            countsByNamespace.merge(change.kind().kind().namespace(change.name()), 1L, Long::sum);
        }
    }

    /**
     * Returns the steps in the order in which to send them.
     *
     * @throws RegistryException LIMIT_EXCEEDED if the registry has no room for all new records
     */
    List<Step> order() {
        PlanParts parts = new PlanParts(steps);
        for (int from = 0; from < steps.size(); ) {
            PlanParts.Part part = parts.beginningAt(from, partBytesMax);
            SimulateMutationsResponse response;
            try {
                response = client.simulate(requestFor(part), options);
            } catch (RegistryException e) {
                if (e.code() != ErrorCode.LIMIT_EXCEEDED) {
                    throw e;
                }
                if (part.to() - from == 1) {
                    refusals.putIfAbsent(steps.get(from++).change(), e.detail());
                } else {
                    partBytesMax /= 2;
                }
                continue;
            }
            read(part, response);
            from = part.to();
        }
        ordered.sort(Comparator.comparingInt(Step::round));
        return ordered;
    }

    /** Returns the first error of each change that would be refused. */
    Map<Change, ErrorDetail> refusals() {
        return refusals;
    }

    private SimulateMutationsRequest.Builder requestFor(PlanParts.Part part) {
        SimulateMutationsRequest.Builder request =
                SimulateMutationsRequest.newBuilder().setChooseOrder(true).putAllAddedRecords(addedRecords);
        Map<String, Long> created = new HashMap<>();
        Map<String, Long> removed = new HashMap<>();
        part.mutations().forEach((position, mutations) -> {
            request.addAllMutations(mutations);
            countShard(steps.get(position), Outcome.CREATED, created);
            countShard(steps.get(position), Outcome.REMOVED, removed);
        });
        for (String namespace : created.keySet()) {
            ShardsInOtherParts others = ShardsInOtherParts.newBuilder()
                    .setCreated(createdShards.getOrDefault(namespace, 0L))
                    .setRemoved(removedShards.getOrDefault(namespace, 0L) - removed.getOrDefault(namespace, 0L))
                    .build();
            if (!others.equals(ShardsInOtherParts.getDefaultInstance())) {
                request.putOtherParts(namespace, others);
            }
        }
        return request;
    }

    private void read(PlanParts.Part part, SimulateMutationsResponse response) {
        if (response.hasExceededLimit()) {
            throw RegistryException.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "nothing was changed: " + response.getExceededLimit().getMessage(),
                    response.getExceededLimit().getHint());
        }
        if (response.getRoundsCount()
                != part.mutations().values().stream().mapToInt(List::size).sum()) {
            throw RegistryException.precondition(
                    "nothing was changed, because the node is too old to check the plan",
                    "Upgrade the servers. Until then, use the omnirelay of their version.");
        }
        int first = 0;
        for (Map.Entry<Integer, List<SimulatedMutation>> entry :
                part.mutations().entrySet()) {
            int count = entry.getValue().size();
            if (entry.getKey() >= part.from() && entry.getKey() < part.to()) {
                read(steps.get(entry.getKey()), response, first, count);
            }
            first += count;
        }
    }

    /** Reads the answers for the step's mutations, which begin at this index of the request. */
    private void read(Step step, SimulateMutationsResponse response, int first, int count) {
        if (count == 0) {
            ordered.add(step);
        }
        for (int from = 0, i = 0; i < count; i++) {
            if (response.containsRefusals(first + i)) {
                refusals.putIfAbsent(step.change(), response.getRefusalsOrThrow(first + i));
                return;
            }
            int round = response.getRounds(first + i);
            if (i + 1 == count || response.getRounds(first + i + 1) != round) {
                ordered.add(new Step(step.change(), step.phase(), round, from, i + 1));
                from = i + 1;
            }
        }
        countShard(step, Outcome.CREATED, createdShards);
    }
}
