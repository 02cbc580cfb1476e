package io.meshkit.raft.ratis;

import io.meshkit.raft.Acknowledgement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Passes a follower's incoming appends to Ratis one at a time across all connections, each after the previous one is on
 * disk. Thread-safe.
 *
 * <p>Ratis's own ordering is disabled. It costs two thread switches, and it mistakes an append for a duplicate if it
 * begins at the same index as one being written, acknowledging entries that it has not appended.
 */
final class FollowerAppends {
    private final RaftServer server;
    private final RaftGroupId group;
    private final TermVoteGuard termVoteGuard;
    private final AcknowledgementTracker acknowledgements;
    private final Executor executor;
    private volatile CompletableFuture<Boolean> lastAppend = CompletableFuture.completedFuture(true);

    /** The last entry that an append has stored, with the term of the leader that sent it. */
    private volatile Acknowledgement lastStored = Acknowledgement.NONE;

    /** The latest heartbeat whose commit index could not be used, because its previous entry was not stored yet. */
    private final AtomicReference<@Nullable AppendEntriesRequestProto> deferredHeartbeat = new AtomicReference<>();

    FollowerAppends(
            RaftServer server,
            RaftGroupId group,
            TermVoteGuard termVoteGuard,
            AcknowledgementTracker acknowledgements,
            Executor executor) {
        this.server = server;
        this.group = group;
        this.termVoteGuard = termVoteGuard;
        this.acknowledgements = acknowledgements;
        this.executor = executor;
    }

    /** Appends the entries, and completes when they and the term that the reply depends on are on disk. */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        if (request.getEntriesCount() == 0) {
            return heartbeat(request);
        }
        CompletableFuture<Boolean> thisAppend = new CompletableFuture<>();
        CompletableFuture<Boolean> previousAppend;
        synchronized (this) {
            previousAppend = lastAppend;
            lastAppend = thisAppend;
        }
        return (previousAppend.isDone()
                        ? appendNow(request)
                        : previousAppend.thenComposeAsync(done -> appendNow(request), executor))
                .whenComplete((reply, failure) -> {
                    thisAppend.complete(true);
                    if (failure == null && reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS) {
                        lastStored = new Acknowledgement(request.getLeaderTerm(), reply.getMatchIndex());
                        repeatDeferredHeartbeat();
                    }
                });
    }

    /** Passes a heartbeat to Ratis without waiting for the appends in the queue. */
    private CompletableFuture<AppendEntriesReplyProto> heartbeat(AppendEntriesRequestProto request) {
        if (lastAppend.isDone() || followsStoredEntry(request)) {
            return appendNow(request);
        }
        // The entry that it names as previous may still be queued, and Ratis would report a gap. Without that
        // reference, the heartbeat commits nothing.
        deferredHeartbeat.set(request);
        repeatDeferredHeartbeat();
        return appendNow(request.toBuilder().clearPreviousLog().build());
    }

    private boolean followsStoredEntry(AppendEntriesRequestProto heartbeat) {
        Acknowledgement stored = lastStored;
        return heartbeat.getLeaderTerm() == stored.term()
                && heartbeat.getPreviousLog().getIndex() <= stored.index();
    }

    private void repeatDeferredHeartbeat() {
        AppendEntriesRequestProto heartbeat = deferredHeartbeat.get();
        if (heartbeat != null && followsStoredEntry(heartbeat) && deferredHeartbeat.compareAndSet(heartbeat, null)) {
            // The heartbeat has had its reply. If it fails now, a later request brings the commit index.
            executor.execute(() -> {
                var unused = appendNow(heartbeat);
            });
        }
    }

    /** Reads the term under Ratis's lock, so that it reflects any vote that has already been granted. */
    long currentTerm() throws IOException {
        RaftServer.Division division = server.getDivision(group);
        synchronized (division) {
            return division.getInfo().getCurrentTerm();
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> appendNow(AppendEntriesRequestProto request) {
        try {
            RaftLog log = server.getDivision(group).getRaftLog();
            if (isForThisMember(request.getServerRequest())) {
                acknowledgements.onAppendReceived(request, log);
            }
            // The commit index is capped at the request's last entry, as Raft requires but Ratis does not ensure.
            return server.appendEntriesAsync(CommitCeiling.capCommitIndex(request))
                    .thenApply(reply -> recheckTerm(withStoredCommit(reply, log), request.getLeaderTerm()));
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Ratis replies with the requested commit index, even if it has committed less because a sync is pending. */
    private static AppendEntriesReplyProto withStoredCommit(AppendEntriesReplyProto reply, RaftLog log) {
        long commitIndex = log.getLastCommittedIndex();
        return reply.getFollowerCommit() <= commitIndex
                ? reply
                : reply.toBuilder().setFollowerCommit(commitIndex).build();
    }

    /** Checks the addressee, because a reused address can receive appends for another member or quorum. */
    private boolean isForThisMember(RaftRpcRequestProto header) {
        return header.getRaftGroupId().getId().equals(group.toByteString())
                && header.getReplyId().equals(server.getId().toByteString());
    }

    /**
     * Turns the reply into a rejection if the term has advanced. During the append, this member may have voted for a
     * candidate that lacks these entries, so they must not be acknowledged to the old leader.
     */
    private AppendEntriesReplyProto recheckTerm(AppendEntriesReplyProto reply, long leaderTerm) {
        try {
            long term = currentTerm();
            termVoteGuard.ensureDurable();
            return term <= leaderTerm
                    ? reply
                    : reply.toBuilder()
                            .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                            .setResult(AppendEntriesReplyProto.AppendResult.NOT_LEADER)
                            .setTerm(term)
                            .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                            .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
