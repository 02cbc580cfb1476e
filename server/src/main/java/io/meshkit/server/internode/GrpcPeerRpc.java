package io.meshkit.server.internode;

import io.grpc.CallOptions;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.internal.v1.ChangeMembersRequest;
import io.meshkit.internal.v1.CurrentTermRequest;
import io.meshkit.internal.v1.CurrentTermResponse;
import io.meshkit.internal.v1.FetchCheckpointRequest;
import io.meshkit.internal.v1.FinalizeRequest;
import io.meshkit.internal.v1.ForwardBatchRequest;
import io.meshkit.internal.v1.ForwardBatchResponse;
import io.meshkit.internal.v1.ForwardRequest;
import io.meshkit.internal.v1.GreetRequest;
import io.meshkit.internal.v1.LeaderLossRequest;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.internal.v1.MembersRequest;
import io.meshkit.internal.v1.MembersResponse;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.internal.v1.ReadIndexRequest;
import io.meshkit.internal.v1.ReadIndexResponse;
import io.meshkit.internal.v1.ReturnRequest;
import io.meshkit.internal.v1.ReturnResponse;
import io.meshkit.raft.Acknowledgement;
import io.meshkit.raft.DiskReport;
import io.meshkit.raft.GreetingReply;
import io.meshkit.raft.Incarnations;
import io.meshkit.raft.LeaderLossVote;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.PeerRpc;
import io.meshkit.server.bootstrap.RenewalCalls;
import io.meshkit.server.disk.DiskCalls;
import io.meshkit.server.disk.DiskReports;
import io.meshkit.server.members.MemberCalls;
import io.meshkit.server.rpc.LeadershipTransfer;
import io.meshkit.server.rpc.leader.LeaderCalls;
import io.meshkit.server.tracing.CallTrace;
import io.meshkit.v1.ChangeQuorumMembersResponse;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.FinalizeUpgradeResponse;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.JoinResponse;
import io.meshkit.v1.ListQuorumMembersRequest;
import io.meshkit.v1.ListQuorumMembersResponse;
import io.meshkit.v1.RenewCertificateRequest;
import io.meshkit.v1.TransferLeadershipRequest;
import io.meshkit.v1.TransferLeadershipResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * The gRPC client for most member-to-member RPCs outside Raft: forwarding commands and read-index requests to the
 * leader, status and membership calls, certificate renewal, and fetching checkpoints. It implements the narrow
 * interfaces through which the replica and other components make these calls. Its futures fail only with
 * {@link RegistryException}. Thread-safe.
 */
