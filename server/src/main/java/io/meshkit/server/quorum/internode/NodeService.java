package io.meshkit.server.quorum.internode;

import static io.meshkit.server.quorum.internode.UnaryCalls.respond;
import static io.meshkit.server.quorum.internode.UnaryCalls.respondAsync;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.internal.v1.CheckpointPart;
import io.meshkit.internal.v1.CurrentTermRequest;
import io.meshkit.internal.v1.CurrentTermResponse;
import io.meshkit.internal.v1.FetchCheckpointRequest;
import io.meshkit.internal.v1.ForwardBatchRequest;
import io.meshkit.internal.v1.ForwardBatchResponse;
import io.meshkit.internal.v1.ForwardBatchResponse.Result;
import io.meshkit.internal.v1.ForwardRequest;
import io.meshkit.internal.v1.LeaderLossRequest;
import io.meshkit.internal.v1.LeaderLossResponse;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.internal.v1.ReadIndexRequest;
import io.meshkit.internal.v1.ReadIndexResponse;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.disk.DiskReports;
import io.meshkit.server.quorum.proposals.LeaderLog;
import io.meshkit.server.quorum.status.LeadershipTransfer;
import io.meshkit.server.quorum.status.QuorumStatus;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.TransferLeadershipRequest;
import io.meshkit.v1.TransferLeadershipResponse;
import java.util.concurrent.CompletableFuture;

/**
 * The core member-to-member gRPC service. On the leader, it accepts the commands that followers forward and serves
 * read-index requests. On any member, it reports the term and status and streams checkpoints. {@link NodeGate} has
 * already authorized each call.
 *
 * <p>Thread-safe. Only {@code Status} and {@code TransferLeadership} block.
 */
final class NodeService extends NodeServiceGrpc.NodeServiceImplBase {
    private static final long NO_LINGER_MS = 0;

    /** The maximum message size, which exceeds the largest command that the configuration allows. */
    static final int MESSAGE_BYTES_MAX = 4 * 1024 * 1024;

    /** A fixed flow-control window at gRPC's maximum. Auto-tuning would add a ping to most calls. */
    static final int WINDOW_BYTES = 8 << 20;

    private static final long TIMEOUT_MS = 10_000;

    private final Replica replica;
    private final LeadershipTransfer leadershipTransfer;
    private final QuorumStatus status;
    private final CheckpointSender checkpointSender;
    private final LeaderLog log;

    NodeService(
            Replica replica,
            LeadershipTransfer leadershipTransfer,
            QuorumStatus status,
            CheckpointSender checkpointSender,
            LeaderLog log) {
        this.replica = replica;
        this.leadershipTransfer = leadershipTransfer;
        this.status = status;
        this.checkpointSender = checkpointSender;
        this.log = log;
    }

    @Override
    public void forward(ForwardRequest request, StreamObserver<CommandOutcome> observer) {
        respondAsync(observer, () -> propose(request.getCommand(), request.getTerm(), TIMEOUT_MS, NO_LINGER_MS));
    }

    @Override
    public void forwardBatch(ForwardBatchRequest request, StreamObserver<ForwardBatchResponse> observer) {
        respondAsync(observer, () -> {
            var response = CompletableFuture.completedFuture(ForwardBatchResponse.newBuilder());
            for (ForwardBatchRequest.Item item : request.getItemsList()) {
                response = response.thenCombine(
                        proposeItem(item, request.getTerm()), ForwardBatchResponse.Builder::addResults);
            }
            return response.thenApply(ForwardBatchResponse.Builder::build);
        });
    }

    private CompletableFuture<Result> proposeItem(ForwardBatchRequest.Item item, long term) {
        return UnaryCalls.invokeSafely(() ->
                        propose(item.getCommand(), term, Math.min(item.getTimeoutMs(), TIMEOUT_MS), item.getLingerMs()))
                .handle((outcome, failure) -> failure == null
                        ? Result.newBuilder().setOutcome(outcome).build()
                        : Result.newBuilder()
                                .setError(Waits.asRegistryException(failure).detail())
                                .build());
    }

