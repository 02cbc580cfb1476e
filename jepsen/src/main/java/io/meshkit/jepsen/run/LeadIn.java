package io.meshkit.jepsen.run;

import io.meshkit.jepsen.generator.Pacer;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The lead-in phase of a fault test: it runs the workload without faults until its throughput is high enough, and only
 * then does the test's time limit start. The preceding {@link WarmUp} phase does not make the JVMs compile the
 * workload's code paths, so the first fault would otherwise hit nodes that are still slow. These operations are part of
 * the history. Thread-safe.
 */
final class LeadIn {
    private static final long NO_MINIMUM_DURATION = 0;

    /** After this time the test begins anyway, and fails its throughput check if the nodes are still too slow. */
    static final Duration MAX_DURATION = Duration.ofSeconds(20);

    private static final Duration WINDOW = Duration.ofSeconds(2);
    /**
     * The lead-in ends at this many operations per second, or at TARGET_SHARE_OF_OFFERED of the offered rate if that is
     * lower. Both exceed what the test's throughput check requires, because the rate varies.
     */
    private static final double TARGET_RATE = 1.5 * RunChecks.RATE_MIN;

    private static final double TARGET_SHARE_OF_OFFERED = 0.9;

    private final double targetRate;
    private final LongSupplier completedOperations;
    private final LongSupplier clockNanos;
    private final long startNanos;
    private long windowStartNanos;
    private long completedAtWindowStart;
    private boolean finished;

    /** @param offeredRate the offered operations per second */
    LeadIn(double offeredRate, LongSupplier completedOperations, LongSupplier clockNanos) {
        this.targetRate = Math.min(TARGET_RATE, offeredRate * TARGET_SHARE_OF_OFFERED);
        this.completedOperations = completedOperations;
        this.clockNanos = clockNanos;
        this.startNanos = clockNanos.getAsLong();
        this.windowStartNanos = startNanos;
        this.completedAtWindowStart = completedOperations.getAsLong();
    }

    /** Runs the lead-in, and returns its duration in seconds. */
    static double run(LoadRunner load, double offeredRate) throws InterruptedException {
        LeadIn leadIn = new LeadIn(offeredRate, load::completed, System::nanoTime);
        Pacer pacer = new Pacer(offeredRate, NO_MINIMUM_DURATION, System::nanoTime);
        pacer.extendWhile(leadIn::shouldContinue);
        load.run(pacer);
        return (System.nanoTime() - leadIn.startNanos) / 1e9;
    }

    synchronized boolean shouldContinue() {
        long now = clockNanos.getAsLong();
        if (!finished && now - windowStartNanos >= WINDOW.toNanos()) {
            long completedNow = completedOperations.getAsLong();
            double rate = (completedNow - completedAtWindowStart) / ((now - windowStartNanos) / 1e9);
            finished = rate >= targetRate || now - startNanos >= MAX_DURATION.toNanos();
            windowStartNanos = now;
            completedAtWindowStart = completedNow;
        }
        return !finished;
    }
}
