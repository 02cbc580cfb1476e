package io.meshkit.client;

import io.meshkit.v1.LeaseStatus;
import java.time.Duration;
import java.util.function.Predicate;

/** A lease that is kept alive until it is closed or lost. Thread-safe. */
public final class LeaseHandle implements AutoCloseable {
    private final LeaseKeeper keeper;
    private final LeaseKeeper.Kept kept;

    LeaseHandle(LeaseKeeper keeper, LeaseKeeper.Kept kept) {
        this.keeper = keeper;
        this.kept = kept;
    }

    public long id() {
        return kept.id;
    }

    /**
     * Whether the lease is certainly alive: less than the TTL has passed since the last acknowledged keep-alive was
     * sent.
     */
    public boolean isGood() {
        return !remaining().isZero();
    }

    /** As {@link #isGood}, but the lease must stay alive for this much longer. Takes no lock. */
    boolean isGoodFor(long nanos) {
        return keeper.isGoodFor(kept, nanos);
    }

    /** It is lost if the answer to a keep-alive that is sent from now on is not so. */
    void expect(Predicate<LeaseStatus> expected) {
        kept.expected = expected;
    }

    /** For how long it is certainly alive; zero when that is over or it was lost. */
    public Duration remaining() {
        return keeper.remaining(kept);
    }

    /** Stops keeping the lease alive, so that it expires. To end it immediately, leave or resign. */
    @Override
    public void close() {
        keeper.release(kept);
    }
}
