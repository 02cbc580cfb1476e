package io.meshkit.server.repair;

import io.meshkit.internal.v1.ReportDamageResponse;
import io.meshkit.raft.NodeId;
import io.meshkit.v1.DiskProblem;
import java.util.concurrent.CompletableFuture;

/** The RPC with which a member notifies another that its own data is corrupted. */
public interface RepairCalls {
    /** Sends the report. Fails if the member is unreachable. */
    CompletableFuture<ReportDamageResponse> report(NodeId member, DiskProblem problem, long timeoutMs);
}
