package io.meshkit.client;

import io.meshkit.client.internal.shards.KeptLease;
import io.meshkit.v1.LeaseStatus;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * A handle to a lease that the client renews in the background until it is closed or lost. It reports how long the
 * lease is guaranteed to last, by this process's clock. Thread-safe.
 */
public final class LeaseHandle implements BackgroundTask, AutoCloseable {
    private final LeaseKeeper keeper;
    private final LeaseKeeper.TrackedLease lease;

    LeaseHandle(LeaseKeeper keeper, LeaseKeeper.TrackedLease lease) {
        this.keeper = keeper;
        this.lease = lease;
    }

    public long id() {
        return lease.id;
    }

    @Override
    public TaskStatus taskStatus() {
        return lease.supervision.status();
    }

    /** Returns true if the last acknowledged keep-alive was sent less than one TTL ago. */
    public boolean isGood() {
        return !remaining().isZero();
    }

    KeptLease forWorker() {
        return new KeptLease(nanos -> keeper.isGoodFor(lease, nanos), this::close);
    }

    /** Treats the lease as lost if the response to any later keep-alive fails this test. */
    void requireStatus(Predicate<LeaseStatus> expected) {
        lease.statusCheck = expected;
    }

    /** Returns how long the lease is guaranteed to last, or zero if that time has passed or it was lost. */
    public Duration remaining() {
        return keeper.remaining(lease);
    }

    /** Stops keeping the lease alive, so that it expires. To end it immediately, deregister the peer or resign. */
    @Override
    public void close() {
        keeper.release(lease);
    }
}
