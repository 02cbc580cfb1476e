package io.meshkit.domain.shards;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.placement.Candidate;
import io.meshkit.domain.placement.PlacementLabels;
import io.meshkit.domain.placement.PlacementStrategies;
import io.meshkit.domain.placement.PlacementStrategy;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.Shard;
import io.meshkit.v1.SimulateShardsRequest;
import io.meshkit.v1.SimulatedAssignment;
import io.meshkit.v1.SimulationNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Serves SimulateShards, which shows which nodes would own the shards of a namespace under a placement strategy. The
 * nodes come from the request, or else are the active registered peers. This class validates the request and bounds its
 * cost; {@link PlacementSimulation} computes the result.
 */
public final class SimulationQueries {
    /** The heap of a shard or a node with its part of the response, without their texts. */
    private static final int ITEM_BYTES = 320;

    private SimulationQueries() {}

    public static List<QueryHandler<?>> all() {
        return List.of(
                QueryHandler.collecting(SimulateShardsRequest.getDefaultInstance(), SimulationQueries::simulate));
    }

    private static QueryResult simulate(StoreView view, SimulateShardsRequest request, Check check, ReadMemory memory) {
        check.id("namespace", request.getNamespace());
        String strategyId = request.getStrategyId().isEmpty() ? PlacementStrategies.DEFAULT : request.getStrategyId();
        Optional<PlacementStrategy> strategy = PlacementStrategies.find(strategyId);
        check.that(
                strategy.isPresent(),
                () -> Errors.unknownValue("strategyId", "strategy", strategyId, PlacementStrategies.ids()));
        List<Candidate> candidates = request.getNodesCount() == 0
                ? registeredCandidates(view, memory)
                : requestedCandidates(request.getNodesList(), check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        check.that(
                !candidates.isEmpty(),
                () -> Errors.invalid(
                        "nodes",
                        "there is no active peer to place the shards on",
                        "Register a peer, or specify the peer ids to simulate."));
        // Limit the points on the consistent-hash ring. Nodes in the request are always checked, but registered peers
        // only if the ring strategy is used.
        if (request.getNodesCount() > 0 || strategyId.equals(PlacementStrategies.RING)) {
            check.atMost(
                    DomainLimits.SIMULATION_RING_POINTS_MAX,
                    PlacementStrategies.ringPoints(candidates),
                    "nodes",
                    "hash ring points (64 per unit of weight)");
        }
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        List<SimulatedAssignment> shards = readShards(view, request.getNamespace(), memory);
        if (shards.size() > DomainLimits.SIMULATION_SHARDS_MAX) {
            return new QueryResult.Refused(Errors.ofField(
                    ErrorCode.LIMIT_EXCEEDED,
                    "namespace",
                    "namespace " + request.getNamespace() + " has more than " + DomainLimits.SIMULATION_SHARDS_MAX
                            + " shards, the limit for a simulation",
                    "Simulate a smaller namespace."));
        }
        if ((long) shards.size() * candidates.size() > DomainLimits.SIMULATION_PAIRS_MAX) {
            return new QueryResult.Refused(Errors.ofField(
                    ErrorCode.LIMIT_EXCEEDED,
                    "nodes",
                    "simulating " + shards.size() + " shards on " + candidates.size() + " peers exceeds the limit of "
                            + DomainLimits.SIMULATION_PAIRS_MAX + " combinations",
                    "Specify fewer peers."));
        }
        return new QueryResult.Answered(
                new PlacementSimulation(strategy.orElseThrow(), candidates, request.getNamespace(), shards)
                        .run(request.getChangesOnly()));
    }

    private static List<Candidate> requestedCandidates(List<SimulationNode> nodes, Check check) {
        check.atMost(DomainLimits.SIMULATION_NODES_MAX, nodes.size(), "nodes", "elements");
        TreeSet<String> ids = new TreeSet<>();
        List<Candidate> candidates = new ArrayList<>();
        for (int i = 0; i < nodes.size() && check.isClean(); i++) {
            SimulationNode node = nodes.get(i);
            String field = "nodes[" + i + "]";
            double weight = node.getWeight() == 0 ? 1 : node.getWeight();
            check.id(field + ".nodeId", node.getNodeId())
                    .number(field + ".weight", weight, PlacementLabels.WEIGHT_MIN, PlacementLabels.WEIGHT_MAX)
                    .text(field + ".region", node.getRegion())
                    .text(field + ".zone", node.getZone())
                    .that(
                            ids.add(node.getNodeId()),
                            () -> Errors.duplicate(field + ".nodeId", "node", node.getNodeId()));
            candidates.add(new Candidate(node.getNodeId(), weight, node.getRegion(), node.getZone()));
        }
        candidates.sort(Comparator.comparing(Candidate::id));
        return candidates;
    }

    /** Returns the active peers, sorted by id. The limit on nodes in a request does not apply to them. */
    private static List<Candidate> registeredCandidates(StoreView view, ReadMemory memory) {
        List<Candidate> candidates = new ArrayList<>();
        PeerKind.PEER.forEach(view, peer -> {
            if (peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_ACTIVE
                    && peer.getStatus() != PeerStatus.PEER_STATUS_LEFT) {
                memory.hold(ITEM_BYTES + ReadMemory.textBytes(peer.getId(), peer.getRegion(), peer.getZone()));
                candidates.add(
                        new Candidate(peer.getId(), PlacementLabels.weight(peer), peer.getRegion(), peer.getZone()));
            }
        });
        return candidates;
    }

    /** Returns the current assignments, sorted by shard id. Reads at most one more than the limit allows. */
    private static List<SimulatedAssignment> readShards(StoreView view, String namespace, ReadMemory memory) {
        List<SimulatedAssignment> shards = new ArrayList<>();
        try (Cursor cursor = Range.prefix(Tables.RECORDS, ShardKind.namespacePrefix(namespace))
                .scan(view)) {
            while (cursor.next() && shards.size() <= DomainLimits.SIMULATION_SHARDS_MAX) {
                Shard shard = Bytes.parse(Shard.parser(), cursor.value());
                String locality = PlacementLabels.locality(shard);
                memory.hold(ITEM_BYTES + ReadMemory.textBytes(shard.getShardId(), shard.getOwnerNodeId(), locality));
                shards.add(SimulatedAssignment.newBuilder()
                        .setNamespace(namespace)
                        .setShardId(shard.getShardId())
                        .setCurrentOwnerNodeId(shard.getOwnerNodeId())
                        .setCapacityHint(shard.getCapacityHint())
                        .setLocalityHint(locality)
                        .build());
            }
        }
        return shards;
    }
}
