package io.meshkit.server.quorum.damage;

import io.meshkit.internal.v1.RepairNodeServiceGrpc;
import io.meshkit.internal.v1.ReportDamageRequest;
import io.meshkit.internal.v1.ReportDamageResponse;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.v1.DiskProblem;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The report with which a member notifies the others that its data is corrupted, so that they show it in their status.
 * Their responses say whether they are healthy enough to continue without it.
 *
 * @param path the damaged file or directory
 * @param finding a description of the damage
 */
public record DamageReport(NodeId self, String path, String finding, MemberCalls calls) {

    private static final long TIMEOUT_MS = 1_000;

    /**
     * Builds the message to send.
     *
     * @param nextSteps what happens next, and what an operator has to do
     */
    DiskProblem toDiskProblem(String nextSteps) {
        return DiskProblem.newBuilder()
                .setNode(self.value())
                .setKind(DiskProblem.Kind.CORRUPTION)
                .setPath(path)
                .setMessage(finding + ". " + nextSteps)
                .build();
    }

    /** Sends the report, and returns the responses that arrive within a second. */
    Map<NodeId, ReportDamageResponse> send(Collection<NodeId> members, String nextSteps) {
        Map<NodeId, CompletableFuture<Optional<ReportDamageResponse>>> pendingResponses = new LinkedHashMap<>();
        for (NodeId member : members) {
            pendingResponses.put(
                    member,
                    calls.call(
                                    member,
                                    RepairNodeServiceGrpc.getReportDamageMethod(),
                                    ReportDamageRequest.newBuilder()
                                            .setProblem(toDiskProblem(nextSteps))
                                            .build(),
                                    TIMEOUT_MS)
                            .handle((response, failure) -> Optional.ofNullable(response)));
        }
        Map<NodeId, ReportDamageResponse> responses = new LinkedHashMap<>();
        pendingResponses.forEach((member, pendingResponse) ->
                pendingResponse.join().ifPresent(response -> responses.put(member, response)));
        return responses;
    }
}
