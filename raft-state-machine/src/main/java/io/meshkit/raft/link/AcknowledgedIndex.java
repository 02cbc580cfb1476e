package io.meshkit.raft.link;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * Encodes, in an AppendEntries request, the last committed entry that the follower has acknowledged. A follower whose
 * log ends below that index can tell that it has lost data.
 *
 * <p>The value is sent in Ratis's list of commit indexes, which Ratis itself merely caches.
 */
public final class AcknowledgedIndex {
    private AcknowledgedIndex() {}

    /** Replaces the request's list of commit indexes with the acknowledged index. */
    public static AppendEntriesRequestProto.Builder writeTo(AppendEntriesRequestProto.Builder request, long index) {
        RaftPeerProto.Builder follower =
                RaftPeerProto.newBuilder().setId(request.getServerRequest().getReplyId());
        return request.clearCommitInfos()
                .addCommitInfos(CommitInfoProto.newBuilder().setServer(follower).setCommitIndex(index));
    }

    /** Returns the acknowledged index, or 0 if the request has none. */
    public static long readFrom(AppendEntriesRequestProto request) {
        for (CommitInfoProto info : request.getCommitInfosList()) {
            if (info.getServer().getId().equals(request.getServerRequest().getReplyId())) {
                return info.getCommitIndex();
            }
        }
        return 0;
    }
}
