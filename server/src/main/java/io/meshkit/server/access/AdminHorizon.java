package io.meshkit.server.access;

import io.meshkit.domain.StateMeta;
import io.meshkit.domain.access.AdminAccess;
import io.meshkit.storage.StoreView;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * When the last admin access to the registry expires, as this node knows it: for the quorum's status and for alerts.
 * Reads the records again when they have changed or when that time has passed. Thread: any number.
 */
public final class AdminHorizon {
    /** Warns this long before the end: time to issue another credential. */
    static final long WARNING_MS = TimeUnit.DAYS.toMillis(14);

    private final LongSupplier clockMs;
    private volatile Found found = new Found(-1, AdminAccess.NONE);

    private record Found(long accessRevision, long untilMs) {}

    /** @param clockMs Unix ms */
    public AdminHorizon(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    /** Seconds from now; 0: nobody can administer it, infinite: it has no end, or there are no access records yet. */
    public double seconds(StoreView view) {
        long untilMs = untilMs(view);
        return untilMs == AdminAccess.LASTING
                ? Double.POSITIVE_INFINITY
                : Math.max(0, untilMs - clockMs.getAsLong()) / (double) TimeUnit.SECONDS.toMillis(1);
    }

    /** A warning for people, with what to do; empty: none. */
    public Optional<String> warning(StoreView view) {
        long untilMs = untilMs(view);
        if (untilMs == AdminAccess.LASTING || untilMs - clockMs.getAsLong() > WARNING_MS) {
            return Optional.empty();
        }
        return Optional.of(
                untilMs <= clockMs.getAsLong()
                        ? "no credential has admin access to the registry: run omnirelay mesh access restore on the"
                                + " leader's machine"
                        : "the last admin access to the registry expires at " + Instant.ofEpochMilli(untilMs)
                                + ": issue another admin token before then, or bind mesh.admin to the SPIFFE id of a"
                                + " client certificate");
    }

    private long untilMs(StoreView view) {
        long revision = StateMeta.accessRevision(view);
        if (revision == 0) {
            return AdminAccess.LASTING;
        }
        Found last = found;
        if (last.accessRevision() != revision
                || (last.untilMs() != AdminAccess.NONE && last.untilMs() <= clockMs.getAsLong())) {
            last = new Found(revision, AdminAccess.until(view, clockMs.getAsLong()));
            found = last;
        }
        return last.untilMs();
    }
}
