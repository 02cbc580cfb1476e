package io.omnirelay.transport.internal.call;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * A memory budget that all client connections share fairly, so that no client can exhaust the server's heap or starve
 * the others. Each stream reserves its bytes through a {@link Claim}. Evicting a claim runs its callback, which aborts
 * the stream.
 *
 * <p>When the pool is seven eighths full, it evicts claims until it is three quarters full, starting with the
 * connections that hold the most. A claim's eviction weight is its size, and grows while the stream waits for its
 * client, so a client gains nothing by spreading stalled streams over many connections. If eviction does not free
 * enough, the last eighth is reserved for connections that hold little. Before all that, connections that have not
 * authenticated lose their oldest claims until they hold a quarter of the pool.
 *
 * <p>Thread-safe. Only eviction takes a lock.
 */
public final class SharedPool {
    /** The amount of a claim that has been closed or evicted. */
    private static final long CLOSED = -1;

    /** A claim that has waited this long for its client weighs twice its size. */
    private static final long WAIT_UNIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The pause after an eviction pass that freed too little, so that such passes do not occupy the I/O threads. */
    private static final long EVICTION_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final long capacity;
    private final long connectionMax;
    private final long protectedWeight;
    private final AtomicLong used = new AtomicLong();

    /** The bytes of evicted claims that their owners have not freed yet. */
    private final AtomicLong pendingFreeBytes = new AtomicLong();

    private final Set<Claim> claims = ConcurrentHashMap.newKeySet();
    private volatile long nextEvictionNanos = System.nanoTime();

    /**
     * Creates a pool.
     *
     * @param connectionMax the most that one connection may hold, unless it is all in a single claim
     * @param protectedWeight a connection's claims are not evicted while their total weight is at most this
     */
    public SharedPool(long capacity, long connectionMax, long protectedWeight) {
        this.capacity = capacity;
        this.connectionMax = connectionMax;
        this.protectedWeight = protectedWeight;
    }

    /**
     * Returns true if the usage is allowed. In the last eighth of the capacity, a connection may hold only a sixteenth
     * of what remains free. The unit can be bytes or calls.
     *
     * @param total what all connections would hold
     * @param connectionUsage what the requesting connection would hold
     */
    public static boolean isWithinFairShare(long capacity, long total, long connectionUsage) {
        return total <= capacity - capacity / 8
                || (total <= capacity && connectionUsage <= Math.max(1, (capacity - total) / 16));
    }

    public long capacity() {
        return capacity;
    }

    public long used() {
        return used.get();
    }

    /**
     * Returns an empty claim.
     *
     * @param connectionBytes the counter of the bytes in all of the connection's claims in this pool
     * @param exemptBytes the claim is not charged, and so cannot be refused, while it is at most this large
     * @param onEvicted arranges for the memory to be freed and the claim to be closed; must not block
     */
    public Claim claim(AtomicLong connectionBytes, long exemptBytes, Runnable onEvicted) {
        return claim(connectionBytes, exemptBytes, () -> false, onEvicted);
    }

    /** @param isAnonymous returns true while the connection has not authenticated */
    Claim claim(AtomicLong connectionBytes, long exemptBytes, BooleanSupplier isAnonymous, Runnable onEvicted) {
        return new Claim(connectionBytes, exemptBytes, isAnonymous, onEvicted);
    }

    private boolean needsEviction() {
        return used.get() > capacity - capacity / 8 && System.nanoTime() - nextEvictionNanos >= 0;
    }

    private void evict() {
        List<Claim> victims = new ArrayList<>();
        synchronized (this) {
            if (!needsEviction()) {
                return;
            }
            long target = capacity - capacity / 4;
            evictAnonymous(target, victims);
            for (Candidate candidate : candidates()) {
                if (used.get() <= target || candidate.weight() <= protectedWeight) {
                    break;
                }
                if (!candidate.claim().isOnlyClaim() && candidate.claim().markEvicted()) {
                    victims.add(candidate.claim());
                }
            }
            if (used.get() > capacity - capacity / 8) {
                nextEvictionNanos = System.nanoTime() + EVICTION_PAUSE_NANOS;
            }
        }
        victims.forEach(victim -> victim.onEvicted.run());
    }

    /** Spares the newest claims, among which are health checks and the first call of each new client. */
    private void evictAnonymous(long target, List<Claim> victims) {
        long now = System.nanoTime();
        List<Claim> anonymous = claims.stream()
                .filter(claim -> claim.isAnonymous.getAsBoolean() && claim.weight(now) > 0)
                .sorted(Comparator.comparingLong(claim -> claim.createdNanos - now))
                .toList();
        long bytes = anonymous.stream().mapToLong(claim -> claim.amount.get()).sum();
        for (Claim claim : anonymous) {
            if (used.get() <= target || bytes <= capacity / 4) {
                return;
            }
            bytes -= claim.amount.get();
            if (!claim.isOnlyClaim() && claim.markEvicted()) {
                victims.add(claim);
            }
        }
    }

    private record Candidate(Claim claim, long weight) {}

    /**
     * Returns the claims in eviction order. Each weight is cumulative: it includes the weights of the same connection's
     * lighter claims, so connections that hold the most come first.
     */
    private List<Candidate> candidates() {
        // Weigh all claims at the same instant.
        long current = System.nanoTime();
        List<Candidate> candidates = new ArrayList<>();
        for (Claim claim : claims) {
            long weight = claim.weight(current);
            if (weight > 0) {
                candidates.add(new Candidate(claim, weight));
            }
        }
        Comparator<Candidate> byWeight = Comparator.comparingLong(Candidate::weight);
        candidates.sort(byWeight);
        Map<AtomicLong, Long> weightByConnection = new IdentityHashMap<>();
        candidates.replaceAll(candidate -> new Candidate(
                candidate.claim(),
                weightByConnection.merge(candidate.claim().connectionBytes, candidate.weight(), Long::sum)));
        candidates.sort(byWeight.reversed());
        return candidates;
    }

