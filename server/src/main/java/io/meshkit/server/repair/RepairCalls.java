package io.meshkit.server.repair;

import io.meshkit.internal.v1.ReportDamageResponse;
import io.meshkit.raft.NodeId;
import io.meshkit.v1.DiskProblem;
import java.util.concurrent.CompletableFuture;

/** The call by which a corrupted member notifies another. */
public interface RepairCalls {
    /** Fails if the member does not answer. A member of an older version gives the default response. */
    CompletableFuture<ReportDamageResponse> report(NodeId member, DiskProblem problem, long timeoutMs);
}
