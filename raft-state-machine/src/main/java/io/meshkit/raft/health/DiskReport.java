package io.meshkit.raft.health;

/**
 * What a member tells the others about its disk.
 *
 * @param delayMs       how long its operations have taken lately, or how long the current one has, if that is longer
 * @param avoidsLeading whether another member should lead if one can
 * @param path          its data directory
 */
public record DiskReport(State state, long delayMs, boolean avoidsLeading, String path) {
    /** Stands for the answer of an older version, which does not measure its disk. */
    public static final DiskReport UNMEASURED = new DiskReport(State.HEALTHY, 0, false, "");

    /** The condition of a disk. */
    public enum State {
        HEALTHY,
        /** It has been much slower than a majority's disks for some time, or takes a second or more. */
        SLOW,
        /** An operation has not returned for several seconds. */
        STALLED
    }
}
