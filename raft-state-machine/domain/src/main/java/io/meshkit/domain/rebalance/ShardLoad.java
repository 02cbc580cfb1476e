package io.meshkit.domain.rebalance;

import io.meshkit.domain.placement.PlacementLabels;
import io.meshkit.domain.shards.ShardFailures;
import io.meshkit.domain.shards.ShardHolders;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardFailure;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.ShardWorkState;
import java.util.function.UnaryOperator;

/**
 * The properties of a shard that the rebalancer needs. Each string is empty if the shard has no such value.
 *
 * @param owner the id of the node (peer) to which the shard is assigned
 * @param leader the id of the node that leads the shard
 * @param holder the id of the node whose worker is working on it; differs from the owner during a handover
 * @param epoch the owner epoch, which grows with each change of owner
 * @param load the shard's capacity hint, or 1 by default
 * @param locality the zone or region in which it should be placed
 * @param group its anti-affinity group, whose shards must be on different nodes
 * @param isNew true if it has not been changed since it was created
 * @param isServed true if it has a holder that has started it
 * @param servingSinceMs if it is served, since when, Unix ms
 * @param hasBeenStarted true if its holder has ever reported that it serves it
 * @param holderState what its holder last reported
 * @param ownerIsPreparing true if its owner has reported a slow preparation, while another worker holds it
 * @param failure its last failure, or the default instance
 */
record ShardLoad(
        String id,
        String owner,
        String leader,
        String holder,
        long epoch,
        double load,
        String locality,
        String group,
        boolean isNew,
        boolean isActive,
        boolean isServed,
        long servingSinceMs,
        boolean hasBeenStarted,
        ShardWorkState holderState,
        boolean ownerIsPreparing,
        ShardFailure failure) {
    /**
     * Extracts the properties from a shard record.
     *
     * @param isHeld true if the lease of the shard's holder still exists
     * @param failure the last failure, including a crash that the record does not show yet
     * @param shared returns one instance for equal strings, because many shards have the same owner
     */
    static ShardLoad of(Shard shard, boolean isHeld, ShardFailure failure, UnaryOperator<String> shared) {
        return new ShardLoad(
                shard.getShardId(),
                shared.apply(shard.getOwnerNodeId()),
                shared.apply(shard.getLeaderId()),
                isHeld ? shared.apply(shard.getHolder().getNodeId()) : "",
                shard.getOwnerEpoch(),
                shard.getCapacityHint() > 0 ? shard.getCapacityHint() : 1,
                shared.apply(PlacementLabels.locality(shard)),
                shared.apply(PlacementLabels.spreadGroup(shard)),
                shard.getMeta().getCreateRevision() == shard.getMeta().getModRevision(),
                shard.getStatus() == ShardStatus.SHARD_STATUS_ACTIVE,
                isHeld && ShardHolders.isServing(shard.getHolder()),
                ShardHolders.servingSinceMs(shard.getHolder()),
                isHeld && shard.getHolder().hasServingSince(),
                isHeld ? shard.getHolder().getState() : ShardWorkState.SHARD_WORK_STATE_UNSPECIFIED,
                isHeld && shard.getHolder().getOwnerIsPreparing(),
                failure);
    }

    /** Returns true if the owner has yet to start the shard. */
    boolean isPending() {
        return isActive && !(isServed && holder.equals(owner));
    }

    /** Returns true if the owner has tried to start the shard, and has failed. */
    boolean hasFailedOnOwner() {
        return isPending()
                && ShardFailures.isFailedStart(failure)
                && failure.getNodeId().equals(owner);
    }

    long failedAtMs() {
        return Times.unixMs(failure.getFailedAt());
    }
}
