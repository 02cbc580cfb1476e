package io.meshkit.jepsen.workload;

import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.generator.Op;
import io.meshkit.jepsen.history.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Combines several workloads in one fault test. Each thread runs one operation of each in turn, so that they share the
 * rate evenly and every fault affects all of them. Their keys and request ids are disjoint, and each operation is
 * tagged with its workload for the checkers.
 */
final class MixedWorkload implements Workload {
    private final SequencedMap<String, Workload> workloads = new LinkedHashMap<>();
    private final List<Workload> orderedWorkloads;
    private final Map<Integer, Integer> operationCounts = new HashMap<>();

    /** @param workloads at least two, with different names */
    MixedWorkload(List<Workload> workloads) {
        workloads.forEach(workload -> this.workloads.put(workload.name(), workload));
        this.orderedWorkloads = List.copyOf(this.workloads.values());
    }

    @Override
    public String name() {
        return String.join(",", workloads.keySet());
    }

    @Override
    public List<String> settings() {
        return orderedWorkloads.stream()
                .flatMap(workload -> workload.settings().stream())
                .toList();
    }

    @Override
    public boolean needsWatches() {
        return orderedWorkloads.stream().anyMatch(Workload::needsWatches);
    }

    @Override
    public List<String> ownedShards() {
        return orderedWorkloads.stream()
                .flatMap(workload -> workload.ownedShards().stream())
                .toList();
    }

    @Override
    public void setUp(NodeClient client) {
        orderedWorkloads.forEach(workload -> workload.setUp(client));
    }

    @Override
    public Op next(int thread, long process) {
        // Each thread begins with a different workload, so that they do not all run the same one at once.
        int operationCount = operationCounts.merge(thread, 1, Integer::sum);
        Workload workload = orderedWorkloads.get((thread + operationCount) % orderedWorkloads.size());
        return workload.next(thread, process).with(Event.WORKLOAD, workload.name());
    }

    private Workload workloadOf(Op op) {
        Workload workload = workloads.get(op.details().get(Event.WORKLOAD).getAsString());
        if (workload == null) {
            throw new IllegalArgumentException("the operation belongs to no workload: " + op);
        }
        return workload;
    }

    @Override
    public boolean isReadOnly(Op op) {
        return workloadOf(op).isReadOnly(op);
    }

    @Override
    public Completion execute(Op op, NodeClient client) {
        return workloadOf(op).execute(op, client);
    }

    @Override
    public List<Op> finalReads() {
        List<Op> reads = new ArrayList<>();
        for (Workload workload : orderedWorkloads) {
            workload.finalReads().forEach(op -> reads.add(op.with(Event.WORKLOAD, workload.name())));
        }
        return reads;
    }

    /** Returns the record-to-history mapping of the first workload whose records are checked at the end of the run. */
    @Override
    public RecordMapping recordMapping() {
        return orderedWorkloads.stream()
                .map(Workload::recordMapping)
                .filter(RecordMapping::isChecked)
                .findFirst()
                .orElse(RecordMapping.NONE);
    }
}
