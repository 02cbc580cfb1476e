package io.meshkit.raft.pacing;

/**
 * The measured delays between a leader and its followers.
 *
 * @param roundTripNanos the round-trip time to the nearest majority
 * @param acknowledgementNanos the typical time from sending an entry until a majority has acknowledged it
 * @param backlogNanos how long the slowest follower has kept an entry waiting, beyond its own round-trip time
 */
public record NetworkDelays(long roundTripNanos, long acknowledgementNanos, long backlogNanos) {
    /** Delays with which batches never overlap. */
    public static final NetworkDelays NONE = new NetworkDelays(0, 0, 0);
}
