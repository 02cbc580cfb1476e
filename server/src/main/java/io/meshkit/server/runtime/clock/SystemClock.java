package io.meshkit.server.runtime.clock;

import java.time.Instant;

/** The clock of the operating system. */
final class SystemClock implements NodeClock {
    static final SystemClock INSTANCE = new SystemClock();

    private SystemClock() {}

    @Override
    public long millis() {
        return System.currentTimeMillis();
    }

    @Override
    public Instant instant() {
        return Instant.now();
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }
}
