package io.meshkit.raft;

/**
 * The health of one member's disk. Members exchange these reports so that Raft leadership can move away from a slow or
 * stalled disk.
 *
 * @param delayMs the recent latency, or the duration of the current operation if that is longer
 * @param avoidsLeading whether another member should lead if possible
 * @param path the member's data directory
 */
public record DiskReport(State state, long delayMs, boolean avoidsLeading, String path) {
    /** Used for a member that has sent no report. */
    public static final DiskReport UNMEASURED = new DiskReport(State.HEALTHY, 0, false, "");

    public enum State {
        HEALTHY,
        /** The disk has been much slower than those of a majority for some time, or a sync takes a second or more. */
        SLOW,
        /** An operation has not returned for several seconds. */
        STALLED
    }
}
