package io.meshkit.raft.pacing;

import java.util.Arrays;

/** Combines the delays to single followers into the delays that a commit faces. Not thread-safe. */
public final class MajorityDelays {
    private static final long UNKNOWN = Long.MAX_VALUE;

    /** The shortest round trips in ascending order, one for each follower that a majority needs. */
    private final long[] roundTripNanos;

    /** The same for the acknowledgements. */
    private final long[] acknowledgementNanos;

    private long backlogNanos;

    /** Starts without followers. The number of voters includes the leader. */
    public MajorityDelays(int voterCount) {
        roundTripNanos = new long[voterCount / 2];
        Arrays.fill(roundTripNanos, UNKNOWN);
        acknowledgementNanos = roundTripNanos.clone();
    }

    /** Adds a follower. Only the backlog counts if it has no vote. */
    public void add(NetworkDelays follower, boolean isVoter) {
        backlogNanos = Math.max(backlogNanos, follower.backlogNanos());
        if (isVoter) {
            keepShortest(roundTripNanos, follower.roundTripNanos());
            keepShortest(acknowledgementNanos, follower.acknowledgementNanos());
        }
    }

    private static void keepShortest(long[] shortestNanos, long nanos) {
        long toInsert = nanos;
        for (int i = 0; i < shortestNanos.length; i++) {
            long kept = shortestNanos[i];
            shortestNanos[i] = Math.min(kept, toInsert);
            toInsert = Math.max(kept, toInsert);
        }
    }

    /** Returns {@link NetworkDelays#NONE} if the leader is the only voter, or too few voters were added. */
    public NetworkDelays result() {
        int last = roundTripNanos.length - 1;
        return last < 0 || roundTripNanos[last] == UNKNOWN
                ? NetworkDelays.NONE
                : new NetworkDelays(roundTripNanos[last], acknowledgementNanos[last], backlogNanos);
    }
}
