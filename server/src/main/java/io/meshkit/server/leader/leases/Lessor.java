package io.meshkit.server.leader.leases;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Applied;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.failover.Renewals;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.peers.PeerIndexes;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.rows.Tables;
import io.meshkit.raft.ApplyListener;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.StateRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages leases while this node is the Raft leader, like etcd's lessor. Keep-alives extend a lease in memory, without
 * a log entry. A periodic {@link #tick} proposes the expiry of leases that were not renewed.
 *
 * <p>A keep-alive is acknowledged only after a read barrier (a majority's confirmation of this leader) that began after
 * its arrival. Any later leader therefore starts after that moment, and gives each lease at least what this one
 * promised: the whole TTL, or the remaining time that was checkpointed in the log. A lease that is suspect (past its
 * TTL, in a grace period) or checkpointed, or whose last command has an unknown outcome, is renewed through the log. A
 * barrier also confirms leadership before any expiry.
 *
 * <p>Thread-safe; {@link #keepAlive} blocks.
 */
public final class Lessor implements ApplyListener {
    /** How often {@link #tick} must be called. */
    public static final long TICK_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(Lessor.class);
    private static final long BARRIER_TIMEOUT_MS = 2_000;
    private static final long NO_TERM = -1;

    private final LeaseLog log;
    private final LeaseClock clock;
    private final LeaseMetrics metrics;
    private final Object tickLock = new Object();
    private final LeaseStepProposer proposer;
    private volatile boolean lastBarrierFailed;

    // Guarded by this.
    private final HeldLeases trackedLeases;
    private final ExpiryGuard guard;
    private final OutageDetector outages;

    /** The term for which the leases have been loaded, or NO_TERM. */
    private long loadedTerm = NO_TERM;

    /** The term for which the leases are being loaded, or NO_TERM. */
    private long loadingTerm = NO_TERM;

    private final Set<Long> endedWhileLoading = new HashSet<>();

    /** This quorum's state in multi-region replication, which tells which leases another region manages. */
    private RegionRow region = RegionRow.getDefaultInstance();

    /**
     * @param nodeClock the clock by whose monotonic time leases expire
     * @param processNanos the real monotonic time, which is used to detect pauses of the process
     */
    public Lessor(
            Supplier<LeaseSettings> settings,
            LeaseLog log,
            NodeClock nodeClock,
            LongSupplier processNanos,
            LeaseMetrics metrics) {
        this.log = log;
        this.proposer = new LeaseStepProposer(log);
        this.clock = new LeaseClock(nodeClock::nanos, processNanos, TimeUnit.MILLISECONDS.toNanos(TICK_MS));
        LeaseTable table = new LeaseTable();
        this.guard = new ExpiryGuard(settings, table, nodeClock, clock, this::rolesByPeer);
        this.outages = new OutageDetector(guard::recordOutage);
        this.trackedLeases = new HeldLeases(settings, clock, table, guard, metrics);
        this.metrics = metrics;
    }

    /** Proposes the expiries and checkpoints that are due. */
    public void tick() {
        synchronized (tickLock) {
            processDueLeases();
        }
    }

    /** Like {@link #tick}, but waits until the proposals have been applied. */
    public void tickAndAwait() {
        tick();
        pendingProposals().forEach(CompletableFuture::join);
    }

    private synchronized List<CompletableFuture<Boolean>> pendingProposals() {
        return trackedLeases.pendingProposals();
    }

    private void processDueLeases() {
        long term = log.term();
        if (!log.isLeader()) {
            observeAsFollower(log.hasLeader());
            unload();
            return;
        }
        if (!observeAsLeader()) {
            return;
        }
        if (loadedTerm() != term) {
            load(term);
            return;
        }
        // Detects a pause of this process since the last tick, which must not count against the leases.
        clock.heartbeat();
        List<HeldLease> scheduledLeases;
        synchronized (this) {
            // Takes the leases whose check is due. The barrier is skipped unless one must expire or be checkpointed.
            scheduledLeases = trackedLeases.checkScheduled();
            if (!trackedLeases.needsDecision(scheduledLeases)) {
                return;
            }
        }
        if (!confirmLeadership()) {
            return;
        }
        // An outage may have ended during the barrier.
        observeAsLeader();
        synchronized (this) {
            if (loadedTerm == term && log.term() == term) {
                propose(term, trackedLeases.decide(scheduledLeases));
            }
        }
    }

    private synchronized void observeAsFollower(boolean hasLeader) {
        outages.forgetState();
        if (hasLeader) {
            outages.recordAvailable(clock.realNanos());
        }
    }

    /** Returns false if the quorum is at a feature level that is not served, so that nobody can renew a lease. */
    private boolean observeAsLeader() {
        StateRow state;
        try (StoreSnapshot snapshot = log.snapshot()) {
            state = StateMeta.row(snapshot);
        }
        boolean isServed = FeatureLevel.of(state) >= FeatureLevel.OLDEST_SERVED;
        synchronized (this) {
            outages.recordState(state);
            if (isServed && !lastBarrierFailed) {
                outages.recordAvailable(clock.realNanos());
            }
        }
        return isServed;
    }

    /** Records that clients have to wait for this node to connect, so that their keep-alives may be late. */
    public synchronized void recordHandshakeBacklog() {
        guard.recordHandshakeBacklog();
    }

    /** Reads the role of every peer that has one. */
    Map<String, String> rolesByPeer() {
        try (StoreSnapshot snapshot = log.snapshot()) {
            Map<String, String> roles = new HashMap<>();
            PeerIndexes.forEachRole(snapshot, roles::put);
            return roles;
        }
    }

    /**
     * Extends the leases to their whole TTL, counted from the arrival of this call.
     *
     * @throws RegistryException NO_LEADER if this node is not the leader or has not loaded the leases yet, or the read
     *     barrier's error. The leases may not have been extended, and the call can be retried.
     */
    public List<LeaseStatus> keepAlive(List<Long> ids, Deadline deadline) {
        long term = requireLoadedTerm();
        long arrivedNanos = clock.now();
        List<HeldLease> leasesToRenew;
        synchronized (this) {
            leasesToRenew = trackedLeases.find(ids);
            leasesToRenew.forEach(lease -> lease.keepAlivesInProgress++);
        }
        try {
            awaitReadBarrier(deadline);
            return extend(ids, term, arrivedNanos, deadline);
        } finally {
            synchronized (this) {
                leasesToRenew.forEach(lease -> lease.keepAlivesInProgress--);
            }
        }
    }

    private void awaitReadBarrier(Deadline deadline) {
        Waits.await(startReadBarrier(), deadline);
    }

    /** Starts a read barrier with its own timeout, so that a caller's short deadline does not count as an outage. */
    private CompletableFuture<Void> startReadBarrier() {
        long startNanos = clock.realNanos();
        return log.confirm(BARRIER_TIMEOUT_MS).whenComplete((done, failure) -> {
            lastBarrierFailed = failure != null;
            if (failure != null) {
                // Clients could not renew while there was no majority, so that time does not count against their
                // leases.
                clock.exclude(startNanos, clock.realNanos());
            }
        });
    }

    /**
     * Extends the leases. While any of them has a proposal in flight, or must be renewed through the log, waits for
     * that proposal and tries again.
     */
    private List<LeaseStatus> extend(List<Long> ids, long term, long arrivedNanos, Deadline deadline) {
        while (true) {
            List<CompletableFuture<Boolean>> pendingProposals;
            // The renewals that this iteration proposes to the log.
            List<CompletableFuture<Boolean>> renewals;
            synchronized (this) {
                if (loadedTerm != term || log.term() != term) {
                    throw notManagingLeases();
                }
                List<HeldLease> leases = trackedLeases.find(ids);
                pendingProposals = HeldLeases.pendingProposals(leases);
                renewals = propose(term, trackedLeases.extend(leases, arrivedNanos));
                if (pendingProposals.isEmpty() && renewals.isEmpty()) {
                    leases.forEach(guard::recordKeepAlive);
                    return ids.stream().map(trackedLeases::status).toList();
                }
            }
            for (CompletableFuture<Boolean> renewal : renewals) {
                if (!Waits.await(renewal, deadline)) {
                    throw notManagingLeases();
                }
            }
            for (CompletableFuture<Boolean> proposal : pendingProposals) {
                Waits.await(proposal, deadline);
            }
        }
    }

    /** Returns the status of the leases after a read barrier, without extending them. */
    public List<LeaseStatus> describe(List<Long> ids, Deadline deadline) {
        requireLoadedTerm();
        awaitReadBarrier(deadline);
        synchronized (this) {
            requireLoadedTerm();
            return ids.stream().map(trackedLeases::status).toList();
        }
    }

    /** Returns true if this node manages the leases in the term, and there is no {@link UnlimitedHold}. */
    public synchronized boolean allowsFailoverIn(long term) {
        return loadedTerm == term && (guard.isBounded() || !guard.status().isEngaged());
    }

    /** Returns what this leader knows about the keep-alives of the peer. */
    public synchronized Renewals.History renewals(Peer peer) {
        return guard.renewals(peer.getLease().getId());
    }

    /** Returns statistics of the leases that this leader tracks. */
    public synchronized LeaseCounts counts() {
        return trackedLeases.counts(loadedTerm);
    }

    /**
     * Lets the leases expire that the {@link ExpiryGuard} has blocked to prevent a mass expiry.
     *
     * @param reason the reason to record in the audit history
     * @return the number of leases released
     */
    public synchronized int releaseGuard(String reason) {
        requireLoadedTerm();
        return guard.release(reason);
    }

    /**
     * Proposes the lease changes, such as expiries and renewals, to the Raft log. Must be called with the lock held.
     */
    private List<CompletableFuture<Boolean>> propose(long term, HeldLeases.Steps steps) {
        return steps.steps().isEmpty()
                ? List.of()
                : proposer.propose(term, steps.reason(), steps.leases(), steps.steps(), this::onProposalCompleted);
    }

    private synchronized void onProposalCompleted(List<HeldLease> leases, boolean outcomeKnown) {
        trackedLeases.onProposalCompleted(leases, outcomeKnown);
    }

    @Override
    public void onApplied(long index, Applied applied) {
        metrics.recordApplied(applied);
        if (applied.concernsRegions()) {
            updateRegion();
        }
        for (WriteBatch.Write write : applied.batch().writes()) {
            if (!write.table().equals(Tables.LEASES)) {
                continue;
            }
            synchronized (this) {
                if (loadedTerm == NO_TERM && loadingTerm == NO_TERM) {
                    return;
                }
                switch (write) {
                    case WriteBatch.Put put -> onLeaseWritten(LeaseRows.parse(put.value()), guard::recordGrant);
                    case WriteBatch.Delete delete -> onLeaseDeleted(LeaseRows.idOf(delete.key()));
                    // The next tick reloads the leases from the store.
                    case WriteBatch.DeleteRange range -> unload();
                }
            }
        }
    }

    @Override
    public synchronized void onStateReplaced(long index) {
        unload();
    }

    /** Drops the leases when this region becomes or stops being the primary, so that they are loaded again. */
    private synchronized void updateRegion() {
        try (StoreSnapshot snapshot = log.snapshot()) {
            RegionRow currentRegion = RegionStates.row(snapshot);
            if (RegionStates.followsAnotherRegion(currentRegion) != RegionStates.followsAnotherRegion(region)) {
                unload();
            }
            region = currentRegion;
        }
    }

    private void onLeaseWritten(LeaseRow row, Function<LeaseRow, KeepAliveHistory> startHistory) {
        if (RegionStates.isLeaseManagedElsewhere(region, row)) {
            return;
        }
        trackedLeases.onLeaseWritten(row, startHistory);
    }

    private void onLeaseDeleted(long id) {
        if (loadingTerm != NO_TERM) {
            endedWhileLoading.add(id);
        }
        trackedLeases.onLeaseDeleted(id);
    }

    private synchronized long loadedTerm() {
        return loadedTerm;
    }

    /** Loads the leases from the store for a term in which this node leads. Called without the lock. */
    private void load(long term) {
        synchronized (this) {
            updateRegion();
            unload();
            guard.clear();
            loadingTerm = term;
        }
        boolean confirmed = confirmLeadership();
        if (confirmed) {
            List<LeaseRow> rows = new ArrayList<>();
            try (StoreSnapshot snapshot = log.snapshot()) {
                LeaseRows.forEach(snapshot, rows::add);
            }
            synchronized (this) {
                if (loadingTerm == term && log.term() == term) {
                    rows.stream()
                            .filter(row -> !endedWhileLoading.contains(row.getId()))
                            .forEach(row -> onLeaseWritten(row, guard::inherit));
                    loadedTerm = term;
                    LOG.info("Managing {} leases in term {}", trackedLeases.size(), term);
                }
            }
        }
        synchronized (this) {
            loadingTerm = NO_TERM;
            endedWhileLoading.clear();
            if (loadedTerm == NO_TERM) {
                trackedLeases.clear();
            }
        }
        clock.resetHeartbeat();
    }

    private synchronized void unload() {
        if (loadedTerm != NO_TERM || loadingTerm != NO_TERM) {
            loadedTerm = NO_TERM;
            loadingTerm = NO_TERM;
            trackedLeases.clear();
            endedWhileLoading.clear();
        }
        clock.resetHeartbeat();
    }

    /** Returns true if a majority confirms this leader. Otherwise the time spent is not charged to leases. */
    private boolean confirmLeadership() {
        try {
            Waits.await(startReadBarrier(), Deadline.inMs(2 * BARRIER_TIMEOUT_MS));
            return true;
        } catch (RegistryException e) {
            synchronized (this) {
                // No lease may expire until a majority confirms this leader, so check them all again later.
                trackedLeases.scheduleAll();
            }
            LOG.debug("Leadership is not confirmed: {}", e.getMessage());
            return false;
        }
    }

    private synchronized long requireLoadedTerm() {
        if (loadedTerm == NO_TERM) {
            throw notManagingLeases();
        }
        return loadedTerm;
    }

    static RegistryException notManagingLeases() {
        return RegistryException.of(
                ErrorCode.NO_LEADER,
                "leases are temporarily unavailable on this node while the leadership changes",
                "Retry in a moment.");
    }
}
