package io.meshkit.server.runtime.clock;

import java.util.Optional;

/**
 * Builds the operator warnings, with their remedy, for two clock problems. A node ignores large jumps of its system
 * clock and keeps extrapolating its own time ({@link CheckedClock}), so the two can disagree. Also, log time can be
 * ahead of the node's time. Log time is the timestamp that the leader puts on Raft log entries, and only {@code quorum
 * repair-clock} moves it back.
 */
public final class ClockWarnings {
    private ClockWarnings() {}

    /**
     * Returns a warning if the system clock has jumped.
     *
     * @param offsetMs the system clock minus the node's time, or 0 if they agree
     */
    public static Optional<String> systemClockWarning(String node, long offsetMs) {
        if (offsetMs == 0) {
            return Optional.empty();
        }
        return Optional.of("the system clock of " + node + " is " + formatRounded(Math.abs(offsetMs))
                + (offsetMs > 0 ? " ahead of" : " behind")
                + " the time that the node uses, so the node ignores it. Correct the system clock or,"
                + " if it is right, run: omnirelay quorum repair-clock");
    }

    /**
     * Returns a warning if log time is too far ahead.
     *
     * @param aheadMs log time minus the node's time
     */
    public static Optional<String> logTimeWarning(long aheadMs) {
        if (aheadMs <= CheckedClock.TOLERANCE_MS) {
            return Optional.empty();
        }
        return Optional.of("the timestamps in the Raft log are " + formatRounded(aheadMs)
                + " ahead of the clock, so changes are dated in the future and credentials expire early."
                + " Once the members' clocks are right, run: omnirelay quorum repair-clock");
    }

    /** Formats a rounded duration, so that members queried one after another produce the same text. */
    private static String formatRounded(long ms) {
        long seconds = Math.round(ms / 1000.0);
        if (seconds >= 2 * 86_400) {
            return Math.round(seconds / 86_400.0) + " days";
        }
        if (seconds >= 2 * 3_600) {
            return Math.round(seconds / 3_600.0) + " hours";
        }
        return seconds >= 120 ? Math.round(seconds / 60.0) + " minutes" : seconds + " seconds";
    }
}
