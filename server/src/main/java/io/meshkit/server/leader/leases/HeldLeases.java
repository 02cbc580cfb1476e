package io.meshkit.server.leader.leases;

import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.LeaseStep;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The leases that the Raft leader tracks in memory, with the rules that decide when each is extended, expired or
 * checkpointed. A checkpoint writes a lease's remaining time to the log, so that a leader change does not reset it. A
 * lease is <i>due</i> once its deadline has passed. Due leases of peers (registered service instances) expire only if
 * the {@link ExpiryGuard}, which prevents mass expiry, allows it. A <i>suspect</i> peer has missed its deadline, and
 * has a grace period before it is removed.
 *
 * <p>This class never blocks. It only computes <i>steps</i> (renew, expire or checkpoint one lease), which the
 * {@code Lessor} proposes to the Raft log. Callers must hold the lessor's lock.
 */
final class HeldLeases {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * Steps to propose, one for each of the leases.
     *
     * @param reason the reason to record in the audit history
     */
    record Steps(String reason, List<HeldLease> leases, List<LeaseStep> steps) {}

    private final Supplier<LeaseSettings> settings;
    private final LeaseClock clock;
    private final LeaseTable table;
    private final ExpiryGuard guard;
    private final LeaseMetrics metrics;

    HeldLeases(
            Supplier<LeaseSettings> settings,
            LeaseClock clock,
            LeaseTable table,
            ExpiryGuard guard,
            LeaseMetrics metrics) {
        this.settings = settings;
        this.clock = clock;
        this.table = table;
        this.guard = guard;
        this.metrics = metrics;
    }

    int size() {
        return table.size();
    }

    /** Returns the tracked leases with these ids, without duplicates and sorted by id. */
    List<HeldLease> find(List<Long> ids) {
        return new TreeSet<>(ids)
                .stream().map(table::get).filter(Objects::nonNull).toList();
    }

    /** Returns the futures of the proposals in flight. */
    List<CompletableFuture<Boolean>> pendingProposals() {
        return pendingProposals(table.all());
    }

    static List<CompletableFuture<Boolean>> pendingProposals(Collection<HeldLease> leases) {
        return leases.stream()
                .flatMap(lease -> Stream.ofNullable(lease.pendingCommand))
                .toList();
    }

    LeaseStatus status(long id) {
        HeldLease lease = table.get(id);
        if (lease == null) {
            return LeaseStatus.newBuilder()
                    .setId(id)
                    .setState(LeaseState.LEASE_STATE_ENDED)
                    .build();
        }
        return lease.status(clock.now());
    }

    LeaseCounts counts(long term) {
        long suspectCount =
                table.all().stream().filter(lease -> lease.row.getSuspect()).count();
        return new LeaseCounts(
                term,
                table.size() - suspectCount,
                suspectCount,
                guard.status(),
                settings.get().expiriesMax(table.peerLeaseCount()),
                guard.holdMaxMs());
    }

    /**
     * Extends in memory the leases that have no proposal in flight.
     *
     * @return the steps for those that must be renewed through the log instead
     */
    Steps extend(List<HeldLease> leases, long arrivedNanos) {
        List<HeldLease> leasesToRenew = new ArrayList<>();
        List<LeaseStep> renewals = new ArrayList<>();
        for (HeldLease lease : leases) {
            if (lease.pendingCommand != null) {
                continue;
            }
            if (lease.needsLoggedRenewal()) {
                leasesToRenew.add(lease);
                renewals.add(step(lease, LeaseStep.Kind.RENEW).build());
            } else {
                lease.extend(arrivedNanos);
                clearDue(lease);
            }
        }
        return new Steps("kept alive", leasesToRenew, renewals);
    }

    /** Examines and returns the leases whose next check is due. */
    List<HeldLease> checkScheduled() {
        List<HeldLease> scheduledLeases = table.pollScheduled(clock.now());
        scheduledLeases.forEach(this::examine);
        return scheduledLeases;
    }

    boolean needsDecision(List<HeldLease> scheduledLeases) {
        return scheduledLeases.stream().anyMatch(lease -> lease.needsStep(clock.now(), checkpointIntervalNanos()))
                || !guard.expirableLeases().isEmpty();
    }

    /** Schedules every lease to be checked at the next tick. */
    void scheduleAll() {
        for (HeldLease lease : table.all()) {
            if (!table.overduePeerLeases().containsKey(lease.id())) {
                table.schedule(lease, clock.now());
            }
        }
    }

    void clear() {
        table.clear();
        guard.clear();
    }

    /** Marks an overdue peer's lease as due, or reschedules a lease that needs nothing yet. */
    private void examine(HeldLease lease) {
        long now = clock.now();
        if (lease.isPeer() && lease.isDue(now)) {
            table.overduePeerLeases().put(lease.id(), lease);
        } else if (!lease.needsStep(clock.now(), checkpointIntervalNanos())) {
            table.schedule(lease, lease.nextCheckNanos(checkpointIntervalNanos()));
        }
    }

    private long checkpointIntervalNanos() {
        return TimeUnit.MILLISECONDS.toNanos(settings.get().checkpointIntervalMs());
    }

