package io.meshkit.server.members;

/**
 * Distinguishes a leader that lacks revisions from one that has not applied them yet. After a restart of all members it
 * may replay its log behind a follower for a minute; but it makes progress, and if its history differs, the hashes show
 * that.
 */
final class LeaderStandstill {
    private static final int CHECKS_MAX = 4;

    private long revision;
    private int checks;

    /** Notes one check; returns whether the leader has stayed behind, at one revision, for too many. */
    boolean note(long leadersRevision, boolean isBehind) {
        if (leadersRevision != revision) {
            forget();
        }
        revision = leadersRevision;
        checks = isBehind ? checks + 1 : 0;
        return checks >= CHECKS_MAX;
    }

    void forget() {
        checks = 0;
    }
}
