package io.omnirelay.cli.mesh.policies;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ApprovalReview;
import io.meshkit.v1.ApprovalServiceGrpc;
import io.meshkit.v1.ReviewApprovalsRequest;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.config.PurgeCommand;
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
                "Shows a diff of what a request would change, and whether you may approve it.",
                "Unlike get, it also works with access to only some records."
            })
    int review(@Parameters(paramLabel = "ID", description = "The approval's id.") String id) {
        try (Session session = mesh.session()) {
            ReviewApprovalsRequest request = ReviewApprovalsRequest.newBuilder()
                    .setSearch(id)
                    .setWithChanges(true)
                    .build();
            ApprovalReview review =
                    session
                            .visible()
                            .call(ApprovalServiceGrpc.getReviewApprovalsMethod(), request)
                            .getReviewsList()
                            .stream()
                            .filter(each -> each.getApproval().getId().equals(id))
                            .findFirst()
                            .orElseThrow(
                                    () -> RegistryException.of(
                                            ErrorCode.NOT_FOUND,
                                            "there is no open approval request " + id + " that you may see",
                                            "Check the id with the requester. It may have been used or rejected, or have expired."));
            mesh.print(
                    review,
                    () -> mesh.streams()
                            .out()
                            .print(ReviewText.of(
                                    review,
                                    name -> PurgeCommand.history(mesh, session, name)
                                            .getVersionsList())));
        }
        return 0;
    }
}
