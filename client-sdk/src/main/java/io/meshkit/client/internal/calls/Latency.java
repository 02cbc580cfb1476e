package io.meshkit.client.internal.calls;

import java.util.concurrent.TimeUnit;

/**
 * How long the nodes usually take to answer one client, estimated like TCP's retransmission timeout (RFC 6298).
 * Thread-safe; of concurrent samples one may be lost.
 */
public final class Latency {
    /** Also the limit before the first answer: a JVM that has just started needs a second or more to connect. */
    static final long LIMIT_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    private volatile long meanNanos = -1;
    private volatile long deviationNanos;

    void add(long nanos) {
        long sample = Math.min(nanos, LIMIT_MAX_NANOS);
        long mean = meanNanos;
        long deviation = deviationNanos;
        deviationNanos = mean < 0 ? sample / 2 : deviation + (Math.abs(sample - mean) - deviation) / 4;
        meanNanos = mean < 0 ? sample : mean + (sample - mean) / 8;
    }

    /** The time after which an answer is unusually late, but not less than the given minimum. */
    long limitNanos(long minNanos) {
        long mean = meanNanos;
        return mean < 0 ? LIMIT_MAX_NANOS : Math.max(minNanos, Math.min(LIMIT_MAX_NANOS, mean + 4 * deviationNanos));
    }
}
