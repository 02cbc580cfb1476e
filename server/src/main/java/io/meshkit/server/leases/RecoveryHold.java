package io.meshkit.server.leases;

import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Gives peers time to reconnect after an outage that the registry knows of, such as a restart. It ends for each peer
 * with its first keep-alive. Callers must hold the {@code Lessor}'s lock.
 */
final class RecoveryHold implements Hold {
    private final Supplier<LeaseSettings> settings;
    private String reason = "";
    /** The end of the first of a series of outages, from which the time limit counts. */
    private long sinceNanos;

    private long recoveredAtNanos;

    RecoveryHold(Supplier<LeaseSettings> settings) {
        this.settings = settings;
    }

    void start(String outage, long nowNanos) {
        if (reason.isEmpty() || nowNanos - recoveredAtNanos > settings.get().guardWindowNanos()) {
            sinceNanos = nowNanos;
        }
        recoveredAtNanos = nowNanos;
        reason = outage + ", and peers get time to reconnect";
    }

    void release() {
        reason = "";
    }

    @Override
    public boolean covers(HeldLease lease, long nowNanos) {
        return !reason.isEmpty() && endNanos() - nowNanos > 0 && !lease.keepAlives.wasHeardAfter(recoveredAtNanos);
    }

    @Override
    public String reason() {
        return reason;
    }

    @Override
    public OptionalLong untilNanos() {
        return OptionalLong.of(endNanos());
    }

    private long endNanos() {
        return settings.get().holdEndNanos(sinceNanos, recoveredAtNanos);
    }
}
