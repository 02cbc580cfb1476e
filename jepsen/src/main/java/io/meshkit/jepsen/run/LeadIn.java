package io.meshkit.jepsen.run;

import io.meshkit.jepsen.generator.Pacer;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Runs the workloads' first operations until they flow steadily; only then does the run's time limit start. The
 * {@link WarmUp} has not run their code, so an earlier fault would hit a quorum that is still slow. Part of the
 * history. Thread-safe.
 */
final class LeadIn {
    /** After this the run begins anyway, and its check of the rate decides. */
    static final Duration LIMIT = Duration.ofSeconds(20);

    private static final Duration WINDOW = Duration.ofSeconds(2);
    /** Both lie above what that check wants, as the rate varies. */
    private static final double RATE_ENOUGH = 1.5 * RunChecks.RATE_MIN;

    private static final double OFFERED_SHARE_ENOUGH = 0.9;

    private final double enough;
    private final LongSupplier completed;
    private final LongSupplier clockNanos;
    private final long startNanos;
    private long windowNanos;
    private long beforeWindow;
    private boolean over;

    /** @param offered operations per second */
    LeadIn(double offered, LongSupplier completed, LongSupplier clockNanos) {
        this.enough = Math.min(RATE_ENOUGH, offered * OFFERED_SHARE_ENOUGH);
        this.completed = completed;
        this.clockNanos = clockNanos;
        this.startNanos = clockNanos.getAsLong();
        this.windowNanos = startNanos;
        this.beforeWindow = completed.getAsLong();
    }

    /** @return how many seconds it took */
    static double run(Load load, double offered) throws InterruptedException {
        LeadIn leadIn = new LeadIn(offered, load::completed, System::nanoTime);
        Pacer pacer = new Pacer(offered, 0, System::nanoTime);
        pacer.goOnWhile(leadIn::goesOn);
        load.run(pacer);
        return (System.nanoTime() - leadIn.startNanos) / 1e9;
    }

    synchronized boolean goesOn() {
        long now = clockNanos.getAsLong();
        if (!over && now - windowNanos >= WINDOW.toNanos()) {
            long done = completed.getAsLong();
            double rate = (done - beforeWindow) / ((now - windowNanos) / 1e9);
            over = rate >= enough || now - startNanos >= LIMIT.toNanos();
            windowNanos = now;
            beforeWindow = done;
        }
        return !over;
    }
}
