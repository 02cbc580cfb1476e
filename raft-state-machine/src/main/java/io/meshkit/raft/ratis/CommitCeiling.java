package io.meshkit.raft.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * Works around a Ratis bug by capping the commit index of an AppendEntries request at its last entry, as the Raft paper
 * requires (figure 2, AppendEntries, step 5).
 *
 * <p>A leader that sends the log from its beginning names no previous entry. Ratis 3.3.1 reads that as "the previous
 * entry is 0", so a heartbeat commits whatever the follower has at index 0, and an append of n entries also commits the
 * entry after them. The follower could then apply an uncommitted entry of another leader and, since committed entries
 * are never replaced, could never catch up again.
 */
final class CommitCeiling {
    private CommitCeiling() {}

    /** Returns the request with its commit index capped, or the same request if that is not needed. */
    static AppendEntriesRequestProto capCommitIndex(AppendEntriesRequestProto request) {
        if (request.hasPreviousLog()) {
            return request;
        }
        // Without a previous entry, the request's entries start at index 0.
        long lastEntryIndex = request.getEntriesCount() - 1L;
        return request.getLeaderCommit() <= lastEntryIndex
                ? request
                : request.toBuilder().setLeaderCommit(lastEntryIndex).build();
    }
}
