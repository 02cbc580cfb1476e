package io.meshkit.domain.restore;

import com.google.protobuf.Duration;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.LeasePauses;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeadershipCandidate;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Worker;

/**
 * Computes how long a restored or recovered registry must wait before it grants leases again. The elected application
 * leaders and shard workers of the lost registry keep working until their leases expire by their own clocks, and no
 * successor may start earlier.
 *
 * <p>For leases of up to a minute, the caller pauses all lease grants, which also protects holders that are missing
 * from the backup. A longer lease pauses only its own election (scope) or namespace.
 */
final class FormerHolders {
    private static final long SHORT_LEASE_TTL_MS_MAX = 60_000;

    private FormerHolders() {}

    /**
     * Pauses lease grants in the record's namespace or election until its long leases have expired.
     *
     * @param sinceMs the time after which the lost registry renewed no lease, Unix ms
     * @return when the record's short leases have expired; 0 if it has none
     */
    static long pauseForLeases(CommandContext context, RegistryRecord record, long sinceMs) {
        if (record.hasWorker()) {
            Worker worker = record.getWorker();
            return pauseForLeases(
                    context,
                    LeasePauses.nameForNamespace(worker.getNamespace()),
                    worker.getLease().getTtl(),
                    sinceMs);
        }
        Leadership leadership = record.getLeadership();
        if (leadership.getLeaderId().isEmpty()) {
            return 0;
        }
        // Any candidate may have become the leader after the record was saved.
        String pauseName = LeasePauses.nameForScope(leadership.getScope());
        long endMs = pauseForLeases(context, pauseName, leadership.getTtl(), sinceMs);
        for (LeadershipCandidate candidate : leadership.getCandidatesList()) {
            endMs = Math.max(endMs, pauseForLeases(context, pauseName, candidate.getTtl(), sinceMs));
        }
        return endMs;
    }

    private static long pauseForLeases(CommandContext context, String pauseName, Duration ttl, long sinceMs) {
        long ttlMs = Math.clamp(Times.ms(ttl), 0, DomainLimits.LEASE_TTL_MS_MAX);
        if (ttlMs <= SHORT_LEASE_TTL_MS_MAX) {
            return sinceMs + ttlMs;
        }
        LeasePauses.extend(context, pauseName, sinceMs + ttlMs);
        return 0;
    }
}
