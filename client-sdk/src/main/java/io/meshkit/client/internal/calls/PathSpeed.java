package io.meshkit.client.internal.calls;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Decides whether the network to a node is so slow that large responses should be compressed. Thread-safe. */
final class PathSpeed {
    /** From this size on, a message should not hold up others, and its transfer shows the speed of the network. */
    static final int LARGE_BYTES = 32 << 10;

    private static final long DISTANT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final double SLOW_BYTES_PER_SECOND = 5e6;

    /** A shorter transfer may only have been held up by a pause. */
    private static final long SLOW_TRANSFER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Compressed responses can be too small to show that the network has become fast. */
    private static final long SLOW_FOR_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The network counts as distant until one call proves otherwise, because a busy node only makes calls slower. */
    private volatile boolean distant = true;

    private volatile OptionalLong slowSinceNanos = OptionalLong.empty();

    void recordRoundTrip(long nanos) {
        if (distant && nanos < DISTANT_NANOS) {
            distant = false;
        }
    }

    /** Records the bytes that arrived from the node, on all streams, between the beginning and the end of a response. */
    void recordTransfer(long bytes, long fromNanos, long toNanos) {
        if (bytes >= LARGE_BYTES) {
            long nanos = toNanos - fromNanos;
            boolean isSlow = nanos >= SLOW_TRANSFER_NANOS && bytes * 1e9 / nanos < SLOW_BYTES_PER_SECOND;
            slowSinceNanos = isSlow ? OptionalLong.of(toNanos) : OptionalLong.empty();
        }
    }

    boolean isDistant() {
        return distant;
    }

    boolean isSlow(long nowNanos) {
        OptionalLong since = slowSinceNanos;
        return distant || (since.isPresent() && nowNanos - since.getAsLong() < SLOW_FOR_NANOS);
    }
}