    /** Decides which leases expire, and whose remaining time is written to the log. */
    Steps decide(List<HeldLease> scheduledLeases) {
        long now = clock.now();
        List<HeldLease> leases = new ArrayList<>();
        List<LeaseStep> steps = new ArrayList<>();
        for (HeldLease lease : scheduledLeases) {
            if (table.get(lease.id()) != lease || table.overduePeerLeases().containsKey(lease.id())) {
                continue;
            }
            // A proposal or a keep-alive for this lease is in progress or expected, so check again soon.
            if (!lease.isIdle() || (lease.isDue(now) && guard.holdsWorker(lease))) {
                table.schedule(lease, now + RETRY_NANOS);
            } else if (!lease.needsStep(clock.now(), checkpointIntervalNanos())) {
                table.schedule(lease, lease.nextCheckNanos(checkpointIntervalNanos()));
            } else if (lease.isDue(now)) {
                leases.add(lease);
                steps.add(step(lease, LeaseStep.Kind.EXPIRE).build());
            } else {
                leases.add(lease);
                steps.add(checkpoint(lease, now));
            }
        }
        boolean anyReleased = false;
        for (HeldLease lease : guard.expirableLeases()) {
            if (lease.isIdle() && lease.isDue(now)) {
                anyReleased |= lease.released;
                guard.recordExpiry(lease);
                leases.add(lease);
                steps.add(step(lease, LeaseStep.Kind.EXPIRE).build());
            }
        }
        return new Steps(anyReleased ? guard.releaseReason() : "not kept alive in time", leases, steps);
    }

    private static LeaseStep checkpoint(HeldLease lease, long now) {
        lease.lastRefreshNanos = now;
        long remainingMs = TimeUnit.NANOSECONDS.toMillis(lease.deadlineNanos - now);
        return step(lease, LeaseStep.Kind.CHECKPOINT)
                .setRemainingMs(Math.max(1, remainingMs + 1))
                .build();
    }

    private static LeaseStep.Builder step(HeldLease lease, LeaseStep.Kind kind) {
        return LeaseStep.newBuilder()
                .setLeaseId(lease.id())
                .setGeneration(lease.row.getGeneration())
                .setKind(kind);
    }

    /** Called when the proposals for these leases have been applied, or their outcome is unknown. */
    void onProposalCompleted(List<HeldLease> leases, boolean outcomeKnown) {
        for (HeldLease lease : leases) {
            lease.pendingCommand = null;
            lease.outcomeUnknown = !outcomeKnown;
            if (table.get(lease.id()) == lease && !table.overduePeerLeases().containsKey(lease.id())) {
                table.schedule(
                        lease,
                        outcomeKnown ? lease.nextCheckNanos(checkpointIntervalNanos()) : clock.now() + RETRY_NANOS);
            }
        }
    }

    private void clearDue(HeldLease lease) {
        if (table.overduePeerLeases().remove(lease.id()) != null) {
            guard.recordLateRenewal();
            table.schedule(lease, lease.nextCheckNanos(checkpointIntervalNanos()));
        }
    }

    /**
     * Updates the table for a lease row in the store.
     *
     * @param startHistory called if the lease is not in the table yet
     */
    void onLeaseWritten(LeaseRow row, Function<LeaseRow, KeepAliveHistory> startHistory) {
        HeldLease lease = table.get(row.getId());
        long now = clock.now();
        if (lease == null) {
            table.add(row, startHistory.apply(row), now, remainingNanos(row));
            return;
        }
        if (row.getGeneration() <= lease.row.getGeneration()) {
            return;
        }
        boolean becameSuspect = row.getSuspect() && !lease.row.getSuspect();
        if (lease.row.getSuspect() && !row.getSuspect()) {
            // The rest of the grace period must not be added to the time for which the peer gets calls.
            lease.deadlineNanos = now;
        }
        lease.row = row;
        if (becameSuspect) {
            metrics.recordSuspect();
            lease.deadlineNanos = now + remainingNanos(row);
            lease.lastRefreshNanos = now;
            table.overduePeerLeases().remove(row.getId());
        } else if (!row.getSuspect() && row.getRemainingMs() == 0) {
            // The row is neither suspect nor a checkpoint, so the lease was renewed.
            lease.extend(now);
            clearDue(lease);
        }
        if (!table.overduePeerLeases().containsKey(row.getId())) {
            table.schedule(lease, lease.nextCheckNanos(checkpointIntervalNanos()));
        }
    }

    /** Updates the table for a lease that was deleted from the store. */
    void onLeaseDeleted(long id) {
        HeldLease lease = table.get(id);
        // A deletion while this leader has a proposal in flight for the lease counts as an expiry.
        if (lease != null && lease.pendingCommand != null) {
            metrics.recordExpiry();
        }
        table.remove(id);
    }

    /**
     * Returns the remaining time of a lease by its stored row: the checkpointed time, or else the full grace period or
     * TTL. That is never less than a previous leader promised.
     */
    private long remainingNanos(LeaseRow row) {
        long ms = row.getRemainingMs() > 0
                ? row.getRemainingMs()
                : row.getSuspect() ? settings.get().suspectGraceMs() : row.getTtlMs();
        return TimeUnit.MILLISECONDS.toNanos(ms);
    }
}
