package io.meshkit.server.quorum.certificates;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.util.function.LongSupplier;

/**
 * Limits how many joins (exchanges of a join token for a certificate) and certificate renewals this node accepts per
 * second, from all callers together. Each costs two signature operations and a Raft log entry. It counts in fixed
 * one-second windows. Thread-safe.
 */
public final class JoinRateLimiter {
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final LongSupplier limitPerSecond;
    private final LongSupplier nanoClock;
    private long windowStartNanos;
    private long requestsInWindow;

    public JoinRateLimiter(LongSupplier limitPerSecond, LongSupplier nanoClock) {
        this.limitPerSecond = limitPerSecond;
        this.nanoClock = nanoClock;
        this.windowStartNanos = nanoClock.getAsLong();
    }

    /**
     * Counts one request.
     *
     * @throws RegistryException OVERLOADED with the time to wait
     */
    synchronized void acquire() {
        long now = nanoClock.getAsLong();
        if (now - windowStartNanos >= SECOND_NANOS) {
            windowStartNanos = now;
            requestsInWindow = 0;
        }
        long max = limitPerSecond.getAsLong();
        if (requestsInWindow >= max) {
            long waitMs = Math.max(1, (SECOND_NANOS - (now - windowStartNanos)) / 1_000_000);
            throw new RegistryException(RegistryException.detail(
                            ErrorCode.OVERLOADED,
                            "this node has reached its limit of " + max + " joins per second",
                            "Retry after the suggested delay, or raise bootstrap.joins-per-second.")
                    .setRetryDelay(RegistryException.millis(waitMs))
                    .build());
        }
        requestsInWindow++;
    }
}
