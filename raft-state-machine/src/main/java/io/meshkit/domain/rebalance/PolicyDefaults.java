package io.meshkit.domain.rebalance;

import com.google.protobuf.Duration;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.RebalanceMode;
import io.meshkit.v1.RebalancePolicy;
import org.jspecify.annotations.Nullable;

/** A policy's values, with the defaults for those that it leaves out; also for a namespace without a policy. */
record PolicyDefaults(RebalancePolicy policy, boolean isMissing) {
    static PolicyDefaults of(@Nullable RebalancePolicy policy) {
        return new PolicyDefaults(policy == null ? RebalancePolicy.getDefaultInstance() : policy, policy == null);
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

    /** How far a node may be above its fair share, as a part of that. */
    double tolerance() {
        return or(policy.getTolerancePercent(), 10) / 100.0;
    }

    /** Whether the policy itself says how long plans wait. */
    boolean setsPace() {
        return policy.hasSettleTime() || policy.hasCooldown();
    }

    boolean setsPlanSize() {
        return policy.getPlanPercentMax() != 0;
    }

    long settleMs() {
        return ms(policy.hasSettleTime(), policy.getSettleTime(), 10_000);
    }

    long cooldownMs() {
        return ms(policy.hasCooldown(), policy.getCooldown(), 30_000);
    }

    long moveTimeoutMs() {
        return ms(policy.hasMoveTimeout(), policy.getMoveTimeout(), 60_000);
    }

    int planPercentMax() {
        return or(policy.getPlanPercentMax(), 10);
    }

    int inFlightMax() {
        return or(policy.getInFlightMax(), 64);
    }

    int inFlightPerNodeMax() {
        return or(policy.getInFlightPerNodeMax(), 16);
    }

    /** Moves for balance that may begin within an hour. */
    int movesPerHourMax() {
        return or(policy.getMovesPerHourMax(), Integer.MAX_VALUE);
    }

    private static int or(int value, int otherwise) {
        return value == 0 ? otherwise : value;
    }

    private static long ms(boolean given, Duration value, long otherwise) {
        return given ? Times.ms(value) : otherwise;
    }
}
