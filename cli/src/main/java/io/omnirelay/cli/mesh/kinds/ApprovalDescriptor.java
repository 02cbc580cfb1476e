package io.omnirelay.cli.mesh.kinds;

import io.meshkit.v1.Approval;
import io.meshkit.v1.PolicyServiceGrpc;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.output.Names;

/** Approval requests: changes that wait for another person. */
final class ApprovalDescriptor extends RecordDescriptor<Approval> {

    private static final int CHANGE_CHARS_MAX = 80;

    ApprovalDescriptor() {
        key("id", "ID", "The approval's id.");

        verb(
                "list",
                PolicyServiceGrpc::getListApprovalsMethod,
                "Lists approval requests that have not been used, rejected or removed.");
        verb("get", PolicyServiceGrpc::getGetApprovalMethod, "Shows one approval request, with the full change.");
        confirmed(
                "approve",
                "approve",
                PolicyServiceGrpc::getApproveMutationMethod,
                "Approves another principal's request. You must be allowed to apply the change yourself.");
        confirmed(
                "reject",
                "reject",
                PolicyServiceGrpc::getRejectMutationMethod,
                "Rejects another principal's request, or withdraws your own.");

        filter("--requester PRINCIPAL", "requester", "Filter by the principal that created the request.");
        filter("--rpc RPC", "verb", "Filter by RPC, for example DrainPeer.");
        search("id or the change");

        columns.text("ID", Approval::getId)
                .text("VERB", Approval::getVerb)
                .text("REQUESTER", approval -> Texts.actor(approval.getRequester(), approval.getRequesterName()))
                .text("GIVEN", approval -> approval.getApprovedByCount() + "/" + approval.getApprovalsRequired())
                .important("EXPIRES", approval -> Names.format(approval.getExpiresAt()))
                .prose("CHANGE", approval -> truncate(approval.getMutation()));
    }

    private static String truncate(String change) {
        return change.length() <= CHANGE_CHARS_MAX ? change : change.substring(0, CHANGE_CHARS_MAX) + "…";
    }
}
