package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.policies.ApprovalReviews;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ApplyApprovalRequest;
import io.meshkit.v1.ApplyApprovalResponse;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.ReviewApprovalsRequest;

/** Handles ReviewApprovals and ApplyApproval. Thread-safe; blocks. */
public final class ApprovalRpcHandlers {
    private final Reads reads;
    private final Mutations mutations;
    private final RegistryStateMachine stateMachine;
    private final AccessState access;

    public ApprovalRpcHandlers(
            Reads reads, Mutations mutations, RegistryStateMachine stateMachine, AccessState access) {
        this.reads = reads;
        this.mutations = mutations;
        this.stateMachine = stateMachine;
        this.access = access;
    }

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(ReviewApprovalsRequest.class, this::review);
        rpcs.on(ApplyApprovalRequest.class, this::apply);
    }

    private Message review(ReviewApprovalsRequest request, Principal caller, Deadline deadline) {
        return reads.readMetered(
                request.getRead(),
                deadline,
                (view, info) ->
                        reviews(view, caller).list(request).setReadInfo(info).build());
    }

    /** The mutation takes the way of any other, so its rights and the policies are checked when it is applied. */
    private Message apply(ApplyApprovalRequest request, Principal caller, Deadline deadline) {
        Message step = reads.readAtLevel(ReadOptions.getDefaultInstance(), deadline, (view, _) -> {
            ApprovalReviews reviews = reviews(view, caller);
            return reviews.earlierResult(request)
                    .map(Message.class::cast)
                    .orElseGet(() -> reviews.requestToApply(request));
        });
        MutationResult result = step instanceof MutationResult earlier
                ? earlier
                : MutationResponses.result(
                        mutations.write(Contract.rpc(Requests.rpcName(step)).orElseThrow(), step, caller, deadline));
        return ApplyApprovalResponse.newBuilder().setResult(result).build();
    }

    private ApprovalReviews reviews(StoreView view, Principal caller) {
        return stateMachine.reviewApprovals(
                view, access.grants(view, caller.caller()), access.clock().millis());
    }
}