    /** The bytes that one stream holds in the pool. */
    public final class Claim {
        private final AtomicLong connectionBytes;
        private final long exemptBytes;
        private final BooleanSupplier isAnonymous;
        private final long createdNanos = System.nanoTime();
        private final Runnable onEvicted;
        private final AtomicLong amount = new AtomicLong();
        private final AtomicLong evictedBytes = new AtomicLong();
        private volatile boolean closed;
        private volatile boolean isEvictionCandidate;
        private volatile boolean inUse;
        private volatile boolean pinned;
        private volatile boolean waitingForClient;
        private volatile long waitingSinceNanos;

        private Claim(AtomicLong connectionBytes, long exemptBytes, BooleanSupplier isAnonymous, Runnable onEvicted) {
            this.isAnonymous = isAnonymous;
            this.connectionBytes = connectionBytes;
            this.exemptBytes = exemptBytes;
            this.onEvicted = onEvicted;
        }

        /** Returns false, and adds nothing, if there is no room or the claim is closed. */
        public boolean tryAdd(long bytes) {
            long current = adjustAmount(bytes);
            if (current <= exemptBytes) {
                return current != CLOSED;
            }
            if (!isEvictionCandidate) {
                isEvictionCandidate = true;
                claims.add(this);
            }
            if (needsEviction()) {
                evict();
            }
            if (amount.get() == CLOSED) {
                claims.remove(this);
                return false;
            }
            if (fits(current) || isOnlyClaim()) {
                return true;
            }
            adjustAmount(-bytes);
            return false;
        }

        private boolean fits(long bytes) {
            long total = used.get();
            long connectionUsage = connectionBytes.get();
            // Refuse while much evicted memory has not been freed yet. Claims without exempt bytes are not refused for
            // this: they cover a stream's own small overhead.
            boolean isFreeingBehind = exemptBytes > 0 && total + pendingFreeBytes.get() - capacity > capacity / 4;
            return !isFreeingBehind
                    && isWithinFairShare(capacity, total, connectionUsage)
                    && (connectionUsage <= connectionMax || connectionUsage == bytes);
        }

        /** Like {@link #tryAdd}, but evicts this claim if there is no room. */
        public boolean addOrEvict(long bytes) {
            if (tryAdd(bytes)) {
                return true;
            }
            if (markEvicted()) {
                onEvicted.run();
            }
            return false;
        }

        public void subtract(long bytes) {
            adjustAmount(-bytes);
        }

        /** Protects the claim from eviction, which would free nothing while the service works on the request. */
        public void pin() {
            pinned = true;
        }

        /** Marks whether a thread is using the memory, which protects the claim from eviction meanwhile. */
        public void setInUse(boolean value) {
            inUse = value;
        }

        public boolean isInUse() {
            return inUse;
        }

        /** Records that the stream is waiting for its client, so that its eviction weight grows over time. */
        public void markWaitingForClient() {
            waitingSinceNanos = System.nanoTime();
            waitingForClient = true;
            pinned = false;
        }

        /** Records that the stream has stopped waiting for its client. */
        public void clearWaitingForClient() {
            waitingForClient = false;
        }

        /** Releases everything. The owner must call this, also after an eviction. */
        public void close() {
            closed = true;
            release();
            clearPendingFree();
        }

        /** Evicts this claim. Returns false if it was already closed or evicted. */
        private boolean markEvicted() {
            long bytes = release();
            if (bytes == CLOSED) {
                return false;
            }
            pendingFreeBytes.addAndGet(bytes);
            evictedBytes.set(bytes);
            if (closed) {
                clearPendingFree();
            }
            return true;
        }

        private void clearPendingFree() {
            if (evictedBytes.get() > 0) {
                pendingFreeBytes.addAndGet(-evictedBytes.getAndSet(0));
            }
        }

        private long release() {
            long oldAmount = amount.getAndSet(CLOSED);
            charge(-chargeableBytes(oldAmount));
            if (isEvictionCandidate) {
                claims.remove(this);
            }
            return oldAmount;
        }

        long poolCapacity() {
            return capacity;
        }

        /**
         * Returns true if no other claim uses the pool. It may then exceed the capacity, so that a small pool does not
         * refuse a valid request forever.
         */
        private boolean isOnlyClaim() {
            return used.get() == amount.get();
        }

        /** Adds the bytes, which may be negative, and returns the new amount or {@link #CLOSED}. */
        private long adjustAmount(long bytes) {
            while (true) {
                long oldAmount = amount.get();
                if (oldAmount == CLOSED) {
                    return CLOSED;
                }
                long newAmount = Math.max(0, oldAmount + bytes);
                if (amount.compareAndSet(oldAmount, newAmount)) {
                    charge(chargeableBytes(newAmount) - chargeableBytes(oldAmount));
                    return newAmount;
                }
            }
        }

        private long chargeableBytes(long bytes) {
            return bytes > exemptBytes ? bytes : 0;
        }

        private void charge(long bytes) {
            if (bytes != 0) {
                connectionBytes.addAndGet(bytes);
                used.addAndGet(bytes);
            }
        }

        private long weight(long nowNanos) {
            long waitUnits = waitingForClient ? Math.max(0, nowNanos - waitingSinceNanos) / WAIT_UNIT_NANOS : 0;
            return pinned || inUse ? 0 : chargeableBytes(amount.get()) * (1 + waitUnits);
        }
    }
}
