package io.meshkit.server.quorum.internode;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.internal.v1.CurrentTermRequest;
import io.meshkit.internal.v1.CurrentTermResponse;
import io.meshkit.internal.v1.FetchCheckpointRequest;
import io.meshkit.internal.v1.GreetRequest;
import io.meshkit.internal.v1.LeaderLossRequest;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.raft.Acknowledgement;
import io.meshkit.raft.DiskReport;
import io.meshkit.raft.GreetingReply;
import io.meshkit.raft.Incarnations;
import io.meshkit.raft.LeaderLossVote;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.PeerRpc;
import io.meshkit.server.quorum.disk.DiskReports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** Implements the calls that the replica makes outside Raft. Its futures fail only with {@link RegistryException}. */
public final class GrpcPeerRpc implements PeerRpc {
    private static final long CHECKPOINT_PART_TIMEOUT_MS = 120_000;

    private final MemberChannels channels;
    private final LongSupplier freeBytesMin;

    /** @param freeBytesMin bytes that a fetched checkpoint must leave free on the disk */
    public GrpcPeerRpc(MemberChannels channels, LongSupplier freeBytesMin) {
        this.channels = channels;
        this.freeBytesMin = freeBytesMin;
    }

    @Override
    public CompletableFuture<Long> currentTerm(NodeId member, long timeoutMs) {
        return channels.call(
                        member,
                        NodeServiceGrpc.getCurrentTermMethod(),
                        CurrentTermRequest.getDefaultInstance(),
                        timeoutMs)
                .thenApply(CurrentTermResponse::getTerm);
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

    @Override
    public CompletableFuture<DiskReport> exchangeDiskReports(NodeId member, DiskReport localReport, long timeoutMs) {
        CurrentTermRequest request = CurrentTermRequest.newBuilder()
                .setDisk(DiskReports.toProto(localReport))
                .build();
        return channels.call(member, NodeServiceGrpc.getCurrentTermMethod(), request, timeoutMs)
                .thenApply(response -> DiskReports.fromProto(response.getDisk()));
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
