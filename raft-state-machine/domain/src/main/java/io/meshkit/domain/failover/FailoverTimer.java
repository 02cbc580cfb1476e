package io.meshkit.domain.failover;

import io.meshkit.domain.validation.DomainLimits;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Times the failover of one cluster, and checks that its target really was in contact with the registry meanwhile. A
 * target can also look healthy because its leases are longer, or because its peers were the first to reconnect.
 * Not thread-safe.
 */
final class FailoverTimer {
    /** Identifies the promotion of the cluster to which this timer belongs. */
    final long failoverEpoch;

    final long sinceMs;
    private final OptionalLong silentTtlMs;
    private OptionalLong inContactSinceMs = OptionalLong.empty();

    /** @param silentTtlMs the TTL of a peer of the cluster that stopped renewing, if there is one */
    FailoverTimer(long failoverEpoch, long sinceMs, OptionalLong silentTtlMs) {
        this.failoverEpoch = failoverEpoch;
        this.sinceMs = sinceMs;
        this.silentTtlMs = silentTtlMs;
    }

    /**
     * Returns why the failover must wait for the target. It must be called at every check.
     *
     * @param hasPeer tests whether a healthy peer of the target meets a condition
     */
    Optional<String> checkTarget(String targetId, Predicate<Predicate<Renewals.History>> hasPeer, long nowMs) {
        Predicate<Renewals.History> isInContact =
                history -> !history.isOverdue() && (silentTtlMs.isEmpty() || history.heardAtMs() >= sinceMs);
        if (!hasPeer.test(isInContact)) {
            inContactSinceMs = OptionalLong.empty();
            return Optional.of("waiting for a keep-alive from " + targetId + ", because the registry may be cut off");
        }
        inContactSinceMs = OptionalLong.of(inContactSinceMs.orElse(nowMs));
        // A network cut that made the cluster's peers expire does not fit into a shorter gap.
        long gapMsMax = silentTtlMs.orElse(DomainLimits.LEASE_TTL_MS_MAX) / 2;
        boolean isStable = nowMs - inContactSinceMs.getAsLong() >= FailoverMonitor.STABLE_MS_MIN
                || hasPeer.test(isInContact.and(history -> history.recentGapMs() <= gapMsMax));
        return isStable
                ? Optional.empty()
                : Optional.of("waiting until " + targetId + " has been connected for "
                        + FailoverMonitor.STABLE_MS_MIN / 1_000 + " s");
    }
}
