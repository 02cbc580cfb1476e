package io.omnirelay.cli.mesh.policies;

import io.meshkit.v1.Approval;
import io.meshkit.v1.ApproveMutationRequest;
import io.meshkit.v1.GetApprovalRequest;
import io.meshkit.v1.GetApprovalResponse;
import io.meshkit.v1.ListApprovalsRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.PolicyServiceGrpc;
import io.meshkit.v1.RejectMutationRequest;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.tables.PolicyTexts;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh approvals}: lists, approves and rejects approval requests. A policy can require a second
 * person's approval for a change; the requester then asks with {@code --request-approval}, and repeats the change once
 * it is approved.
 */
@Command(
        name = "approvals",
        description = "Manages approvals: changes that wait for another person to approve them.",
        synopsisSubcommandLabel = "COMMAND",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class ApprovalsCommand {
    private static final String ID_HELP = "The approval's id.";

    @ParentCommand
    MeshCommand mesh;

    @Command(description = "Lists approval requests that have not been used, rejected or removed.")
    int list(
            @Mixin ListFlags flags,
            @Option(
                            names = "--requester",
                            paramLabel = "PRINCIPAL",
                            description = "Filter by the principal that created the request.")
                    @Nullable
                    String requester,
            @Option(names = "--rpc", paramLabel = "RPC", description = "Filter by RPC, for example DrainPeer.")
                    @Nullable
                    String rpc,
            @Option(
                            names = "--search",
                            paramLabel = "TEXT",
                            description = "Filter by a substring of the id or the change.")
                    @Nullable
                    String search) {
        return mesh.list(
                PolicyServiceGrpc.getListApprovalsMethod(),
                ListApprovalsRequest.newBuilder()
                        .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                        .setRequester(Texts.orEmpty(requester))
                        .setVerb(Texts.orEmpty(rpc))
                        .setSearch(Texts.orEmpty(search))
                        .build(),
                Approval.class,
                PolicyTexts.APPROVALS,
                flags);
    }

    @Command(name = "get", description = "Shows one approval request, with the full change.")
    int show(@Parameters(paramLabel = "ID", description = ID_HELP) String id) {
        return mesh.show(
                PolicyServiceGrpc.getGetApprovalMethod(),
                GetApprovalRequest.newBuilder().setId(id).build(),
                GetApprovalResponse::getApproval);
    }

    @Command(description = "Approves another principal's request. You must be allowed to apply the change yourself.")
    int approve(@Parameters(paramLabel = "ID", description = ID_HELP) String id, @Mixin MutationFlags flags) {
        return mesh.mutate(
                PolicyServiceGrpc.getApproveMutationMethod(),
                ApproveMutationRequest.newBuilder().setId(id).build(),
                flags,
                "approve",
                id);
    }

    @Command(description = "Rejects another principal's request, or withdraws your own.")
    int reject(@Parameters(paramLabel = "ID", description = ID_HELP) String id, @Mixin MutationFlags flags) {
        return mesh.mutate(
                PolicyServiceGrpc.getRejectMutationMethod(),
                RejectMutationRequest.newBuilder().setId(id).build(),
                flags,
                "reject",
                id);
    }
}
