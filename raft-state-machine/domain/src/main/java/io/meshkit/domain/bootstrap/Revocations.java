package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.bootstrap.RevocationKind.REVOCATION;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.LogTime;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Revocation;

/**
 * Builds certificate revocation records and removes obsolete ones. A record selects certificates by serial number, by
 * SPIFFE id or by batch (the group of join tokens that they came from), and revokes those that were issued up to the
 * record's revision. It is kept until those certificates have expired.
 */
final class Revocations {
    private Revocations() {}

    /** Starts a revocation as of the current command; the caller adds what it covers and its expiry. */
    static Revocation.Builder newRevocation(CommandContext context, RecordRef<Revocation> ref) {
        return Revocation.newBuilder()
                .setId(ref.name())
                .setRevokedAt(context.time())
                .setUntilRevision(context.nextRevision());
    }

    /** Builds the revocation of a batch, which lasts until every certificate issued so far must have expired. */
    static Revocation.Builder newBatchRevocation(CommandContext context, String batch) {
        return newRevocation(context, REVOCATION.refForBatch(batch))
                .setBatchId(batch)
                .setExpiresAt(Times.timestamp(context.timeMs() + DomainLimits.CERTIFICATE_LIFETIME_MS_MAX));
    }

    /** Returns true if the batch was revoked, so that its tokens cannot join and its certificates cannot be renewed. */
    static boolean isBatchRevoked(CommandContext context, String batch) {
        return !batch.isEmpty() && REVOCATION.exists(context.view(), REVOCATION.refForBatch(batch));
    }

    /** Removes a limited number of the revocations whose certificates have all expired. */
    static void removeExpired(CommandContext context) {
        // Use the state machine's time without any recent forward jump, so that a wrong clock removes nothing early.
        // Keep a revocation as long as the records of expired certificates are kept.
        long beforeMs = LogTime.timeWithoutRecentJumpMs(context) - DomainLimits.CERTIFICATE_KEPT_MS;
        if (context.featureLevel() >= FeatureLevel.DEADLINES) {
            // Also keep a revocation while a certificate that it may cover is still stored. If an administrator set the
            // clock back, that certificate would be unexpired again, and must remain revoked.
            beforeMs = Math.min(
                    beforeMs, ExpiredRecordSweeper.earliestExpiryMs(context.view(), RowKeys.CERTIFICATES_BY_EXPIRY));
        }
        ExpiredRecordSweeper.sweep(context, RowKeys.REVOCATIONS_BY_EXPIRY, beforeMs, REVOCATION);
    }
}
