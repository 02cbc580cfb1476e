package io.meshkit.server.internode;

import io.meshkit.internal.v1.RepairNodeServiceGrpc;
import io.meshkit.internal.v1.ReportDamageRequest;
import io.meshkit.internal.v1.ReportDamageResponse;
import io.meshkit.raft.NodeId;
import io.meshkit.server.repair.RepairCalls;
import io.meshkit.v1.DiskProblem;
import java.util.concurrent.CompletableFuture;

/**
 * The gRPC client with which a member reports to the others that its data is corrupted.
 */
public record GrpcRepairCalls(MemberChannels channels) implements RepairCalls {

    @Override
    public CompletableFuture<ReportDamageResponse> report(NodeId member, DiskProblem problem, long timeoutMs) {
        ReportDamageRequest request =
                ReportDamageRequest.newBuilder().setProblem(problem).build();
        return channels.call(member, RepairNodeServiceGrpc.getReportDamageMethod(), request, timeoutMs);
    }
}
