package io.meshkit.server.internode;

import io.grpc.Status;
import io.meshkit.internal.v1.RepairNodeServiceGrpc;
import io.meshkit.internal.v1.ReportDamageRequest;
import io.meshkit.internal.v1.ReportDamageResponse;
import io.meshkit.raft.NodeId;
import io.meshkit.server.repair.RepairCalls;
import io.meshkit.v1.DiskProblem;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** {@link RepairCalls} over the node port. */
public record GrpcRepairCalls(MemberChannels channels) implements RepairCalls {

    @Override
    public CompletableFuture<ReportDamageResponse> report(NodeId member, DiskProblem problem, long timeoutMs) {
        ReportDamageRequest request =
                ReportDamageRequest.newBuilder().setProblem(problem).build();
        CompletableFuture<ReportDamageResponse> answer = GrpcPeerRpc.call(
                () -> RepairNodeServiceGrpc.newStub(channels.to(member))
                        .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS),
                (stub, observer) -> stub.reportDamage(request, observer));
        return answer.exceptionallyCompose(
                failure -> Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
                        ? CompletableFuture.completedFuture(ReportDamageResponse.getDefaultInstance())
                        : CompletableFuture.failedFuture(failure));
    }
}
