package io.meshkit.domain.rebalance;

import com.google.protobuf.Duration;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.RebalanceMode;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardHolder;
import io.meshkit.v1.ShardWorkState;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a namespace's rebalance policy, with defaults for the fields that are unset. The policy controls how
 * the registry plans moves of shards between worker nodes to even out their load. A namespace without a policy is in
 * manual mode, in which no plans are created automatically.
 *
 * <p>An imbalance must last for the settle time before a plan is created, and the cooldown must have passed since the
 * previous plan ended. The in-flight limits bound how many shards move at once.
 *
 * @param isMissing true if the namespace has no policy
 */
record EffectivePolicy(RebalancePolicy policy, boolean isMissing) {
    /** A holder that reports that it is finishing its work gets this many move timeouts. */
    private static final int RELEASE_TIMEOUTS = 10;

    static EffectivePolicy of(@Nullable RebalancePolicy policy) {
        return new EffectivePolicy(policy == null ? RebalancePolicy.getDefaultInstance() : policy, policy == null);
    }

    RebalanceMode mode() {
        if (isMissing) {
            return RebalanceMode.REBALANCE_MODE_MANUAL;
        }
        return policy.getMode() == RebalanceMode.REBALANCE_MODE_UNSPECIFIED
                ? RebalanceMode.REBALANCE_MODE_AUTOMATIC
                : policy.getMode();
    }

    boolean isManual() {
        return mode() == RebalanceMode.REBALANCE_MODE_MANUAL;
    }

    /** Returns how far a node may deviate from its fair share of the load, as a fraction. */
    double tolerance() {
        return orDefault(policy.getTolerancePercent(), 10) / 100.0;
    }

    /** Returns true if the policy sets its own settle time or cooldown. */
    boolean hasCustomDelays() {
        return policy.hasSettleTime() || policy.hasCooldown();
    }

    boolean hasCustomPlanSize() {
        return policy.getPlanPercentMax() != 0;
    }

    long settleMs() {
        return msOrDefault(policy.hasSettleTime(), policy.getSettleTime(), 10_000);
    }

    long cooldownMs() {
        return msOrDefault(policy.hasCooldown(), policy.getCooldown(), 30_000);
    }

    long moveTimeoutMs() {
        return msOrDefault(policy.hasMoveTimeout(), policy.getMoveTimeout(), 60_000);
    }

    /**
     * Returns when the handover of a shard counts as stuck unless the shard changes, Unix ms. A worker that is preparing
     * the shard has no limit here, because it reports a failure when its own limit has passed.
     */
    long handoverDueMs(Shard shard) {
        ShardHolder holder = shard.getHolder();
        boolean ownerIsStarting = holder.getNodeId().equals(shard.getOwnerNodeId())
                && holder.getState() == ShardWorkState.SHARD_WORK_STATE_PREPARING;
        if (holder.getOwnerIsPreparing() || ownerIsStarting) {
            return Long.MAX_VALUE;
        }
        int timeouts = holder.getState() == ShardWorkState.SHARD_WORK_STATE_RELEASING ? RELEASE_TIMEOUTS : 1;
        return Times.unixMs(shard.getMeta().getUpdatedAt()) + timeouts * moveTimeoutMs();
    }

    /** Returns the largest percentage of the namespace's shards that one plan may move. */
    int planPercentMax() {
        return orDefault(policy.getPlanPercentMax(), 10);
    }

    int inFlightMax() {
        return orDefault(policy.getInFlightMax(), 64);
    }

    int inFlightPerNodeMax() {
        return orDefault(policy.getInFlightPerNodeMax(), 16);
    }

    /** Returns how many planned shard moves may start within an hour. */
    int movesPerHourMax() {
        return orDefault(policy.getMovesPerHourMax(), Integer.MAX_VALUE);
    }

    private static int orDefault(int value, int defaultValue) {
        return value == 0 ? defaultValue : value;
    }

    private static long msOrDefault(boolean isSet, Duration value, long defaultValue) {
        return isSet ? Times.ms(value) : defaultValue;
    }
}
