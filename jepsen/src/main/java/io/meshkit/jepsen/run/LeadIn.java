package io.meshkit.jepsen.run;

import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.generator.RatePacer;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The lead-in phase of a fault test: it runs the workload without faults until its throughput is high enough, and only
 * then does the test's time limit start. The preceding {@link NodeWarmUp} phase does not make the JVMs compile the
 * workload's code paths, so the first fault would otherwise hit nodes that are still slow. These operations are part of
 * the history. Thread-safe.
 */
final class LeadIn {
    private static final long NO_MINIMUM_DURATION = 0;

    /** After this time the test begins anyway, and cannot be valid. */
    static final Duration MAX_DURATION = Duration.ofSeconds(60);

    private static final Duration WINDOW = Duration.ofSeconds(4);

    private final double offeredRate;
    private final LongSupplier completedOperations;
    private final LongSupplier clockNanos;
    private final long startNanos;
    private long windowStartNanos;
    private long completedAtWindowStart;
    private Judgement rateCheck;
    private boolean finished;

    /** @param offeredRate the offered operations per second */
    LeadIn(double offeredRate, LongSupplier completedOperations, LongSupplier clockNanos) {
        this.offeredRate = offeredRate;
        this.completedOperations = completedOperations;
        this.clockNanos = clockNanos;
        this.startNanos = clockNanos.getAsLong();
        this.windowStartNanos = startNanos;
        this.completedAtWindowStart = completedOperations.getAsLong();
        this.rateCheck = RunChecks.checkRate(0, 0, offeredRate);
    }

    /** Runs the lead-in, and returns its duration in seconds. */
    double run(LoadRunner load) throws InterruptedException {
        RatePacer pacer = new RatePacer(offeredRate, NO_MINIMUM_DURATION, clockNanos);
        pacer.extendWhile(this::shouldContinue);
        load.run(pacer);
        return (clockNanos.getAsLong() - startNanos) / 1e9;
    }

    synchronized boolean shouldContinue() {
        long now = clockNanos.getAsLong();
        if (!finished && now - windowStartNanos >= WINDOW.toNanos()) {
            long completedNow = completedOperations.getAsLong();
            rateCheck = RunChecks.checkRate(
                    completedNow - completedAtWindowStart, (now - windowStartNanos) / 1e9, offeredRate);
            finished = rateCheck.verdict() == Verdict.VALID || now - startNanos >= MAX_DURATION.toNanos();
            windowStartNanos = now;
            completedAtWindowStart = completedNow;
        }
        return !finished;
    }

    /** Returns whether the throughput of the last window was high enough. */
    synchronized Judgement rateCheck() {
        return rateCheck;
    }
}
