package io.meshkit.raft.ratis;

import io.meshkit.raft.Acknowledgement;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.health.LogReadFailures;
import io.meshkit.raft.link.AcknowledgedIndex;
import io.meshkit.raft.link.AppendWindow;
import io.meshkit.raft.link.FollowerLink;
import io.meshkit.raft.link.Links;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * The Raft leader's log appender for one follower: Ratis's gRPC appender with fewer wake-ups and smaller requests. It
 * also tracks the last committed entry that the follower has acknowledged.
 *
 * <p>A <em>link</em> is a direct connection to the follower that bypasses gRPC. While one is in use, entries are sent
 * over it, and gRPC carries only heartbeats that the link cannot send in time.
 */
final class LinkAwareAppender extends GrpcLogAppender {
    private final FollowerLink link;
    private final AppendWindow window = new AppendWindow(System::nanoTime);
    private final LogReadFailures readFailures;
    private final long term;
    private final NodeId member;

    /**
     * The last commit index seen in this appender's term. The commit index of a later term is ignored, because it may
     * cover a new leader's entries, which differ from those that the follower acknowledged.
     */
    private volatile long commitIndexInTerm;

    LinkAwareAppender(
            RaftServer.Division server,
            LeaderState state,
            FollowerInfo follower,
            @Nullable Links links,
            LogReadFailures readFailures) {
        super(server, state, follower);
        this.readFailures = readFailures;
        member = new NodeId(follower.getId().toString());
        link = new FollowerLink(links, this);
        term = server.getInfo().getCurrentTerm();
    }

    /** Returns the last committed entry that the follower has acknowledged in this term, even if the term has ended. */
    Acknowledgement acknowledged() {
        observeCommit();
        return new Acknowledgement(term, Math.min(getFollower().getMatchIndex(), commitIndexInTerm));
    }

    private void observeCommit() {
        long commitIndex = getRaftLog().getLastCommittedIndex();
        if (commitIndex > commitIndexInTerm && getServer().getInfo().getCurrentTerm() == term) {
            commitIndexInTerm = commitIndex;
        }
    }

    NodeId member() {
        return member;
    }

    long term() {
        return term;
    }

    FollowerLink link() {
        return link;
    }

    /**
     * Sends the commit index to the follower. Returns false if it was not certainly sent, because the link is busy or
     * only a heartbeat was requested; the caller then tries again later.
     */
    boolean sendCommit() {
        if (link.isInUse()) {
            return link.sendCommit();
        }
        triggerHeartbeat();
        return false;
    }

    /**
     * Runs the appender and reports failures to read the log. If a link fails to read the log, it closes, and this
     * appender then hits the same failure.
     */
    @Override
    public void run() throws IOException {
        try {
            super.run();
        } catch (RaftLogIOException e) {
            if (isRunning()) {
                readFailures.onReadFailure();
            }
            throw e;
        }
    }

    @Override
    public boolean hasAppendEntries() {
        return !isBlocked() && super.hasAppendEntries();
    }

    private boolean isBlocked() {
        return link.blocksGrpc() || window.isFull(getFollower().getMatchIndex(), hasPendingDataRequests());
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        link.stop();
        return super.stopAsync();
    }

    /** Skips needless wake-ups: Ratis notifies every appender at each reply and each new commit index. */
    @Override
    public void notifyLogAppender() {
        observeCommit();
        if (link.isInUse()) {
            link.onLogChanged();
        } else if (!isRunning() || shouldSendAppendEntries()) {
            super.notifyLogAppender();
        }
    }

    /** Avoids a busy loop: after a failed stream Ratis would not wait, even with nothing to send. */
    @Override
    public long getWaitTimeMs() {
        return hasAppendEntries() ? super.getWaitTimeMs() : getHeartbeatWaitTimeMs();
    }

    /**
     * Builds the next gRPC request, or returns null if the link has sent the entries or the heartbeat instead.
     *
     * <p>Ratis puts all members' commit indexes into a request, which only its own clients need. They are replaced with
     * the last index that the follower has acknowledged. A follower whose log ends below that index has lost data.
     */
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        AppendEntriesRequestProto request = resendIfReplyWasLost(callId);
        if (request == null) {
            if (link.trySend()) {
                resetHeartbeatTrigger();
                return null;
            }
            request = super.newAppendEntriesRequest(callId, heartbeat || isBlocked());
        }
        if (request == null) {
            return null;
        }
        AppendEntriesRequestProto.Builder limited = request.toBuilder();
        window.send(limited);
        return AcknowledgedIndex.writeTo(limited, acknowledged().index()).build();
    }

    /**
     * Returns a request that repeats the last entry, if a commit may depend on a reply that was lost with its gRPC
     * stream. A heartbeat acknowledges nothing, so Ratis would wait for the next entry, which the proposer holds back
     * until this one is committed.
     *
     * <p>It leaves the follower's next index alone, because a late reply can raise that while Ratis builds a request.
     */
    private @Nullable AppendEntriesRequestProto resendIfReplyWasLost(long callId) throws RaftLogIOException {
        long index = getFollower().getNextIndex() - 1;
        if (hasPendingDataRequests()
                || index <= getFollower().getMatchIndex()
                || index <= getRaftLog().getLastCommittedIndex()) {
            return null;
        }
        TermIndex previous = getPrevious(index);
        LogEntryProto entry = getRaftLog().get(index);
        // The follower may have committed an entry of an earlier term, and would refuse it.
        return entry == null || entry.getTerm() != term
                ? null
                : getLeaderState().newAppendEntriesRequestProto(getFollower(), List.of(entry), previous, callId);
    }
}
