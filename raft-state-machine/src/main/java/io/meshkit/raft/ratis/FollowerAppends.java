package io.meshkit.raft.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Passes appends to Ratis one at a time, from whichever connection: the next when the one before is on disk.
 *
 * <p>Ratis's own order is switched off. It costs two changes of thread, and takes an append for a repetition if it begins
 * at the same index as one that is being written: it then acknowledges entries that it has not appended.
 *
 * <p>Thread: any number.
 */
final class FollowerAppends {
    private final RaftServer server;
    private final RaftGroupId group;
    private final TermVoteGuard guard;
    private final LogEvidence evidence;
    private final Executor executor;
    private volatile CompletableFuture<Boolean> lastTurn = CompletableFuture.completedFuture(true);

    FollowerAppends(
            RaftServer server, RaftGroupId group, TermVoteGuard guard, LogEvidence evidence, Executor executor) {
        this.server = server;
        this.group = group;
        this.guard = guard;
        this.evidence = evidence;
        this.executor = executor;
    }

    /** Completes when the entries, and the term that the reply depends on, are on disk. */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        if (request.getEntriesCount() == 0) {
            // A heartbeat does not wait. The entry that it names may still be waiting, and must not seem to be missing.
            return pass(
                    lastTurn.isDone()
                            ? request
                            : request.toBuilder().clearPreviousLog().build());
        }
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<Boolean> before;
        synchronized (this) {
            before = lastTurn;
            lastTurn = turn;
        }
        return (before.isDone() ? pass(request) : before.thenComposeAsync(done -> pass(request), executor))
                .whenComplete((reply, failure) -> turn.complete(true));
    }

    /** Under Ratis's lock, so that a vote which has been decided on is seen. */
    long currentTerm() throws IOException {
        RaftServer.Division division = server.getDivision(group);
        synchronized (division) {
            return division.getInfo().getCurrentTerm();
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> pass(AppendEntriesRequestProto request) {
        try {
            if (isForThisMember(request.getServerRequest())) {
                evidence.received(request, server.getDivision(group).getRaftLog());
            }
            return server.appendEntriesAsync(CommitCeiling.of(request))
                    .thenApply(reply -> checked(reply, request.getLeaderTerm()));
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** An address that has been reused can receive appends for another member or another quorum. */
    private boolean isForThisMember(RaftRpcRequestProto header) {
        return header.getRaftGroupId().getId().equals(group.toByteString())
                && header.getReplyId().equals(server.getId().toByteString());
    }

    /** Ratis checks the term before it appends, and may vote in between for a candidate that lacks these entries. */
    private AppendEntriesReplyProto checked(AppendEntriesReplyProto reply, long leaderTerm) {
        try {
            long term = currentTerm();
            guard.ensureDurable();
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
