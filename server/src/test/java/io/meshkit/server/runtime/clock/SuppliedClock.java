package io.meshkit.server.runtime.clock;

import java.util.function.LongSupplier;

/** A clock whose two times a test supplies. */
public record SuppliedClock(LongSupplier wallMs, LongSupplier monotonicNanos) implements NodeClock {
    @Override
    public long millis() {
        return wallMs.getAsLong();
    }

    @Override
    public long nanos() {
        return monotonicNanos.getAsLong();
    }
}
