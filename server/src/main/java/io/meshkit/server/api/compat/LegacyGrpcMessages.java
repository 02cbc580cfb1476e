package io.meshkit.server.api.compat;

import com.google.protobuf.Timestamp;
import io.meshkit.v1.ListShardsResponse;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardDiff;
import io.meshkit.v1.SimulateShardsResponse;
import io.meshkit.v1.SimulatedAssignment;
import io.omnirelay.mesh.control.v1.ShardDiffNotification;
import io.omnirelay.mesh.control.v1.ShardDiffResponse;
import io.omnirelay.mesh.control.v1.ShardHistory;
import io.omnirelay.mesh.control.v1.ShardListResponse;
import io.omnirelay.mesh.control.v1.ShardRecord;
import io.omnirelay.mesh.control.v1.ShardSimulationAssignment;
import io.omnirelay.mesh.control.v1.ShardSimulationChange;
import io.omnirelay.mesh.control.v1.ShardSimulationResponse;
import java.util.List;

/**
 * Converts {@code meshkit.v1} shard responses into the gRPC messages of the legacy OmniRelay control API, which the
 * server supports for existing clients.
 */
final class LegacyGrpcMessages {
    private LegacyGrpcMessages() {}

    static ShardListResponse toListResponse(ListShardsResponse page) {
        ShardListResponse.Builder response = ShardListResponse.newBuilder()
                .setNextCursor(page.getNextCursor())
                .setVersion(page.getReadInfo().getRevision());
        page.getShardsList().forEach(shard -> response.addShards(toRecord(shard)));
        return response.build();
    }

    static ShardDiffResponse toDiffResponse(List<ShardDiff> diffs) {
        ShardDiffResponse.Builder response = ShardDiffResponse.newBuilder();
        diffs.forEach(diff -> response.addDiffs(toNotification(diff)));
        return diffs.isEmpty()
                ? response.build()
                : response.setLastPosition(diffs.getLast().getPosition()).build();
    }

    static ShardDiffNotification toNotification(ShardDiff diff) {
        ShardDiffNotification.Builder notification =
                ShardDiffNotification.newBuilder().setPosition(diff.getPosition());
        if (diff.hasCurrent()) {
            notification.setCurrent(toRecord(diff.getCurrent()));
        }
        if (diff.hasPrevious()) {
            notification.setPrevious(toRecord(diff.getPrevious()));
        }
        if (diff.hasHistory()) {
            notification.setHistory(ShardHistory.newBuilder()
                    .setActor(diff.getHistory().getActor())
                    .setReason(diff.getHistory().getReason())
                    .setChangeTicket(diff.getHistory().getChangeTicket())
                    .setPreviousOwnerNodeId(diff.getHistory().getPreviousOwnerNodeId()));
        }
        return notification.build();
    }

    private static ShardRecord toRecord(Shard shard) {
        return ShardRecord.newBuilder()
                .setNamespace(shard.getNamespace())
                .setShardId(shard.getShardId())
                .setStrategyId(shard.getStrategyId())
                .setOwnerNodeId(shard.getOwnerNodeId())
                .setLeaderId(shard.getLeaderId())
                .setCapacityHint(shard.getCapacityHint())
                .setStatusValue(shard.getStatusValue())
                .setVersion(shard.getMeta().getVersion())
                .setChecksum(shard.getChecksum())
                .setUpdatedAt(shard.getMeta().getUpdatedAt())
                .setChangeTicket(shard.getMeta().getChangeTicket())
                .build();
    }

    static ShardSimulationResponse toSimulationResponse(SimulateShardsResponse simulation, Timestamp now) {
        ShardSimulationResponse.Builder response = ShardSimulationResponse.newBuilder()
                .setNamespace(simulation.getNamespace())
                .setStrategyId(simulation.getStrategyId())
                .setGeneratedAt(now);
        for (SimulatedAssignment assignment : simulation.getAssignmentsList()) {
            response.addAssignments(ShardSimulationAssignment.newBuilder()
                    .setNamespace(assignment.getNamespace())
                    .setShardId(assignment.getShardId())
                    .setOwnerNodeId(assignment.getProposedOwnerNodeId())
                    .setCapacity(assignment.getCapacityHint())
                    .setLocalityHint(assignment.getLocalityHint()));
            if (assignment.getChangesOwner()) {
                response.addChanges(ShardSimulationChange.newBuilder()
                        .setNamespace(assignment.getNamespace())
                        .setShardId(assignment.getShardId())
                        .setCurrentOwner(assignment.getCurrentOwnerNodeId())
                        .setProposedOwner(assignment.getProposedOwnerNodeId())
                        .setChangesOwner(true));
            }
        }
        return response.build();
    }
}
