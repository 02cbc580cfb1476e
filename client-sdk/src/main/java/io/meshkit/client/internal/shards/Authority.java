package io.meshkit.client.internal.shards;

import java.time.Duration;
import java.util.function.LongPredicate;

/**
 * Whether a process may act on what its lease gives it: as long as a third of the TTL is left, by its own clock. That third is
 * for stopping, before anybody else begins. Once it is over it stays so, also if the lease is extended after all: what asked in
 * between has stopped. Thread-safe, without locks.
 */
public final class Authority {
    private static final int MARGIN_SHARE = 3;

    private final LongPredicate goodFor;
    private final long marginNanos;
    private volatile boolean over;

    /** @param goodFor whether the lease is certainly alive for so many nanoseconds more */
    Authority(LongPredicate goodFor, Duration ttl) {
        this.goodFor = goodFor;
        this.marginNanos = ttl.toNanos() / MARGIN_SHARE;
    }

    boolean isGood() {
        if (over) {
            return false;
        }
        if (goodFor.test(marginNanos)) {
            return true;
        }
        over = true;
        return false;
    }

    void end() {
        over = true;
    }
}
