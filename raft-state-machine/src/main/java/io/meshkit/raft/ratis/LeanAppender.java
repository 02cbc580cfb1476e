package io.meshkit.raft.ratis;

import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/** Ratis's sender of the log to one follower, without work that serves nobody. */
final class LeanAppender extends GrpcLogAppender {
    LeanAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
        super(server, state, follower);
    }

    /** Ratis wakes every appender at each reply and each new commit index, and most of them find nothing to send. */
    @Override
    public void notifyLogAppender() {
        if (!isRunning() || shouldSendAppendEntries()) {
            super.notifyLogAppender();
        }
    }

    /** After a failed stream Ratis does not wait at all, though it has nothing to send before the next heartbeat. */
    @Override
    public long getWaitTimeMs() {
        return hasAppendEntries() ? super.getWaitTimeMs() : getHeartbeatWaitTimeMs();
    }

    /** The members' addresses and commit indexes are for replies to Ratis's own clients, of which there are none. */
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
        return request == null ? null : request.toBuilder().clearCommitInfos().build();
    }
}
