package io.meshkit.server.security.access;

import io.meshkit.domain.StateMeta;
import io.meshkit.domain.access.AdminAccess;
import io.meshkit.storage.StoreView;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Computes when the last credential with admin access expires, after which nobody could administer the registry. The
 * result is shown in the quorum's status and exported for alerts. It is cached until the access records change or that
 * time comes near. Thread-safe.
 */
public final class AdminAccessExpiry {
    /** How long before the expiry the warning appears. */
    static final long WARNING_MS = TimeUnit.DAYS.toMillis(14);

    private final LongSupplier clockMs;
    private volatile CachedExpiry cached = new CachedExpiry(-1, AdminAccess.NONE);

    /**
     * The expiry time as of the revision of the last access control change. NONE means that nobody has admin access.
     */
    private record CachedExpiry(long accessRevision, long untilMs) {}

    /** @param clockMs returns the current Unix time in milliseconds */
    public AdminAccessExpiry(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    /**
     * Returns the seconds until admin access expires: 0 if it has expired, and infinity if it never expires or there
     * are no access records yet.
     */
    public double seconds(StoreView view) {
        long untilMs = untilMs(view);
        return untilMs == AdminAccess.NEVER_EXPIRES
                ? Double.POSITIVE_INFINITY
                : Math.max(0, untilMs - clockMs.getAsLong()) / (double) TimeUnit.SECONDS.toMillis(1);
    }

    /** Returns a warning with advice for the operator, if admin access has expired or will expire soon. */
    public Optional<String> warning(StoreView view) {
        long untilMs = untilMs(view);
        if (untilMs == AdminAccess.NEVER_EXPIRES || untilMs - clockMs.getAsLong() > WARNING_MS) {
            return Optional.empty();
        }
        return Optional.of(
                untilMs <= clockMs.getAsLong()
                        ? "no credential has admin access to the registry: run omnirelay mesh access restore"
                                + " ACCESS-FILE on the"
                                + " leader's machine"
                        : "the last admin access to the registry expires at " + Instant.ofEpochMilli(untilMs)
                                + ": issue another admin token before then, or bind mesh.admin to the SPIFFE id of a"
                                + " client certificate");
    }

    private long untilMs(StoreView view) {
        long revision = StateMeta.accessRevision(view);
        if (revision == 0) {
            return AdminAccess.NEVER_EXPIRES;
        }
        CachedExpiry expiry = cached;
        // An administrator who signs in ends the warning without a change of the access records.
        if (expiry.accessRevision() != revision || expiry.untilMs() - clockMs.getAsLong() <= WARNING_MS) {
            expiry = new CachedExpiry(revision, AdminAccess.expiresAtMs(view, clockMs.getAsLong()));
            cached = expiry;
        }
        return expiry.untilMs();
    }
}
