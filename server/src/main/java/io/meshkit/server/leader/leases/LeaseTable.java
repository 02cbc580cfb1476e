package io.meshkit.server.leader.leases;

import io.meshkit.v1.LeaseRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The Raft leader's in-memory index of leases: by id, and in a priority queue by the time of their next expiry check.
 * Callers must hold the lock of the {@code Lessor}, the class that renews and expires leases.
 *
 * <p>A keep-alive only moves a lease's deadline. Its queue position is corrected when the old check time comes, so a
 * lease is requeued about once per TTL, however often it is renewed.
 */
final class LeaseTable {
    private final Map<Long, HeldLease> leases = new HashMap<>();
    private final PriorityQueue<HeldLease> queue =
            new PriorityQueue<>((a, b) -> Long.signum(a.checkAtNanos - b.checkAtNanos));
    /** The leases of peers (registered service instances) whose deadline has passed, by id. */
    private final TreeMap<Long, HeldLease> overduePeerLeases = new TreeMap<>();

    private int peerLeaseCount;

    @Nullable
    HeldLease get(long id) {
        return leases.get(id);
    }

    int size() {
        return leases.size();
    }

    int queueSize() {
        return queue.size();
    }

    int peerLeaseCount() {
        return peerLeaseCount;
    }

    Collection<HeldLease> all() {
        return leases.values();
    }

    TreeMap<Long, HeldLease> overduePeerLeases() {
        return overduePeerLeases;
    }

    void add(LeaseRow row, KeepAliveHistory keepAlives, long nowNanos, long remainingNanos) {
        // The leader does not use the holder, and there are only a few kinds.
        LeaseRow usedFields =
                row.toBuilder().clearHolder().setKind(row.getKind().intern()).build();
        HeldLease lease = new HeldLease(usedFields, keepAlives, nowNanos, remainingNanos);
        leases.put(row.getId(), lease);
        peerLeaseCount += lease.isPeer() ? 1 : 0;
        schedule(lease, nowNanos);
    }

    void remove(long id) {
        HeldLease lease = leases.remove(id);
        overduePeerLeases.remove(id);
        if (lease != null) {
            peerLeaseCount -= lease.isPeer() ? 1 : 0;
        }
        // Removing one lease from the queue takes linear time, so they are removed together once they are a fifth of
        // it.
        if (queue.size() > leases.size() + leases.size() / 4) {
            queue.removeIf(queued -> leases.get(queued.id()) != queued);
        }
    }

    void clear() {
        leases.clear();
        queue.clear();
        overduePeerLeases.clear();
        peerLeaseCount = 0;
    }

    /** Schedules a check of the lease at that moment, unless one is scheduled already. */
    void schedule(HeldLease lease, long atNanos) {
        if (!lease.queued) {
            lease.checkAtNanos = atNanos;
            lease.queued = true;
            queue.add(lease);
        }
    }

    /** Removes and returns the leases that need a check now. */
    List<HeldLease> pollScheduled(long nowNanos) {
        List<HeldLease> leasesToCheck = new ArrayList<>();
        while (true) {
            HeldLease first = queue.peek();
            if (first == null || first.checkAtNanos - nowNanos > 0) {
                return leasesToCheck;
            }
            queue.remove();
            first.queued = false;
            // Some removed leases are still in the queue, and are skipped here.
            if (leases.get(first.id()) == first) {
                leasesToCheck.add(first);
            }
        }
    }
}