public final class GrpcPeerRpc
        implements PeerRpc, LeaderCalls, LeadershipTransfer.MemberCalls, MemberCalls, DiskCalls, RenewalCalls {
    private static final long CHECKPOINT_PART_TIMEOUT_MS = 120_000;

    private final MemberChannels channels;
    private final LongSupplier freeBytesMin;
    private final ForwardBatches batches = new ForwardBatches(this::forwardBatch);
    private final AtomicInteger forwardsInFlight = new AtomicInteger();

    public GrpcPeerRpc(MemberChannels channels) {
        this(channels, () -> 0);
    }

    /** @param freeBytesMin bytes that a fetched checkpoint must leave free on the disk */
    public GrpcPeerRpc(MemberChannels channels, LongSupplier freeBytesMin) {
        this.channels = channels;
        this.freeBytesMin = freeBytesMin;
    }

    @Override
    public CompletableFuture<Long> currentTerm(NodeId member, long timeoutMs) {
        return fetchCurrentTerm(member, timeoutMs).thenApply(CurrentTermResponse::getTerm);
    }

    @Override
    public CompletableFuture<LeaderLossVote> requestLeaderLossVote(
            NodeId member, NodeId leader, long term, long timeoutMs) {
        LeaderLossRequest request = LeaderLossRequest.newBuilder()
                .setLeader(leader.value())
                .setTerm(term)
                .build();
        return channels.call(member, NodeServiceGrpc.getLeaderLossMethod(), request, timeoutMs)
                .thenApply(response ->
                        new LeaderLossVote(response.getGone(), response.getLogTerm(), response.getLogIndex()));
    }

    /**
     * Returns true if the member is low on disk space. The response to the term query also carries the disk's state.
     */
    @Override
    public CompletableFuture<Boolean> isDiskLow(NodeId member, long timeoutMs) {
        return fetchCurrentTerm(member, timeoutMs).thenApply(CurrentTermResponse::getDiskLow);
    }

    @Override
    public CompletableFuture<DiskReport> exchangeDiskReports(NodeId member, DiskReport localReport, long timeoutMs) {
        CurrentTermRequest request = CurrentTermRequest.newBuilder()
                .setDisk(DiskReports.toProto(localReport))
                .build();
        return channels.call(member, NodeServiceGrpc.getCurrentTermMethod(), request, timeoutMs)
                .thenApply(response -> DiskReports.fromProto(response.getDisk()));
    }

    private CompletableFuture<CurrentTermResponse> fetchCurrentTerm(NodeId member, long timeoutMs) {
        return channels.call(
                member, NodeServiceGrpc.getCurrentTermMethod(), CurrentTermRequest.getDefaultInstance(), timeoutMs);
    }

    @Override
    public CompletableFuture<CommandOutcome> forward(NodeId leader, Command command, long term, long timeoutMs) {
        ForwardRequest request =
                ForwardRequest.newBuilder().setCommand(command).setTerm(term).build();
        return channels.call(leader, NodeServiceGrpc.getForwardMethod(), request, timeoutMs);
    }

    @Override
    public CompletableFuture<CommandOutcome> forward(
            NodeId leader, Command command, long term, long timeoutMs, long lingerMs) {
        // A lone command saves the hand-over to the thread that sends batches. A batch cannot carry several traces.
        boolean isAlone = forwardsInFlight.getAndIncrement() == 0;
        boolean isTraced = !CallTrace.current().id().isEmpty();
        boolean isBatched = command.getSerializedSize() <= ForwardBatches.COMMAND_BYTES_MAX
                && (lingerMs > 0 || !(isAlone || isTraced));
        CompletableFuture<CommandOutcome> outcome = isBatched
                ? batches.forward(leader, command, term, timeoutMs, lingerMs)
                : forward(leader, command, term, timeoutMs);
        return outcome.whenComplete((result, failure) -> forwardsInFlight.decrementAndGet());
    }

    private CompletableFuture<ForwardBatchResponse> forwardBatch(
            NodeId leader, ForwardBatchRequest request, long timeoutMs) {
        CallOptions options = CallOptions.DEFAULT.withMaxInboundMessageSize(ForwardBatches.RESPONSE_BYTES_MAX);
        return channels.call(leader, NodeServiceGrpc.getForwardBatchMethod(), request, timeoutMs, options);
    }

    @Override
    public CompletableFuture<Long> readIndex(NodeId leader, long term, long timeoutMs) {
        return channels.call(
                        leader,
                        NodeServiceGrpc.getReadIndexMethod(),
                        ReadIndexRequest.newBuilder().setTerm(term).build(),
                        timeoutMs)
                .thenApply(ReadIndexResponse::getLogIndex);
    }

    @Override
    public CompletableFuture<GetQuorumStatusResponse> status(NodeId member, long timeoutMs) {
        return channels.call(
                member, NodeServiceGrpc.getStatusMethod(), GetQuorumStatusRequest.getDefaultInstance(), timeoutMs);
    }

    @Override
    public CompletableFuture<TransferLeadershipResponse> transferLeadership(
            NodeId leader, TransferLeadershipRequest request, long timeoutMs) {
        return channels.call(leader, NodeServiceGrpc.getTransferLeadershipMethod(), request, timeoutMs);
    }

    @Override
    public CompletableFuture<MembersResponse> members(NodeId member, long timeoutMs) {
        return history(member, 0, timeoutMs);
    }

    @Override
    public CompletableFuture<MembersResponse> history(NodeId member, long revision, long timeoutMs) {
        MembersRequest request =
                MembersRequest.newBuilder().setRevision(revision).build();
        return channels.call(member, MemberNodeServiceGrpc.getMembersMethod(), request, timeoutMs);
    }

    @Override
    public CompletableFuture<ListQuorumMembersResponse> list(NodeId leader, long timeoutMs) {
        return channels.call(
                leader,
                MemberNodeServiceGrpc.getListMethod(),
                ListQuorumMembersRequest.getDefaultInstance(),
                timeoutMs);
    }

    @Override
    public CompletableFuture<ChangeQuorumMembersResponse> change(
            NodeId leader, ChangeMembersRequest request, long timeoutMs) {
        return channels.call(leader, MemberNodeServiceGrpc.getChangeMethod(), request, timeoutMs);
    }

    @Override
    public CompletableFuture<FinalizeUpgradeResponse> finalizeUpgrade(
            NodeId leader, FinalizeRequest request, long timeoutMs) {
        return channels.call(leader, MemberNodeServiceGrpc.getFinishUpgradeMethod(), request, timeoutMs);
    }

    /**
     * Sends the history of this node's starts to a member at startup. The member objects if the history shows that this
     * node's data directory is an outdated copy.
     */
    @Override
    public CompletableFuture<GreetingReply> greet(NodeId member, Incarnations incarnations, long timeoutMs) {
        GreetRequest request = GreetRequest.newBuilder()
                .setAbsentSince(incarnations.removalIndex())
                .setCount(incarnations.count())
                .addAllIds(incarnations.ids())
                .build();
        return channels.call(member, MemberNodeServiceGrpc.getGreetMethod(), request, timeoutMs)
                .thenApply(response -> new GreetingReply(
                        Optional.of(response.getObjection()).filter(objection -> !objection.isEmpty()),
                        new Acknowledgement(response.getAcknowledgedTerm(), response.getAcknowledgedIndex()),
                        Optional.of(response.getLostMajority()).filter(text -> !text.isEmpty())));
    }

    @Override
    public CompletableFuture<ReturnResponse> rejoin(NodeId leader, ReturnRequest request, long timeoutMs) {
        return channels.call(leader, MemberNodeServiceGrpc.getReturnMethod(), request, timeoutMs);
    }

    @Override
    public CompletableFuture<JoinResponse> renew(NodeId member, RenewCertificateRequest request, long timeoutMs) {
        return channels.call(member, MemberNodeServiceGrpc.getRenewMethod(), request, timeoutMs);
    }

    @Override
    public void fetchCheckpoint(NodeId member, Path directory) throws IOException {
        try (CheckpointParts parts = new CheckpointParts(
                NodeServiceGrpc.newBlockingV2Stub(channels.channelTo(member))
                        .fetchCheckpoint(FetchCheckpointRequest.newBuilder()
                                .setFeatureLevelMax(FeatureLevel.NEWEST)
                                .build()),
                CHECKPOINT_PART_TIMEOUT_MS)) {
            new CheckpointReceiver(directory, freeBytesMin.getAsLong()).receive(parts);
        } catch (RegistryException e) {
            throw new IOException("the checkpoint of " + member + " could not be fetched: " + e.getMessage(), e);
        }
    }
}
