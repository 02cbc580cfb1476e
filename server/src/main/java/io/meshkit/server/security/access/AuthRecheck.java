package io.meshkit.server.security.access;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Lets this node catch up with the Raft leader before it denies a call. A token or role binding that was just created
 * through another node may not have been applied here yet.
 *
 * <p>Catching up costs a round trip to the leader, so it is limited to {@link #PER_SECOND_MAX} times per second for all
 * callers together. Beyond that, calls are denied on the local state. Thread-safe; may block for {@link #WAIT_MS}.
 */
public final class AuthRecheck {

    /** The maximum time to wait for a catch-up. */
    static final long WAIT_MS = 1_000;
    /** The maximum number of catch-ups per second on one node. */
    static final int PER_SECOND_MAX = 50;

    private static final long INTERVAL_NANOS = 1_000_000_000L / PER_SECOND_MAX;
    /** The rate limit allows a burst of up to one second's worth of catch-ups. */
    private static final long BURST_NANOS = 1_000_000_000L;

    private final Runnable requireAccepting;
    private final CatchUp catchUp;
    private final LongSupplier nanoClock;
    private final AtomicLong nextPermitNanos;

    /** Waits until this node has applied every write that was acknowledged before the call. */
    @FunctionalInterface
    public interface CatchUp {
        /** Returns true if the node caught up within the timeout. */
        boolean await(long ms);
    }

    public AuthRecheck(CatchUp catchUp, LongSupplier nanoClock) {
        this(() -> {}, catchUp, nanoClock);
    }

    /**
     * Creates the helper.
     *
     * @param requireAccepting throws a retryable error while the node starts or stops. The node may then lack the
     *     records of a valid credential, and a client would treat a denial as final.
     */
    public AuthRecheck(Runnable requireAccepting, CatchUp catchUp, LongSupplier nanoClock) {
        this.requireAccepting = requireAccepting;
        this.catchUp = catchUp;
        this.nanoClock = nanoClock;
        this.nextPermitNanos = new AtomicLong(nanoClock.getAsLong() - BURST_NANOS);
    }

    /** Catches up if the rate limit allows. Returns true on success, in which case the caller should check again. */
    boolean tryCatchUp() {
        requireAccepting.run();
        long now = nanoClock.getAsLong();
        long permitNanos = nextPermitNanos.get();
        // A token bucket: each catch-up moves the next permit's time one interval on, and unused time accrues up to the
        // burst.
        long earliestPermitNanos = Math.max(permitNanos, now - BURST_NANOS);
        return now - earliestPermitNanos >= 0
                && nextPermitNanos.compareAndSet(permitNanos, earliestPermitNanos + INTERVAL_NANOS)
                && catchUp.await(WAIT_MS);
    }
}
