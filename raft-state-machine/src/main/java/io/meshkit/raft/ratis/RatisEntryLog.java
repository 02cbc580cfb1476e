package io.meshkit.raft.ratis;

import io.meshkit.api.internal.FutureFailures;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.writes.AppendException;
import io.meshkit.raft.writes.EntryLog;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.LogEntry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Appends the proposer's entries to the Raft log by calling the local Ratis server directly, without an RPC, and
 * translates Ratis's failures into {@link AppendException}.
 *
 * <p>Ratis throws some of the same exceptions before and after the append, so their type does not show whether a failed
 * entry may be in the log. The state machine therefore marks the entry under the log's lock right before the append,
 * and {@code ProposedEntry.appendBegun()} reports that mark.
 */
final class RatisEntryLog implements EntryLog {
    private final RaftServer.Division division;
    private final RaftClientAsynchronousProtocol protocol;
    private final RaftGroupId groupId;
    private final RaftPeerId peerId;
    private final ProposedEntries proposedEntries;
    private final LogThread logThread;
    private final Runnable afterAppend;
    private final AtomicLong callIds = new AtomicLong();

    RatisEntryLog(
            RaftServer.Division division, ProposedEntries proposedEntries, LogThread logThread, Runnable afterAppend) {
        this.division = division;
        this.protocol = (RaftClientAsynchronousProtocol) division;
        this.groupId = division.getMemberId().getGroupId();
        this.peerId = division.getMemberId().getPeerId();
        this.proposedEntries = proposedEntries;
        this.logThread = logThread;
        this.afterAppend = afterAppend;
    }

    @Override
    public Readiness readiness() {
        DivisionInfo info = division.getInfo();
        if (!info.isLeader() || !info.isAlive()) {
            return Readiness.NOT_LEADER;
        }
        // SOON means that this member leads, but has not yet committed an entry in its term.
        return info.isLeaderReady() ? Readiness.READY : Readiness.SOON;
    }

    @Override
    public Optional<NodeId> leader() {
        @Nullable RaftPeerId leader = division.getInfo().getLeaderId();
        return leader == null ? Optional.empty() : Optional.of(new NodeId(leader.toString()));
    }

    @Override
    public CompletableFuture<List<CommandOutcome>> append(LogEntry entry) {
        ProposedEntry message =
                new ProposedEntry(callIds.incrementAndGet(), UnsafeByteOperations.unsafeWrap(entry.toByteArray()));
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(proposedEntries.clientId())
                .setServerId(peerId)
                .setGroupId(groupId)
                .setCallId(message.callId())
                .setMessage(message)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        proposedEntries.add(message);
        try {
            logThread.execute(() -> submit(message, request));
        } catch (RejectedExecutionException e) {
            failProposal(message, new AlreadyClosedException("the replica has stopped", e));
        }
        afterAppend.run();
        return message.outcomes();
    }

    private void submit(ProposedEntry message, RaftClientRequest request) {
        try {
            var unused = protocol.submitClientRequestAsync(request)
                    .whenComplete((reply, failure) -> onReply(message, reply, failure));
        } catch (IOException | RuntimeException e) {
            failProposal(message, e);
        }
    }

    private void onReply(ProposedEntry message, @Nullable RaftClientReply reply, @Nullable Throwable failure) {
        if (failure != null) {
            failProposal(message, failure);
        } else if (reply == null) {
            failProposal(message, new IllegalStateException("the Raft library returned no reply"));
        } else if (reply.getException() != null) {
            failProposal(message, reply.getException());
        } else if (!message.outcomes().isDone()) {
            // Ratis reports success only after the entry was applied, which completes its outcomes. So this case is a
            // bug.
            failProposal(
                    message,
                    new IllegalStateException(
                            "the Raft library reported success for an entry that was not applied: " + message));
        }
    }

    private void failProposal(ProposedEntry message, Throwable failure) {
        proposedEntries.remove(message);
        Throwable cause = FutureFailures.unwrap(failure);
        message.outcomes()
                .completeExceptionally(new AppendException(classifyFailure(cause), message.appendBegun(), cause));
    }

    private static AppendException.Reason classifyFailure(Throwable cause) {
        return switch (cause) {
            case NotLeaderException e -> AppendException.Reason.NOT_LEADER;
            case LeaderNotReadyException e -> AppendException.Reason.NOT_LEADER;
            case LeaderSteppingDownException e -> AppendException.Reason.NOT_LEADER;
            case ServerNotReadyException e -> AppendException.Reason.NOT_LEADER;
            case AlreadyClosedException e -> AppendException.Reason.NOT_LEADER;
            case ResourceUnavailableException e -> AppendException.Reason.BUSY;
            case StateMachineException e
            when e.getCause() instanceof EntryTooLargeException -> AppendException.Reason.TOO_LARGE;
            default -> AppendException.Reason.FAILED;
        };
    }
}
