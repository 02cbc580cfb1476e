package io.meshkit.domain.shards;

import io.meshkit.domain.placement.Candidate;
import io.meshkit.domain.placement.PlacementStrategy;
import io.meshkit.v1.SimulateShardsResponse;
import io.meshkit.v1.SimulatedAssignment;
import io.meshkit.v1.SimulatedLoad;
import java.util.List;
import java.util.TreeMap;

/**
 * Computes the response of SimulateShards: where one placement strategy would put each shard of a namespace, how many
 * shards would move, and each node's load before and after. Nothing is changed. An instance is used once, by one
 * thread.
 */
final class PlacementSimulation {
    private final PlacementStrategy strategy;
    private final List<Candidate> candidates;
    private final String namespace;
    private final List<SimulatedAssignment> shards;
    private final TreeMap<String, SimulatedLoad.Builder> loads = new TreeMap<>();

    /** Creates a simulation. Both lists must be sorted by id, and there must be at least one candidate. */
    PlacementSimulation(
            PlacementStrategy strategy,
            List<Candidate> candidates,
            String namespace,
            List<SimulatedAssignment> shards) {
        this.strategy = strategy;
        this.candidates = candidates;
        this.namespace = namespace;
        this.shards = shards;
    }

    SimulateShardsResponse run(boolean changesOnly) {
        computeFairShares();
        PlacementStrategy.Placer placer = strategy.prepare(candidates, shards.size());
        SimulateShardsResponse.Builder response = SimulateShardsResponse.newBuilder()
                .setNamespace(namespace)
                .setStrategyId(strategy.id())
                .setShards(shards.size());
        long movedCount = 0;
        for (SimulatedAssignment shard : shards) {
            SimulatedAssignment assignment = simulateAssignment(shard, placer);
            addToLoads(assignment);
            if (assignment.getChangesOwner()) {
                movedCount++;
            }
            if (assignment.getChangesOwner() || !changesOnly) {
                response.addAssignments(assignment);
            }
        }
        loads.values().forEach(response::addLoads);
        return response.setMovedShards(movedCount)
                .setMovedShardsMin(minimumMoves())
                .build();
    }

    private void computeFairShares() {
        double totalWeight = candidates.stream().mapToDouble(Candidate::weight).sum();
        candidates.forEach(
                candidate -> loadOf(candidate.id()).setFairShards(shards.size() * candidate.weight() / totalWeight));
    }

    private static SimulatedAssignment simulateAssignment(SimulatedAssignment shard, PlacementStrategy.Placer placer) {
        String proposed = placer.place(shard.getNamespace(), shard.getShardId(), shard.getLocalityHint())
                .id();
        return shard.toBuilder()
                .setProposedOwnerNodeId(proposed)
                .setChangesOwner(!proposed.equals(shard.getCurrentOwnerNodeId()))
                .build();
    }

    private void addToLoads(SimulatedAssignment assignment) {
        if (!assignment.getCurrentOwnerNodeId().isEmpty()) {
            SimulatedLoad.Builder current = loadOf(assignment.getCurrentOwnerNodeId());
            current.setCurrentShards(current.getCurrentShards() + 1)
                    .setCurrentCapacity(current.getCurrentCapacity() + assignment.getCapacityHint());
        }
        SimulatedLoad.Builder proposed = loadOf(assignment.getProposedOwnerNodeId());
        proposed.setProposedShards(proposed.getProposedShards() + 1)
                .setProposedCapacity(proposed.getProposedCapacity() + assignment.getCapacityHint());
    }

    /** Returns the fewest moves that could reach the proposed loads: the sum of all nodes' gains in shard count. */
    private long minimumMoves() {
        return loads.values().stream()
                .mapToLong(load -> Math.max(0, load.getProposedShards() - load.getCurrentShards()))
                .sum();
    }

    private SimulatedLoad.Builder loadOf(String nodeId) {
        return loads.computeIfAbsent(nodeId, id -> SimulatedLoad.newBuilder().setNodeId(id));
    }
}