    private CompletableFuture<CommandOutcome> propose(Command command, long term, long timeoutMs, long lingerMs) {
        Deadline deadline = Deadline.ofCall(timeoutMs);
        if (Context.current().isCancelled() || deadline.passed()) {
            // The follower has abandoned the call and may have reported a failure to its client, so do not propose.
            throw notProposed(
                    replica, "the forwarded request was cancelled or timed out before the leader could process it");
        }
        if (!replica.isLeader() || replica.currentTerm() != term) {
            throw notProposed(replica, replica.self() + " is not the leader in term " + term);
        }
        // This leader's disk has stalled, and the other members can serve without it.
        if (replica.diskStatus().refusesCalls()) {
            throw notProposed(
                    replica,
                    DiskReports.describe(replica.self(), replica.diskStatus().ownReport()));
        }
        if (!isForwardable(command)) {
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN,
                    "a member forwarded an internal command that only the leader may propose",
                    "Check that all members run compatible versions, and that no other process uses a member's"
                            + " certificate.");
        }
        return log.propose(command, deadline.remainingMs(), lingerMs);
    }

    /**
     * Returns true for clients' commands and the few system commands that a follower may originate. Commands that only
     * the leader may issue are excluded.
     */
    private static boolean isForwardable(Command command) {
        return Commands.isAllowedFromClient(command)
                || command.hasRecordDenials()
                || command.hasRecordTokenUse()
                || command.hasRecordCallers()
                || command.hasContinuePurge()
                || command.hasEndExperiment()
                || command.hasRewindLogTime()
                || command.hasNoteReload();
    }

    @Override
    public void readIndex(ReadIndexRequest request, StreamObserver<ReadIndexResponse> observer) {
        respondAsync(
                observer,
                () -> replica.readIndexFor(
                                NodeGate.CALLER.get(),
                                request.getTerm(),
                                Deadline.ofCall(TIMEOUT_MS).remainingMs())
                        .thenApply(index -> ReadIndexResponse.newBuilder()
                                .setLogIndex(index)
                                .build()));
    }

    /** Returns this member's Raft term. Members also exchange the health of their disks in this call. */
    @Override
    public void currentTerm(CurrentTermRequest request, StreamObserver<CurrentTermResponse> observer) {
        CurrentTermResponse.Builder response =
                CurrentTermResponse.newBuilder().setDiskLow(log.disk().isLow());
        if (request.hasDisk()) {
            replica.recordDiskReport(NodeGate.CALLER.get(), DiskReports.fromProto(request.getDisk()));
            response.setDisk(DiskReports.toProto(replica.diskStatus().ownReport()));
        }
        respond(observer, () -> response.setTerm(replica.currentTerm()).build());
    }

    /** Reports whether this member has also lost contact with the given leader, and where its log ends. */
    @Override
    public void leaderLoss(LeaderLossRequest request, StreamObserver<LeaderLossResponse> observer) {
        respondAsync(
                observer,
                () -> replica.voteOnLeaderLoss(new NodeId(request.getLeader()), request.getTerm())
                        .thenApply(vote -> LeaderLossResponse.newBuilder()
                                .setGone(vote.leaderDead())
                                .setLogTerm(vote.logTerm())
                                .setLogIndex(vote.logIndex())
                                .build()));
    }

    @Override
    public void fetchCheckpoint(FetchCheckpointRequest request, StreamObserver<CheckpointPart> observer) {
        checkpointSender.send(request.getFeatureLevelMax(), (ServerCallStreamObserver<CheckpointPart>) observer);
    }

    @Override
    public void status(GetQuorumStatusRequest request, StreamObserver<GetQuorumStatusResponse> observer) {
        respond(observer, () -> status.get(Deadline.ofCall(TIMEOUT_MS)));
    }

    @Override
    public void transferLeadership(
            TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> observer) {
        respond(observer, () -> leadershipTransfer.transferAsLeader(request, Deadline.ofCall(TIMEOUT_MS)));
    }

    private static RegistryException notProposed(Replica replica, String message) {
        return new RegistryException(RegistryException.detail(ErrorCode.NO_LEADER, message, "Retry in a moment.")
                .setLeaderHint(replica.leader().map(NodeId::value).orElse(""))
                .build());
    }
}
