package io.meshkit.raft.link;

import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Builds the AppendEntries requests that the leader sends over a link (a direct connection that bypasses gRPC), and
 * records the replies in Ratis's state for that follower.
 *
 * <p>Ratis is updated only for acknowledged entries, so its own log appender can take over at any moment; any exception
 * thrown here causes that. Must be called on the link's event loop unless noted.
 */
final class LinkFeed {
    /** No further entry is added to a request once it has reached this size. */
    static final int BATCH_BYTES = 1 << 20;

    /** Older entries may have to be read from disk, which would block the event loop that all links share. */
    static final int LAG_ENTRIES_MAX = 64;

    private final LogAppender appender;
    private final FollowerInfo follower;
    private final RaftLog log;
    private final AppendEntriesRequestProto header;
    private long requestCount;
    private volatile long lastSentIndex = RaftLog.INVALID_LOG_INDEX;

    LinkFeed(LogAppender appender) {
        this.appender = appender;
        this.follower = appender.getFollower();
        this.log = appender.getRaftLog();
        this.header = appender.getLeaderState().newAppendEntriesRequestProto(follower, List.of(), null, 0).toBuilder()
                .clearCommitInfos()
                .build();
    }

    /** Returns true if the follower has acknowledged an entry in this term and lags only slightly. */
    static boolean isUpToDate(LogAppender appender) {
        FollowerInfo follower = appender.getFollower();
        long storedIndex = Math.max(follower.getMatchIndex(), follower.getCommitIndex());
        return follower.getMatchIndex() >= 0
                && follower.getNextIndex() > follower.getMatchIndex()
                && appender.getRaftLog().getNextIndex() - storedIndex - 1 <= LAG_ENTRIES_MAX
                && !appender.getLeaderState().isFollowerBootstrapping(follower);
    }

    /** Returns the index of the first entry that has been sent neither on this link nor over gRPC. */
    private long nextIndex() {
        return Math.max(lastSentIndex + 1, follower.getNextIndex());
    }

    /** May be called on any thread. */
    long lastSentIndex() {
        return lastSentIndex;
    }

    /** Returns true if there are unsent entries. May be called on any thread. */
    boolean hasEntries() {
        return nextIndex() < log.getNextIndex();
    }

    /** Returns the leader's commit index. May be called on any thread. */
    long commitIndex() {
        return log.getLastCommittedIndex();
    }

    /** Returns a request with the unsent entries, or a heartbeat if there are none. */
    AppendEntriesRequestProto nextRequest() throws IOException {
        long index = nextIndex();
        AppendEntriesRequestProto request = request(index, log.getNextIndex());
        lastSentIndex = index + request.getEntriesCount() - 1;
        return request;
    }

    /** Returns a heartbeat with the commit index, which does not depend on later entries that are still in flight. */
    AppendEntriesRequestProto commitNotice() throws IOException {
        long index = Math.min(nextIndex(), Math.max(commitIndex(), follower.getMatchIndex()) + 1);
        return request(index, index);
    }

    /** Returns a request with as many of the entries in {@code [firstIndex, endIndex)} as fit. */
    private AppendEntriesRequestProto request(long firstIndex, long endIndex) throws IOException {
        @Nullable TermIndex previous = appender.getPrevious(firstIndex);
        if (previous == null || endIndex - firstIndex > LAG_ENTRIES_MAX) {
            throw new IOException("the follower is too far behind");
        }
        AppendEntriesRequestProto.Builder request = header.toBuilder().setPreviousLog(previous.toProto());
        request.getServerRequestBuilder().setCallId(++requestCount);
        long index = firstIndex;
        for (int bytes = 0; index < endIndex && bytes < BATCH_BYTES; index++) {
            @Nullable LogEntryProto entry = log.get(index);
            if (entry == null) {
                throw new IOException("the log no longer has entry " + index);
            }
            request.addEntries(entry);
            bytes += entry.getSerializedSize();
        }
        request.setLeaderCommit(Math.min(commitIndex(), index - 1));
        if (requestCount == 1) {
            // The first request carries the last index that the follower acknowledged, so that the follower can detect
            // that it has lost data. Once is enough, because it cannot lose entries while the connection lasts.
            AcknowledgedIndex.writeTo(request, Math.min(commitIndex(), follower.getMatchIndex()));
        }
        // Check the term after reading the entries. If a later term has begun, they may have come from another leader.
        if (!appender.isRunning() || appender.getServer().getInfo().getCurrentTerm() != header.getLeaderTerm()) {
            throw new IOException("this member is no longer the leader");
        }
        return request.build();
    }

    void onReply(AppendEntriesReplyProto reply) throws IOException {
        if (!reply.getServerReply()
                .getReplyId()
                .equals(header.getServerRequest().getReplyId())) {
            throw new IOException("a different member responded at the address of " + follower.getId());
        }
        if (reply.getResult() != AppendEntriesReplyProto.AppendResult.SUCCESS) {
            throw new IOException("the follower rejected an append with " + reply.getResult());
        }
        // A follower has stored every entry that it has committed. Its replies for them may have been lost with an
        // earlier link, and it refuses to append committed entries again.
        long storedIndex = Math.max(reply.getMatchIndex(), Math.min(reply.getFollowerCommit(), commitIndex()));
        if (follower.updateMatchIndex(storedIndex)) {
            follower.updateNextIndex(storedIndex + 1);
            appender.getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
        follower.updateLastRpcResponseTime();
        follower.updateCommitIndex(reply.getFollowerCommit());
        follower.getErrorState().updateErrorCount(false);
    }
}
