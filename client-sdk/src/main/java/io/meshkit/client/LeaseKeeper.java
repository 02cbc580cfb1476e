package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.calls.LeaseSplit;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Sends the keep-alives for all leases of one client. Each lease is renewed about every third of its TTL, with jitter,
 * and leases that are due at similar times share a call. A failed call is retried after 100 ms. If the registry
 * refuses a call, its leases are renewed one by one, so that one wrong id does not cost the others.
 *
 * <p>The registry guarantees that a lease lasts for one TTL after its last acknowledged keep-alive was <em>sent</em>.
 * Thread-safe, but only one thread may call {@link #tick}.
 */
final class LeaseKeeper {
    /** The maximum number of leases in one call, as limited by the API. */
    static final int BATCH_MAX = 1_000;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A third of the smallest TTL, so that a wrong TTL does not shorten the calls for other leases. */
    private static final long DEADLINE_MIN_NANOS = TimeUnit.SECONDS.toNanos(1) / 3;

    private final KeepAliveSender sender;
    private final LongSupplier nanoTime;
    private final DoubleSupplier random;

    private final ClientObserver observer;
    private final Map<Long, TrackedLease> leases = new LinkedHashMap<>();

    /** Sends one keep-alive. */
    @FunctionalInterface
    interface KeepAliveSender {
        CompletableFuture<KeepAliveResponse> keepAlive(List<Long> ids, Duration deadline);
    }

    /** The state of one lease. It is guarded by the keeper's lock, except for the volatile fields. */
    static final class TrackedLease {
        final long id;
        private final long ttlNanos;
        private final LeaseListener listener;
        final Supervision supervision;
        private volatile long validUntilNanos;
        private long nextRenewalNanos;
        private boolean inFlight;

        /** True from a refusal until the next successful keep-alive. */
        private boolean refused;
        /**
         * True if the primary region manages this lease. One call cannot mix such leases with those of the local
         * region.
         */
        private boolean inPrimaryRegion;
        /**
         * Tests the status in each keep-alive response; if it fails, the lease counts as lost. Elections use it to
         * detect a fencing token that a forced region failover has invalidated. It is read when the call is sent.
         */
        volatile Predicate<LeaseStatus> statusCheck = status -> true;

        private volatile boolean finished;

        private TrackedLease(long id, long ttlNanos, LeaseListener listener, Supervision supervision) {
            this.id = id;
            this.ttlNanos = ttlNanos;
            this.listener = listener;
            this.supervision = supervision;
        }
    }

    LeaseKeeper(KeepAliveSender sender, LongSupplier nanoTime, DoubleSupplier random, ClientObserver observer) {
        this.sender = sender;
        this.nanoTime = nanoTime;
        this.random = random;
        this.observer = observer;
    }

    /**
     * Starts renewing a lease, which is valid for one TTL from {@code sentNanos}, when it was requested.
     *
     * @param listener must not block
     * @param supervision is stopped when the lease is lost, and closed when it is released
     */
    LeaseHandle startRenewing(long id, Duration ttl, long sentNanos, LeaseListener listener, Supervision supervision) {
        TrackedLease lease = new TrackedLease(id, ttl.toNanos(), listener, supervision);
        supervision.succeeded();
        TrackedLease previous;
        synchronized (this) {
            lease.validUntilNanos = sentNanos + lease.ttlNanos;
            lease.nextRenewalNanos = sentNanos + renewalIntervalNanos(lease);
            previous = leases.put(id, lease);
        }
        if (previous == null) {
            observer.leaseHeld(id);
        } else {
            previous.supervision.close();
        }
        return new LeaseHandle(this, lease);
    }

    /** Stops renewing a lease that its holder has released. */
    void release(TrackedLease lease) {
        lease.supervision.close();
        if (drop(lease)) {
            observer.leaseEnded(lease.id, false);
        }
    }

    /** Removes the lease. Returns false if it was already removed. */
    private synchronized boolean drop(TrackedLease lease) {
        lease.finished = true;
        return leases.remove(lease.id, lease);
    }

    private void reportLost(TrackedLease lease, String reason) {
        observer.leaseEnded(lease.id, true);
        RegistryException cause = lease.supervision.currentFailure();
        lease.supervision.stop(RegistryException.of(
                ErrorCode.LEASE_EXPIRED,
                cause == null ? reason : reason + "; the last keep-alive failed with " + cause.getMessage(),
                "Check the credential and the connection to the registry. Use a longer TTL if this process pauses."));
        lease.listener.lost(reason);
    }

    /** Stops renewing all leases. They remain valid until their TTL runs out. */
    void close() {
        List<Long> leaseIds;
        synchronized (this) {
            leaseIds = List.copyOf(leases.keySet());
            leases.clear();
        }
        leaseIds.forEach(id -> observer.leaseEnded(id, false));
    }

    synchronized Duration remaining(TrackedLease lease) {
        long nanos = lease.finished ? 0 : lease.validUntilNanos - nanoTime.getAsLong();
        return nanos <= 0 ? Duration.ZERO : Duration.ofNanos(nanos);
    }

    /**
     * Returns true if the lease lasts at least this much longer. The clock is read after the lease's state, so a thread
     * pause between the reads cannot make an expired lease look valid.
     */
    boolean isGoodFor(TrackedLease lease, long nanos) {
        return !lease.finished && lease.validUntilNanos - nanoTime.getAsLong() > nanos;
    }

    /** Sends the keep-alives that are due, and reports lost leases. Must be called about every 50 ms. */
    void tick() {
        long now = nanoTime.getAsLong();
        List<TrackedLease> lostLeases = new ArrayList<>();
        List<TrackedLease> dueLeases = new ArrayList<>();
        Collection<List<TrackedLease>> batches;
        synchronized (this) {
            boolean anyDue = false;
            for (TrackedLease lease : leases.values()) {
                if (now - lease.validUntilNanos >= 0) {
                    lostLeases.add(lease);
                } else {
                    anyDue |= isRenewalDue(lease, now, 0);
                }
            }
            lostLeases.forEach(this::drop);
            if (anyDue) {
                for (TrackedLease lease : leases.values()) {
                    // Include leases that are due within a tenth of their TTL.
                    if (isRenewalDue(lease, now, lease.ttlNanos / 10) && dueLeases.size() < BATCH_MAX) {
                        lease.inFlight = true;
                        dueLeases.add(lease);
                    }
                }
            }
            batches = dueLeases.stream()
                    .collect(Collectors.groupingBy(lease -> lease.refused ? lease : (Object) lease.inPrimaryRegion))
                    .values();
        }
        lostLeases.forEach(lease -> reportLost(lease, "lease " + lease.id + " was not extended within its TTL"));
        batches.forEach(batch -> send(batch, now));
    }

    private static boolean isRenewalDue(TrackedLease lease, long now, long leadNanos) {
        return !lease.inFlight && now - lease.nextRenewalNanos >= -leadNanos;
    }

    private void send(List<TrackedLease> dueLeases, long sentNanos) {
        long shortestTtlNanos =
                dueLeases.stream().mapToLong(lease -> lease.ttlNanos).min().orElseThrow();
        List<Long> ids = dueLeases.stream().map(lease -> lease.id).toList();
        List<Predicate<LeaseStatus>> statusChecks =
                dueLeases.stream().map(lease -> lease.statusCheck).toList();
        var unused = sender.keepAlive(ids, Duration.ofNanos(Math.max(DEADLINE_MIN_NANOS, shortestTtlNanos / 3)))
                .whenComplete((response, failure) -> {
                    if (failure != null || response.getLeasesCount() != dueLeases.size()) {
                        // If the call was rejected for mixing regions, the error lists the primary region's leases.
                        Set<Long> primaryLeaseIds = LeaseSplit.primaryLeaseIds(ids, failure);
                        RegistryException problem = failure == null
                                ? RegistryException.of(
                                        ErrorCode.INTERNAL,
                                        "expected " + dueLeases.size() + " leases in the keep-alive response, but got "
                                                + response.getLeasesCount(),
                                        "This may be a bug in the node. Check its log.")
                                : Problems.of(failure);
                        dueLeases.forEach(lease -> lease.supervision.failedBriefly(problem));
                        scheduleRetry(dueLeases, primaryLeaseIds, problem.code());
                    } else {
                        for (int i = 0; i < dueLeases.size(); i++) {
                            onStatus(dueLeases.get(i), response.getLeases(i), sentNanos, statusChecks.get(i));
                        }
                    }
                });
    }

    private synchronized void scheduleRetry(List<TrackedLease> dueLeases, Set<Long> primaryLeaseIds, ErrorCode code) {
        for (TrackedLease lease : dueLeases) {
            lease.refused |= code == ErrorCode.FORBIDDEN || code == ErrorCode.INVALID_REQUEST;
            if (!primaryLeaseIds.isEmpty()) {
                lease.inPrimaryRegion = primaryLeaseIds.contains(lease.id);
            }
            lease.inFlight = false;
            lease.nextRenewalNanos = nanoTime.getAsLong() + RETRY_NANOS;
        }
    }

    private void onStatus(TrackedLease lease, LeaseStatus status, long sentNanos, Predicate<LeaseStatus> statusCheck) {
        boolean ended = status.getState() == LeaseState.LEASE_STATE_ENDED;
        boolean finished = ended || !statusCheck.test(status);
        synchronized (this) {
            lease.inFlight = false;
            lease.refused = false;
            if (lease.finished) {
                return;
            }
            if (finished) {
                drop(lease);
            } else {
                lease.validUntilNanos = sentNanos + lease.ttlNanos;
                lease.nextRenewalNanos = sentNanos + renewalIntervalNanos(lease);
            }
        }
        if (finished) {
            reportLost(
                    lease,
                    "lease " + lease.id
                            + (ended
                                    ? " has expired or was revoked"
                                    : " is no longer valid after a forced failover to another region"));
        } else {
            lease.supervision.succeeded();
            lease.listener.kept(status);
        }
    }

    private long renewalIntervalNanos(TrackedLease lease) {
        return (long) (lease.ttlNanos / 3.0 * (0.8 + 0.2 * random.getAsDouble()));
    }
}
