package io.meshkit.domain.policies;

import static io.meshkit.domain.policies.ApprovalKind.APPROVAL;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.access.AccessResolver;
import io.meshkit.domain.kernel.Authorization;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rpc.Operations;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Approval;
import io.meshkit.v1.ApprovalMutationResponse;
import io.meshkit.v1.ApprovalVote;
import io.meshkit.v1.ApproveMutationRequest;
import io.meshkit.v1.Command;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RejectMutationRequest;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles ApproveMutation and RejectMutation. If an action policy (a rule on certain RPCs) requires approval, the
 * requester first creates an approval record that holds the mutation. Other principals then approve it, which adds
 * their vote, or reject it, which removes it.
 *
 * <p>An approver must be able to make the mutation. To check this, it is evaluated with the approver's permissions on
 * the current state, and the result is discarded.
 */
public final class ApprovalHandlers {
    private ApprovalHandlers() {}

    /** Returns the two handlers. The argument looks up the handler of a mutation that awaits approval. */
    public static List<CommandHandler<?>> all(Function<Message, CommandHandler<?>> handlers) {
        return List.of(
                new ApprovalActionHandler<>(
                        ApproveMutationRequest.getDefaultInstance(),
                        ApproveMutationRequest::getId,
                        ApprovalHandlers::approve,
                        handlers),
                new ApprovalActionHandler<>(
                        RejectMutationRequest.getDefaultInstance(),
                        RejectMutationRequest::getId,
                        ApprovalHandlers::reject,
                        handlers));
    }

    /** Approves or rejects: stages the change to the approval record and returns null, or returns an error. */
    private interface ApprovalAction {
        /**
         * Applies the action.
         *
         * @param error the error that the mutation would get if the caller made it; null if it would succeed or if the
         *     caller is its requester
         */
        @Nullable
        ErrorDetail apply(CommandContext context, Approval approval, @Nullable ErrorDetail error);
    }

    private record ApprovalActionHandler<Q extends Message>(
            Q requestPrototype,
            Function<Q, String> id,
            ApprovalAction action,
            Function<Message, CommandHandler<?>> handlers)
            implements CommandHandler<Q> {
        @Override
        public ApprovalMutationResponse responsePrototype() {
            return ApprovalMutationResponse.getDefaultInstance();
        }

        @Override
        public void check(Q request, Check check) {
            check.id("id", id.apply(request));
        }

        /** Permissions limited to some records suffice: they are checked on the records that the mutation changes. */
        @Override
        public boolean allowsLimitedBindings() {
            return true;
        }

        @Override
        public HandlerReply decide(CommandContext context, Q request) {
            RecordRef<Approval> ref = APPROVAL.ref(id.apply(request));
            Approval approval = APPROVAL.get(context.view(), ref);
            if (approval == null) {
                // A caller that may not read approvals gets FORBIDDEN instead of learning that this one does not exist.
                if (!Approvals.mayRead(context, ref.name(), null)) {
                    Authorization.recordDenial(context, approvalForbidden(ref.name()));
                }
                return new HandlerReply.Rejected(Errors.of(
                        ErrorCode.NOT_FOUND,
                        "approval " + ref.name() + " does not exist",
                        "It may have been used or rejected, or have expired. Check the id and the audit history."));
            }
            ErrorDetail mutationError = approval.getRequester().equals(context.principal())
                    ? null
                    : dryRunAsCaller(context, approval, handlers);
            MutationOptions options = Requests.options(request);
            ErrorDetail error = Etags.mismatchError(ref, approval.getMeta(), options);
            if (error == null) {
                error = action.apply(context, approval, mutationError);
            }
            if (error != null) {
                return new HandlerReply.Rejected(error);
            }
            Approval updatedApproval = APPROVAL.get(context.view(), ref);
            Approval result = updatedApproval == null ? approval : updatedApproval;
            return new HandlerReply.Accepted(
                    ApprovalMutationResponse.newBuilder().setApproval(result),
                    updatedApproval == null ? HandlerReply.NO_ETAG : Etags.etagOf(result.getMeta()),
                    result.getMeta().getModRevision());
        }
    }

