package io.meshkit.server.quorum.members;

/**
 * Helps {@link HistoryWatch}, which compares this member's history with the leader's, to distinguish a leader that has
 * lost revisions from one that has not applied them yet. After a restart of all members, the leader may lag behind a
 * follower for a minute while it replays its log, but its revision advances. A leader that stays behind at the same
 * revision for several checks has lost data.
 */
final class StalledLeaderDetector {
    private static final int CHECKS_MAX = 4;

    private long revision;
    private int checksBehind;

    /** Records a check. Returns true if the leader has been behind at this revision for too many checks. */
    boolean recordCheck(long leadersRevision, boolean isBehind) {
        if (leadersRevision != revision) {
            reset();
        }
        revision = leadersRevision;
        checksBehind = isBehind ? checksBehind + 1 : 0;
        return checksBehind >= CHECKS_MAX;
    }

    void reset() {
        checksBehind = 0;
    }
}
