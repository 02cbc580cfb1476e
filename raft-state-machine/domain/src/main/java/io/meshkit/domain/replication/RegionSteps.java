package io.meshkit.domain.replication;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.FencingFloor;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AdvanceFailoverRequest;
import io.meshkit.v1.Failover;
import io.meshkit.v1.FailoverStep;
import io.meshkit.v1.InvalidateRegionRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RaiseFencingFloorRequest;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.ReplicationPosition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The decisions that a region's Raft leader makes in the background for cross-region replication: whether to invalidate
 * its region because another has become the primary, when to advance or abort a planned failover, and which region to
 * copy from.
 *
 * <p>An invalidated region has been superseded by a failover, and must rejoin. A topology lists the regions and the
 * failovers so far, each of which starts a new epoch. A position is an epoch and a sequence number in the stream of
 * replicated changes. A backfilling region is still making its initial copy.
 *
 * <p>The decisions are pure functions of the local state and the last reports of the other regions. Each proposed
 * command is checked again when it is applied, so stale reports and leader changes do no harm.
 */
public final class RegionSteps {
    private RegionSteps() {}

    /**
     * Returns the command to propose, or null.
     *
     * @param newestTopology the topology with the highest failover epoch that any region has reported
     */
    public static @Nullable Message nextCommand(
            RegionState local, Topology newestTopology, List<RegionStatus> otherRegions, long nowMs) {
        Topology topology = new Topology(local.getReplication());
        if (invalidates(newestTopology, topology, local.getRole(), local.getPosition())) {
            return InvalidateRegionRequest.newBuilder()
                    .setOptions(MutationOptions.newBuilder()
                            .setReason(
                                    newestTopology.primary() + " is the primary since epoch " + newestTopology.epoch()))
                    .setNewer(newestTopology.record())
                    .build();
        }
        if (local.getRole() != RegionRole.REGION_ROLE_PRIMARY) {
            return null;
        }
        if (!topology.isFailingOver()) {
            return raiseFencingFloor(local, otherRegions);
        }
        Failover failover = local.getReplication().getFailover();
        AdvanceFailoverRequest.Builder advance = AdvanceFailoverRequest.newBuilder()
                .setFailoverId(failover.getId())
                .setOptions(MutationOptions.newBuilder()
                        .setReason(failover.getReason())
                        .setChangeTicket(failover.getChangeTicket()));
        if (failover.getStep() == FailoverStep.FAILOVER_STEP_HANDED_OVER) {
            return advance.setStep(FailoverStep.FAILOVER_STEP_DONE).build();
        }
        // Writes are stopped. Hand over once the target has caught up, or abort at the failover's deadline.
        RegionStatus target = find(otherRegions, failover.getTo());
        if (target.getReachable()
                && target.getState().getRole() == RegionRole.REGION_ROLE_FOLLOWER
                && target.getState().getPosition().equals(local.getPosition())) {
            return advance.setStep(FailoverStep.FAILOVER_STEP_HANDED_OVER)
                    .setTargetPosition(target.getState().getPosition())
                    .build();
        }
        return nowMs < Times.unixMs(failover.getAbortAt())
                ? null
                : advance.setStep(FailoverStep.FAILOVER_STEP_ABORTED).build();
    }

    /** Returns the command with which the primary moves past another region's fencing tokens, or null if it has. */
    private static @Nullable Message raiseFencingFloor(RegionState primary, List<RegionStatus> otherRegions) {
        if (primary.getFeatureLevel() < FeatureLevel.REGION_RECOVERY) {
            return null;
        }
        for (RegionStatus other : otherRegions) {
            long highestIssued = other.getState().getHighestIssued();
            if (highestIssued > primary.getIssuesAbove() && highestIssued <= FencingFloor.MAX) {
                return RaiseFencingFloorRequest.newBuilder()
                        .setOptions(MutationOptions.newBuilder()
                                .setReason("fencing tokens continue above those of " + other.getRegion()))
                        .setHighestIssued(highestIssued)
                        .build();
            }
        }
        return null;
    }

    /**
     * Returns true if a newer epoch invalidates the region: always for a primary, and for a follower only if it has
     * changes that the failover discarded.
     */
    static boolean invalidates(
            Topology newerTopology, Topology localTopology, RegionRole role, ReplicationPosition position) {
        return newerTopology.epoch() > localTopology.epoch()
                && newerTopology.record().getId().equals(localTopology.record().getId())
                && switch (role) {
                    case REGION_ROLE_PRIMARY, REGION_ROLE_INVALIDATED -> true;
                    case REGION_ROLE_FOLLOWER -> !newerTopology.contains(position);
                    case REGION_ROLE_BACKFILLING, REGION_ROLE_UNSPECIFIED, UNRECOGNIZED -> false;
                };
    }

    /** Returns the region to copy from: the primary or, if that is unreachable, the most advanced follower. */
    public static Optional<String> chooseSource(
            RegionState local, Topology newestTopology, List<RegionStatus> otherRegions) {
        if (local.getRole() != RegionRole.REGION_ROLE_FOLLOWER
                && local.getRole() != RegionRole.REGION_ROLE_BACKFILLING) {
            return Optional.empty();
        }
        return otherRegions.stream()
                .filter(RegionStatus::getReachable)
                .map(RegionStatus::getState)
                .filter(state -> RegionStates.hasConsistentCopy(state.getRole())
                        && state.getPosition().getEpoch() >= newestTopology.epoch())
                // A follower's copy may still name the recovered region as the primary, and would give it that role.
                .filter(state -> isPrimary(state) || !local.getRecovering())
                .filter(state -> isPrimary(state)
                        || state.getPosition().getSequence()
                                > local.getPosition().getSequence())
                .max(Comparator.comparing(RegionSteps::isPrimary)
                        .thenComparingLong(state -> state.getPosition().getSequence()))
                .map(RegionState::getRegion);
    }

    /** Returns the status of that region; an empty one if it is missing. */
    public static RegionStatus find(List<RegionStatus> statuses, String region) {
        return statuses.stream()
                .filter(status -> status.getRegion().equals(region))
                .findFirst()
                .orElse(RegionStatus.getDefaultInstance());
    }

    private static boolean isPrimary(RegionState state) {
        return state.getRole() == RegionRole.REGION_ROLE_PRIMARY;
    }
}
