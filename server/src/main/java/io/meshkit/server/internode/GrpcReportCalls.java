package io.meshkit.server.internode;

import io.meshkit.internal.v1.ReadReportsRequest;
import io.meshkit.internal.v1.ReadReportsResponse;
import io.meshkit.internal.v1.ReportNodeServiceGrpc;
import io.meshkit.internal.v1.StoreReportsRequest;
import io.meshkit.raft.NodeId;
import io.meshkit.server.reports.ReportCalls;
import io.meshkit.v1.ReportConfigResponse;
import java.util.concurrent.CompletableFuture;

/**
 * The gRPC client with which a follower stores and reads config reports on the Raft leader. In these reports, clients
 * state which version of a config document they have applied.
 */
public record GrpcReportCalls(MemberChannels channels) implements ReportCalls {

    @Override
    public CompletableFuture<ReportConfigResponse> storeReports(
            NodeId leader, StoreReportsRequest request, long timeoutMs) {
        return channels.call(leader, ReportNodeServiceGrpc.getStoreReportsMethod(), request, timeoutMs);
    }

    @Override
    public CompletableFuture<ReadReportsResponse> readReports(
            NodeId leader, ReadReportsRequest request, long timeoutMs) {
        return channels.call(leader, ReportNodeServiceGrpc.getReadReportsMethod(), request, timeoutMs);
    }
}
