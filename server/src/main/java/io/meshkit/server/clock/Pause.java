package io.meshkit.server.clock;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Pauses whose length is a setting that may change meanwhile. */
public final class Pause {
    /** How late a shorter pause takes effect. */
    private static final long LOOK_MS = 500;

    private Pause() {}

    /** @param ms asked again during the pause; while it is 0, the pause lasts */
    public static void of(LongSupplier ms) throws InterruptedException {
        of(NodeClock.system(), ms);
    }

    /** Pauses by the monotonic time of the clock, so the pause ends early if the clock is advanced. */
    public static void of(NodeClock clock, LongSupplier ms) throws InterruptedException {
        long from = clock.nanos();
        while (true) {
            long all = ms.getAsLong();
            long left = all - TimeUnit.NANOSECONDS.toMillis(clock.nanos() - from);
            if (all > 0 && left <= 0) {
                return;
            }
            Thread.sleep(all == 0 ? LOOK_MS : Math.min(LOOK_MS, left));
        }
    }
}
