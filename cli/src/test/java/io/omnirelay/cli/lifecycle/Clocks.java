package io.omnirelay.cli.lifecycle;

import io.meshkit.jepsen.clock.FakeClock;
import io.meshkit.server.runtime.clock.NodeClock;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The clock of all nodes. TLS, the clients and the command line read the system clock, which can only be moved in a JVM
 * that runs under libfaketime. The nodes' clock can be ahead of it in any JVM.
 */
final class Clocks implements NodeClock {
    private final @Nullable FakeClock system;
    private final AtomicLong passedNanos = new AtomicLong();
    private volatile Duration ahead = Duration.ZERO;
    private Duration offset = Duration.ZERO;

    /** @param system null if the system clock cannot be moved */
    Clocks(@Nullable FakeClock system) {
        this.system = system;
    }

    @Override
    public long millis() {
        return System.currentTimeMillis() + ahead.toMillis();
    }

    @Override
    public long nanos() {
        return System.nanoTime() + passedNanos.get();
    }

    boolean canMoveSystemClock() {
        return system != null;
    }

    /** Lets time pass on all machines. */
    void pass(Duration time) throws IOException {
        jump(time);
        passedNanos.addAndGet(time.toNanos());
    }

    /** Moves the system clock, but not the monotonic one. */
    void jump(Duration time) throws IOException {
        long skewMs = skewMs();
        offset = offset.plus(time);
        Objects.requireNonNull(system).setOffset(offset.toSeconds());
        Waits.until("the clock has moved", () -> Math.abs(skewMs() - skewMs - time.toMillis()) < 2_000);
    }

    private static long skewMs() {
        return System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** The nodes accept the wrong time, as they do after a start with a wrong clock. */
    void runAhead(Duration time) {
        if (!isAhead()) {
            ahead = time;
            passedNanos.addAndGet(time.toNanos());
        }
    }

    boolean isAhead() {
        return !ahead.isZero();
    }

    /** Corrects the nodes' system clocks. Log time stays ahead until it is repaired. */
    void correct() {
        ahead = Duration.ZERO;
    }
}