    private static @Nullable ErrorDetail approve(
            CommandContext context, Approval approval, @Nullable ErrorDetail error) {
        String approver = context.principal();
        if (approval.getRequester().equals(approver)) {
            return Errors.of(
                    ErrorCode.FORBIDDEN,
                    approval.getRequester() + " requested approval " + approval.getId() + " and cannot also approve it",
                    "Another user must approve it.");
        }
        if (Approvals.isExpired(approval, context)) {
            return Errors.precondition(
                    "approval " + approval.getId() + " has expired; it was valid until "
                            + Instant.ofEpochMilli(Times.unixMs(approval.getExpiresAt())),
                    "Have " + approval.getRequester() + " request a new approval.");
        }
        // Only a caller who could make the mutation learns that its record has changed.
        ErrorDetail lapse = Authorization.isForbidden(error)
                ? null
                : Approvals.checkNotLapsed(context.view(), context.kinds(), approval);
        if (lapse != null || error != null) {
            return lapse == null ? error : lapse;
        }
        if (approval.getApprovedByList().stream()
                .anyMatch(vote -> vote.getPrincipal().equals(approver))) {
            return null;
        }
        if (approval.getApprovedByCount() >= DomainLimits.APPROVALS_REQUIRED_MAX) {
            return Errors.precondition(
                    "approval " + approval.getId() + " already has the maximum of " + approval.getApprovedByCount()
                            + " approvers",
                    "Have " + approval.getRequester() + " send the request with this approval.");
        }
        ApprovalVote.Builder vote = ApprovalVote.newBuilder()
                .setPrincipal(approver)
                .setCredential(context.caller().credentialLabel())
                .setAt(context.time())
                .setReason(context.options().getReason());
        context.displayName().ifPresent(vote::setName);
        if (context.featureLevel() >= FeatureLevel.STRICT_ACCESS) {
            vote.addAllGroups(AccessResolver.groups(context.view(), context.caller()));
        }
        ErrorDetail uncounted = context.featureLevel() < FeatureLevel.ACCESS_GUARDS
                ? null
                : Approvals.checkCounts(context.view(), approval, vote.build());
        if (uncounted != null) {
            return uncounted;
        }
        Approval updatedApproval = approval.toBuilder().addApprovedBy(vote).build();
        // The caller was authorized for the mutation, so skip the permission check on the approval record.
        context.runUnchecked(() -> context.change(APPROVAL.ref(approval.getId()), approval, updatedApproval));
        return null;
    }

    private static @Nullable ErrorDetail reject(
            CommandContext context, Approval approval, @Nullable ErrorDetail error) {
        // Only a permission error prevents a rejection: a mutation that would fail for another reason may still be
        // rejected.
        if (Authorization.isForbidden(error)) {
            return error;
        }
        context.runUnchecked(() -> context.remove(APPROVAL.ref(approval.getId()), approval));
        return null;
    }

    /** Returns the error that the mutation would get if the caller made it now, or null. */
    private static @Nullable ErrorDetail dryRunAsCaller(
            CommandContext context, Approval approval, Function<Message, CommandHandler<?>> handlers) {
        Command command = ApprovalKind.mutation(context.view(), approval.getId());
        if (command == null) {
            throw new IllegalStateException("approval " + approval.getId() + " has no stored mutation");
        }
        Message mutation = Operations.operation(command);
        Authorization.Trial trial = Authorization.runTrial(context, handlers.apply(mutation), mutation);
        ErrorDetail forbidden = trial.permissionError();
        if (forbidden != null) {
            Authorization.recordDenial(
                    context,
                    Approvals.mayRead(context, approval.getId(), approval)
                            ? mutationWouldFail(
                                    approval, forbidden.toBuilder().clearField().build())
                            : approvalForbidden(approval.getId()));
        }
        ErrorDetail error = trial.error();
        return error == null ? null : mutationWouldFail(approval, error);
    }

    /** Used both for a missing approval and for one that the caller may not see, so that neither is revealed. */
    private static ErrorDetail approvalForbidden(String id) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                "approving or rejecting " + id + " requires permission to perform the requested mutation",
                "Have a user with that permission do it. If you have the permission, check the id with the requester."
                        + " The approval may also have been used or rejected, or have expired.");
    }

    private static ErrorDetail mutationWouldFail(Approval approval, ErrorDetail cause) {
        boolean forbidden = Authorization.isForbidden(cause);
        String problem = forbidden
                ? approvalForbidden(approval.getId()).getMessage()
                : "the mutation of approval " + approval.getId() + " would now be rejected";
        return cause.toBuilder()
                .setCode(forbidden ? cause.getCode() : ErrorCode.PRECONDITION_FAILED.name())
                .setMessage(problem + ": " + cause.getMessage())
                .build();
    }
}
