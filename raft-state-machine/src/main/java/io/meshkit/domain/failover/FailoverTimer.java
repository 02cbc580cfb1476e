package io.meshkit.domain.failover;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Times the failover of one cluster, and checks that its target really was in contact with the registry meanwhile. A
 * target can also look healthy because its leases are longer, or because its peers were the first to reconnect. Only
 * the peers of these two clusters count. Not thread-safe.
 */
final class FailoverTimer {
    /** Identifies the promotion of the cluster to which this timer belongs. */
    final long failoverEpoch;

    final long sinceMs;
    private final boolean needsKeepAlive;
    private OptionalLong inContactSinceMs = OptionalLong.empty();

    /** @param needsKeepAlive true if the cluster's peers stopped renewing, which may be the registry's own fault */
    FailoverTimer(long failoverEpoch, long sinceMs, boolean needsKeepAlive) {
        this.failoverEpoch = failoverEpoch;
        this.sinceMs = sinceMs;
        this.needsKeepAlive = needsKeepAlive;
    }

    /**
     * Returns why the failover must wait for the target. It must be called at every check.
     *
     * @param hasPeer tests whether a healthy peer of the target meets a condition
     */
    Optional<String> checkTarget(String targetId, Predicate<Predicate<Renewals.History>> hasPeer, long nowMs) {
        Predicate<Renewals.History> isInContact =
                history -> !history.isOverdue() && (!needsKeepAlive || history.heardAtMs() >= sinceMs);
        if (!hasPeer.test(isInContact)) {
            inContactSinceMs = OptionalLong.empty();
            return Optional.of("waiting for a keep-alive from " + targetId + ", because the registry may be cut off");
        }
        inContactSinceMs = OptionalLong.of(inContactSinceMs.orElse(nowMs));
        long stableBeforeMs = nowMs - FailoverMonitor.STABLE_MS_MIN;
        boolean isStable = inContactSinceMs.getAsLong() <= stableBeforeMs
                || hasPeer.test(isInContact.and(history -> history.steadySinceMs() <= stableBeforeMs));
        return isStable
                ? Optional.empty()
                : Optional.of("waiting until " + targetId + " has been connected for "
                        + FailoverMonitor.STABLE_MS_MIN / 1_000 + " s");
    }
}
