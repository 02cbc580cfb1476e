package io.meshkit.raft.link;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * Tells a follower, in an append, the last committed entry that it has acknowledged.
 *
 * <p>It uses Ratis's list of the members' commit indexes, which followers of older versions only cache. A leader that
 * fills the list as Ratis does names an entry that the follower has reported as committed, so it had that entry too.
 */
public final class AcknowledgedIndex {
    private AcknowledgedIndex() {}

    /** Replaces the request's list. */
    public static AppendEntriesRequestProto.Builder put(AppendEntriesRequestProto.Builder request, long index) {
        RaftPeerProto.Builder follower =
                RaftPeerProto.newBuilder().setId(request.getServerRequest().getReplyId());
        return request.clearCommitInfos()
                .addCommitInfos(CommitInfoProto.newBuilder().setServer(follower).setCommitIndex(index));
    }

    /** Returns 0 if the request does not say. */
    public static long of(AppendEntriesRequestProto request) {
        for (CommitInfoProto info : request.getCommitInfosList()) {
            if (info.getServer().getId().equals(request.getServerRequest().getReplyId())) {
                return info.getCommitIndex();
            }
        }
        return 0;
    }
}
