package io.meshkit.raft.ratis;

import io.meshkit.raft.link.FollowerLink;
import io.meshkit.raft.link.Links;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/** Ratis's sender of the log to one follower, without unnecessary work. It is idle while a link replaces it. */
final class LeanAppender extends GrpcLogAppender {
    private final FollowerLink link;

    LeanAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower, @Nullable Links links) {
        super(server, state, follower);
        link = new FollowerLink(links, this);
    }

    FollowerLink link() {
        return link;
    }

    /** Sends the commit index to the follower; false if that may have to be repeated. */
    boolean sendCommit() {
        if (link.isInUse()) {
            return link.sendCommit();
        }
        triggerHeartbeat();
        return false;
    }

    @Override
    public boolean hasAppendEntries() {
        return !link.isInUse() && super.hasAppendEntries();
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        link.stop();
        return super.stopAsync();
    }

    /** Ratis wakes every appender at each reply and each new commit index, and most of them find nothing to send. */
    @Override
    public void notifyLogAppender() {
        if (link.isInUse()) {
            link.sendEntries();
        } else if (!isRunning() || shouldSendAppendEntries()) {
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
        if (link.carries()) {
            resetHeartbeatTrigger();
            return null;
        }
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat || link.isInUse());
        return request == null ? null : request.toBuilder().clearCommitInfos().build();
    }
}
