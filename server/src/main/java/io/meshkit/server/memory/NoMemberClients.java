package io.meshkit.server.memory;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.ChangeMembersRequest;
import io.meshkit.internal.v1.ClockReading;
import io.meshkit.internal.v1.FinalizeRequest;
import io.meshkit.internal.v1.IssuingKey;
import io.meshkit.internal.v1.MembersResponse;
import io.meshkit.internal.v1.ReadReportsRequest;
import io.meshkit.internal.v1.ReadReportsResponse;
import io.meshkit.internal.v1.ReturnRequest;
import io.meshkit.internal.v1.ReturnResponse;
import io.meshkit.internal.v1.StoreReportsRequest;
import io.meshkit.raft.GreetingReply;
import io.meshkit.raft.Incarnations;
import io.meshkit.raft.NodeId;
import io.meshkit.server.bootstrap.AuthorityCalls;
import io.meshkit.server.clocksync.ClockCalls;
import io.meshkit.server.leases.LeaseCalls;
import io.meshkit.server.members.MemberCalls;
import io.meshkit.server.reports.ReportCalls;
import io.meshkit.server.rpc.LeadershipTransfer;
import io.meshkit.server.rpc.leader.LeaderCalls;
import io.meshkit.server.wiring.MemberClients;
import io.meshkit.v1.AuthorityKind;
import io.meshkit.v1.ChangeQuorumMembersResponse;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.FinalizeUpgradeResponse;
import io.meshkit.v1.GetLeaseSummaryRequest;
import io.meshkit.v1.GetLeaseSummaryResponse;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.ListLeasesRequest;
import io.meshkit.v1.ListLeasesResponse;
import io.meshkit.v1.ListQuorumMembersResponse;
import io.meshkit.v1.MemberAuthorities;
import io.meshkit.v1.ReleaseExpiryGuardRequest;
import io.meshkit.v1.ReleaseExpiryGuardResponse;
import io.meshkit.v1.ReportConfigResponse;
import io.meshkit.v1.TransferLeadershipRequest;
import io.meshkit.v1.TransferLeadershipResponse;
import java.util.concurrent.CompletableFuture;

/**
 * A stub for all member-to-member RPC clients, used by the single-node in-memory registry. There are no other members,
 * so every call fails with NO_LEADER.
 */
final class NoMemberClients
        implements LeaderCalls,
                LeadershipTransfer.MemberCalls,
                MemberCalls,
                LeaseCalls,
                AuthorityCalls,
                ClockCalls,
                ReportCalls {
    static final MemberClients CLIENTS = asMemberClients(new NoMemberClients());

    private NoMemberClients() {}

    private static MemberClients asMemberClients(NoMemberClients stub) {
        return new MemberClients(stub, stub, stub, stub, stub, stub, stub);
    }

    private static <T> CompletableFuture<T> unreachable(NodeId member) {
        return CompletableFuture.failedFuture(RegistryException.of(
                ErrorCode.NO_LEADER,
                member + " cannot be reached, because an in-memory registry has only one node",
                "Use a quorum of several nodes for this operation. To start one locally, run: omnirelay quorum up"));
    }

    @Override
    public CompletableFuture<ReportConfigResponse> storeReports(
            NodeId leader, StoreReportsRequest request, long timeoutMs) {
        return unreachable(leader);
    }

    @Override
    public CompletableFuture<ReadReportsResponse> readReports(
            NodeId leader, ReadReportsRequest request, long timeoutMs) {
        return unreachable(leader);
    }

    @Override
    public CompletableFuture<ClockReading> readClock(NodeId member, long timeoutMs) {
        return unreachable(member);
    }

    @Override
    public CompletableFuture<ClockReading> setClock(NodeId member, long timeMs, long timeoutMs) {
        return unreachable(member);
    }

    @Override
    public CompletableFuture<CommandOutcome> forward(NodeId leader, Command command, long term, long timeoutMs) {
        return unreachable(leader);
    }

    @Override
    public CompletableFuture<Long> readIndex(NodeId leader, long term, long timeoutMs) {
        return unreachable(leader);
    }

    @Override
    public CompletableFuture<GetQuorumStatusResponse> status(NodeId member, long timeoutMs) {
        return unreachable(member);
    }

    @Override
    public CompletableFuture<TransferLeadershipResponse> transferLeadership(
            NodeId leader, TransferLeadershipRequest request, long timeoutMs) {
        return unreachable(leader);
    }

    @Override
    public CompletableFuture<Long> currentTerm(NodeId member, long timeoutMs) {
        return unreachable(member);
    }

    @Override
    public CompletableFuture<MembersResponse> members(NodeId member, long timeoutMs) {
        return unreachable(member);
    }

    @Override
    public CompletableFuture<MembersResponse> history(NodeId member, long revision, long timeoutMs) {
        return unreachable(member);
    }

    @Override
    public CompletableFuture<ListQuorumMembersResponse> list(NodeId leader, long timeoutMs) {
        return unreachable(leader);
    }

    @Override
    public CompletableFuture<GreetingReply> greet(NodeId member, Incarnations incarnations, long timeoutMs) {
        return unreachable(member);
    }

    @Override
    public CompletableFuture<ReturnResponse> rejoin(NodeId leader, ReturnRequest request, long timeoutMs) {
        return unreachable(leader);
    }

    @Override
    public CompletableFuture<FinalizeUpgradeResponse> finalizeUpgrade(
            NodeId leader, FinalizeRequest request, long timeoutMs) {
        return unreachable(leader);
    }

    @Override
    public CompletableFuture<ChangeQuorumMembersResponse> change(
            NodeId leader, ChangeMembersRequest request, long timeoutMs) {
        return unreachable(leader);
    }

    @Override
    public CompletableFuture<KeepAliveResponse> keepAlive(NodeId leader, KeepAliveRequest request, long timeoutMs) {
        return unreachable(leader);
    }

    @Override
    public CompletableFuture<ListLeasesResponse> list(NodeId leader, ListLeasesRequest request, long timeoutMs) {
        return unreachable(leader);
    }

    @Override
    public CompletableFuture<GetLeaseSummaryResponse> summary(
            NodeId leader, GetLeaseSummaryRequest request, long timeoutMs) {
        return unreachable(leader);
    }

    @Override
    public CompletableFuture<ReleaseExpiryGuardResponse> release(
            NodeId leader, ReleaseExpiryGuardRequest request, long timeoutMs) {
        return unreachable(leader);
    }

    @Override
    public CompletableFuture<MemberAuthorities> report(NodeId member, boolean synchronize, long timeoutMs) {
        return unreachable(member);
    }

    @Override
    public CompletableFuture<IssuingKey> fetchKey(NodeId member, AuthorityKind kind, long timeoutMs) {
        return unreachable(member);
    }

    @Override
    public CompletableFuture<MemberAuthorities> storeKey(NodeId member, IssuingKey key, long timeoutMs) {
        return unreachable(member);
    }
}
