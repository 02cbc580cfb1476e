package io.omnirelay.cli.mesh.policies;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ApprovalServiceGrpc;
import io.meshkit.v1.ReviewApprovalsRequest;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh approvals}: lists, approves and rejects approval requests. A policy can require a second
 * person's approval for a change; the requester then asks with {@code --request-approval}, and repeats the change once
 * it is approved.
 */
@Manages(RecordGroup.APPROVALS)
@Command(
        name = "approvals",
        description = "Manages approvals: changes that wait for another person to approve them.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class ApprovalsCommand {
    @ParentCommand
    MeshCommand mesh;

    @Command(
            description = {
                "Shows what a request would change now, and whether you may approve it.",
                "Unlike get, it also works with access to only some records."
            })
    int review(@Parameters(paramLabel = "ID", description = "The approval's id.") String id) {
        return mesh.show(
                ApprovalServiceGrpc.getReviewApprovalsMethod(),
                ReviewApprovalsRequest.newBuilder()
                        .setSearch(id)
                        .setWithChanges(true)
                        .build(),
                response -> response.getReviewsList().stream()
                        .filter(review -> review.getApproval().getId().equals(id))
                        .findFirst()
                        .orElseThrow(
                                () -> RegistryException.of(
                                        ErrorCode.NOT_FOUND,
                                        "there is no open approval request " + id + " that you may see",
                                        "Check the id with the requester. It may have been used or rejected, or have expired.")));
    }
}
