package io.meshkit.server.security.admission;

import java.util.concurrent.TimeUnit;

/**
 * A token-bucket rate limiter: the bucket refills over time, and each call takes one token. The fill level is stored in
 * nanoseconds of refill time, so that no fraction of a token is lost. Thread-safe.
 */
final class TokenBucket {
    private final long nanosPerOp;
    private final long capacityNanos;
    private long fillNanos;
    private long filledAtNanos;

    /** @param opsPerSecond 1–1,000,000,000 */
    TokenBucket(long opsPerSecond, long burstOps, long nowNanos) {
        this.nanosPerOp = Math.max(1, TimeUnit.SECONDS.toNanos(1) / opsPerSecond);
        this.capacityNanos = Math.multiplyExact(nanosPerOp, burstOps);
        this.fillNanos = capacityNanos;
        this.filledAtNanos = nowNanos;
    }

    /** Takes one token and returns 0, or returns the nanoseconds until a token is available. */
    synchronized long take(long nowNanos) {
        refill(nowNanos);
        if (fillNanos < nanosPerOp) {
            return nanosPerOp - fillNanos;
        }
        fillNanos -= nanosPerOp;
        return 0;
    }

    synchronized boolean isFull(long nowNanos) {
        refill(nowNanos);
        return fillNanos == capacityNanos;
    }

    private void refill(long nowNanos) {
        long elapsedNanos = Math.max(0, nowNanos - filledAtNanos);
        fillNanos = elapsedNanos >= capacityNanos - fillNanos ? capacityNanos : fillNanos + elapsedNanos;
        filledAtNanos = nowNanos;
    }
}
