package io.meshkit.server.leader.leases;

import io.meshkit.domain.failover.Renewals;
import io.meshkit.domain.leases.HoldTexts;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.v1.LeaseRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The mass-expiry guard, which keeps the registry's own outage from emptying service discovery. It asks each
 * {@link Hold} that applies whether the lease of a peer may expire, and reports what is held. It is <i>engaged</i>
 * while it holds any lease. Callers must hold the {@code Lessor}'s lock.
 */
final class ExpiryGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiryGuard.class);

    private final Supplier<LeaseSettings> settings;
    private final LeaseTable table;
    private final NodeClock clock;
    private final SilenceHold silence;
    private final RecoveryHold recovery;
    private final UnlimitedHold unlimited;

    private String releaseReason = "";
    private GuardStatus status = GuardStatus.IDLE;

    ExpiryGuard(
            Supplier<LeaseSettings> settings,
            LeaseTable table,
            NodeClock clock,
            LeaseClock leaseClock,
            Supplier<Map<String, String>> rolesByPeer) {
        this.settings = settings;
        this.table = table;
        this.clock = clock;
        this.silence = new SilenceHold(settings, table, leaseClock, rolesByPeer);
        this.recovery = new RecoveryHold(settings, leaseClock);
        this.unlimited = new UnlimitedHold(settings, table, leaseClock);
    }

    /** Returns the longest hold, or 0 if there is no limit. */
    long holdMaxMs() {
        return settings.get().guardHoldMaxMs();
    }

    /** Returns true if the guard is enabled and its holds have a time limit. */
    boolean isBounded() {
        return settings.get().guardPercent() > 0 && holdMaxMs() > 0;
    }

    /** Updates the holds, and returns the overdue leases of peers that may expire now. */
    List<HeldLease> expirableLeases() {
        long nowNanos = clock.nanos();
        List<Hold> holds = updateHolds(nowNanos);
        List<HeldLease> expirable = new ArrayList<>(table.overduePeerLeases().values());
        List<String> heldPeers = new ArrayList<>();
        Hold reportedHold = null;
        for (Hold hold : holds) {
            Predicate<HeldLease> isHeld = lease -> !lease.released && hold.covers(lease, nowNanos);
            expirable.stream().filter(isHeld).forEach(lease -> heldPeers.add(lease.row.getName()));
            if (expirable.removeIf(isHeld) && reportedHold == null) {
                reportedHold = hold;
            }
        }
        report(reportedHold == null ? GuardStatus.IDLE : statusOf(reportedHold, heldPeers, nowNanos));
        return expirable;
    }

    /**
     * Returns true if the overdue lease is a worker's that still has time to reconnect. Its shards would otherwise move to
     * whichever worker returns first.
     */
    boolean holdsWorker(HeldLease lease) {
        if (!HeldLease.isWorker(lease.row) || !isBounded()) {
            return false;
        }
        recovery.update(List.of(lease));
        return recovery.covers(lease, clock.nanos());
    }

    private List<Hold> updateHolds(long nowNanos) {
        if (isBounded()) {
            unlimited.reset();
            silence.update(nowNanos);
            recovery.update(table.overduePeerLeases().values());
            return List.of(silence, recovery);
        }
        unlimited.update();
        return List.of(unlimited);
    }

    private GuardStatus statusOf(Hold hold, List<String> heldPeers, long nowNanos) {
        long nowMs = clock.millis();
        OptionalLong untilNanos = hold.untilNanos();
        long untilMs =
                untilNanos.isEmpty() ? 0 : nowMs + TimeUnit.NANOSECONDS.toMillis(untilNanos.getAsLong() - nowNanos);
        return new GuardStatus(heldPeers, hold.reason(), status.isEngaged() ? status.sinceMs() : nowMs, untilMs);
    }

    private void report(GuardStatus next) {
        if (!next.reason().equals(status.reason())) {
            LOG.warn(
                    next.isEngaged()
                            ? "Lease expiry is paused: "
                                    + HoldTexts.describe("overdue peers", next.untilMs(), next.reason())
                                    + ". For details, run: omnirelay mesh leases status"
                            : "Lease expiry has resumed: the mass-expiry guard is no longer engaged."
                                    + " No action is needed");
        }
        status = next;
    }

    GuardStatus status() {
        return status;
    }

    /** Records the end of an outage of the registry, which the clause describes. */
    void recordOutage(String outage) {
        recovery.start(outage, clock.nanos());
    }

    void recordHandshakeBacklog() {
        recovery.recordHandshakeBacklog(clock.nanos());
    }

    KeepAliveHistory recordGrant(LeaseRow row) {
        recovery.recordContact(row);
        silence.recordContact(clock.nanos());
        return KeepAliveHistory.granted(row, clock.nanos());
    }

    KeepAliveHistory inherit(LeaseRow row) {
        return KeepAliveHistory.inherited(row, clock.nanos());
    }

    void recordKeepAlive(HeldLease lease) {
        long nowNanos = clock.nanos();
        lease.released = false;
        recovery.recordContact(lease.row);
        lease.keepAlives.recordKeepAlive(nowNanos);
        silence.recordContact(nowNanos);
    }

    Renewals.History renewals(long leaseId) {
        HeldLease lease = table.get(leaseId);
        return lease != null && isBounded() ? silence.renewals(lease, clock.nanos()) : Renewals.History.UNKNOWN;
    }

    /** Records that a due lease was renewed after all. */
    void recordLateRenewal() {
        unlimited.recordRenewal();
    }

    void recordExpiry(HeldLease lease) {
        unlimited.recordExpiry(lease);
    }

    /** Lets the held leases expire, and returns their number. */
    int release(String reason) {
        if (status.isEngaged()) {
            table.overduePeerLeases().values().forEach(lease -> lease.released = true);
            silence.release();
            recovery.release();
            releaseReason = "released from the mass-expiry guard: " + reason;
        }
        LOG.warn(
                "An operator released the mass-expiry guard, so {} overdue leases can now expire; reason: {}",
                status.peers().size(),
                reason);
        return status.peers().size();
    }

    /** Returns the reason to record in the audit history when released leases expire. */
    String releaseReason() {
        return releaseReason;
    }

    /** Forgets the leases. An outage is remembered, because it usually ends before they are loaded. */
    void clear() {
        silence.reset(clock.nanos());
        unlimited.reset();
        status = GuardStatus.IDLE;
    }
}
