package io.meshkit.domain.leases;

import io.meshkit.domain.services.ServiceFindings;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.GetLeaseSummaryResponse;
import java.time.Instant;
import java.util.Collection;
import java.util.TreeSet;

/** Describes a hold of the mass-expiry guard, in the same words for the log, the status of services and {@code doctor}. */
public final class HoldTexts {
    private HoldTexts() {}

    /** Describes the hold on this many peers, which have these roles. */
    public static String describe(GetLeaseSummaryResponse summary, long count, Collection<String> roles) {
        String peers = count
                + (count == 1 ? " overdue peer" : " overdue peers")
                + (roles.isEmpty() ? "" : " (" + ServiceFindings.abbreviate(new TreeSet<>(roles)) + ")");
        return describe(peers, Times.unixMs(summary.getHeldUntil()), summary.getGuardReason());
    }

    /**
     * Describes the hold on the peers.
     *
     * @param untilMs Unix ms, or 0 if the hold has no limit
     * @param reason empty if the leader runs a version that reports none
     */
    public static String describe(String peers, long untilMs, String reason) {
        return "the mass-expiry guard is holding " + peers + " until "
                + (untilMs == 0 ? "they return or an operator releases it" : Instant.ofEpochSecond(untilMs / 1_000))
                + (reason.isEmpty() ? "" : ", because " + reason);
    }
}
