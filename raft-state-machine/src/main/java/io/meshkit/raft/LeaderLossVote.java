package io.meshkit.raft;

/**
 * One member's opinion on whether the Raft leader's process has died. A follower that suspects this polls the other
 * members, and starts an election before the election timeout if a majority agrees.
 *
 * @param leaderDead true if the member follows that leader in that term (or knows no leader in it), has no open stream from
 *     it, and finds that its port refuses connections
 * @param logTerm the term of the last entry in the member's own log, or −1 if the log is empty
 * @param logIndex the index of that entry
 */
public record LeaderLossVote(boolean leaderDead, long logTerm, long logIndex) {
    /** The answer of a member that does not take part in early elections. */
    public static final LeaderLossVote NOT_SUSPECTED = new LeaderLossVote(false, -1, -1);
}
