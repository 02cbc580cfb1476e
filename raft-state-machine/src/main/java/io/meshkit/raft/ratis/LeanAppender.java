package io.meshkit.raft.ratis;

import io.meshkit.raft.Acknowledgement;
import io.meshkit.raft.health.LogReadFailures;
import io.meshkit.raft.link.AcknowledgedIndex;
import io.meshkit.raft.link.FollowerLink;
import io.meshkit.raft.link.Links;
import java.io.IOException;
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
    private final LogReadFailures readFailures;
    private final long term;

    /** A commit index of this appender's term. One of a later term may cover entries that the follower never had. */
    private volatile long committedInTerm;

    LeanAppender(
            RaftServer.Division server,
            LeaderState state,
            FollowerInfo follower,
            @Nullable Links links,
            LogReadFailures readFailures) {
        super(server, state, follower);
        this.readFailures = readFailures;
        link = new FollowerLink(links, this);
        term = server.getInfo().getCurrentTerm();
    }

    /** The last committed entry that the follower has acknowledged in this term, also after the term has ended. */
    Acknowledgement acknowledged() {
        observeCommit();
        return new Acknowledgement(term, Math.min(getFollower().getMatchIndex(), committedInTerm));
    }

    private void observeCommit() {
        long committed = getRaftLog().getLastCommittedIndex();
        if (committed > committedInTerm && getServer().getInfo().getCurrentTerm() == term) {
            committedInTerm = committed;
        }
    }

    long term() {
        return term;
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

    /** A link that cannot read the log ends, and this appender then meets the same failure. */
    @Override
    public void run() throws IOException {
        try {
            super.run();
        } catch (RaftLogIOException e) {
            if (isRunning()) {
                readFailures.failed();
            }
            throw e;
        }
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
        observeCommit();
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

    /** Replaces the members' addresses and commit indexes, which are for Ratis's own clients, of which there are none. */
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        if (link.carries()) {
            resetHeartbeatTrigger();
            return null;
        }
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat || link.isInUse());
        return request == null
                ? null
                : AcknowledgedIndex.put(request.toBuilder(), acknowledged().index())
                        .build();
    }
}
