package io.meshkit.server.runtime.clock;

import java.time.Instant;
import java.time.InstantSource;

/**
 * The wall time and the monotonic time of one node.
 *
 * <p>The node reads all wall time here, and the monotonic time that decides about lease expiry, renewal and retention.
 * Raft, RPC deadlines, rate limits and latency metrics use {@link System#nanoTime}, because they measure real waiting.
 * Thread-safe.
 */
public interface NodeClock extends InstantSource {
    static NodeClock system() {
        return SystemClock.INSTANCE;
    }

    /** Returns the wall time in Unix milliseconds. It may jump in either direction. */
    @Override
    long millis();

    /** Returns the monotonic time in nanoseconds. Only the difference between two values has a meaning. */
    long nanos();

    @Override
    default Instant instant() {
        return Instant.ofEpochMilli(millis());
    }
}
