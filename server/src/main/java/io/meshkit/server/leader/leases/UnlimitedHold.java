package io.meshkit.server.leader.leases;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The hold that applies if an operator chooses it. No peer expires while too many leases are
 * due within one time window, whatever the cause.
 *
 * <p>Once few enough leases are due, it continues as long as renewals keep arriving, for at most one more window.
 * Callers must hold the {@code Lessor}'s lock.
 */
final class UnlimitedHold implements Hold {
    /** After this long without a renewal of a due lease, the remaining peers are considered dead. */
    static final long RENEWAL_WAIT_MS = 5_000;

    private final Supplier<LeaseSettings> settings;
    private final LeaseTable table;
    private final LeaseClock clock;
    /** The expiry time of each lease that expired within the window. */
    private final Map<Long, Long> recentExpiries = new HashMap<>();

    private boolean engaged;
    /** The last time at which more leases were due than may expire. */
    private long limitExceededAtNanos;
    /** The time until which the hold waits for more due leases to be renewed. */
    private long awaitRenewalsUntilNanos;

    UnlimitedHold(Supplier<LeaseSettings> settings, LeaseTable table, LeaseClock clock) {
        this.settings = settings;
        this.table = table;
        this.clock = clock;
    }

    void update() {
        long nowNanos = clock.now();
        long windowNanos = settings.get().guardWindowNanos();
        recentExpiries.values().removeIf(expiredAtNanos -> nowNanos - expiredAtNanos > windowNanos);
        Set<Long> affectedLeases = new HashSet<>();
        table.overduePeerLeases().forEach((id, lease) -> {
            if (lease.released) {
                recentExpiries.remove(id);
            } else {
                affectedLeases.add(id);
            }
        });
        boolean hasUnreleasedDueLease = !affectedLeases.isEmpty();
        affectedLeases.addAll(recentExpiries.keySet());
        // Peers that expired within the window count towards the total, too.
        int total = Math.max(table.peerLeaseCount(), affectedLeases.size());
        boolean limitExceeded = affectedLeases.size() > settings.get().expiriesMax(total);
        if (limitExceeded) {
            limitExceededAtNanos = nowNanos;
        }
        if (!engaged) {
            awaitRenewalsUntilNanos = nowNanos;
        }
        boolean awaitingRenewals =
                nowNanos - awaitRenewalsUntilNanos < 0 && nowNanos - limitExceededAtNanos < windowNanos;
        engaged = hasUnreleasedDueLease && (limitExceeded || awaitingRenewals);
    }

    void recordExpiry(HeldLease lease) {
        if (!lease.released) {
            recentExpiries.put(lease.id(), clock.now());
        }
    }

    /** Records that a due lease was renewed after all. */
    void recordRenewal() {
        awaitRenewalsUntilNanos = clock.now() + TimeUnit.MILLISECONDS.toNanos(RENEWAL_WAIT_MS);
    }

    @Override
    public boolean covers(HeldLease lease, long nowNanos) {
        return engaged;
    }

    @Override
    public String reason() {
        return "too many peers stopped renewing at once";
    }

    @Override
    public OptionalLong untilNanos() {
        return OptionalLong.empty();
    }

    void reset() {
        recentExpiries.clear();
        engaged = false;
    }
}
