package io.meshkit.domain.policies;

import static io.meshkit.domain.policies.ActionPolicyKind.ACTION_POLICY;
import static io.meshkit.domain.policies.ApprovalKind.APPROVAL;

import io.meshkit.domain.query.Filters;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.RecordList;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.domain.validation.Check;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.Approval;
import io.meshkit.v1.GetActionPolicyRequest;
import io.meshkit.v1.GetActionPolicyResponse;
import io.meshkit.v1.GetApprovalRequest;
import io.meshkit.v1.GetApprovalResponse;
import io.meshkit.v1.ListActionPoliciesRequest;
import io.meshkit.v1.ListActionPoliciesResponse;
import io.meshkit.v1.ListApprovalsRequest;
import io.meshkit.v1.ListApprovalsResponse;
import java.util.List;
import java.util.function.Predicate;

/**
 * Serves the Get and List RPCs for action policies, which require a reason, a ticket or an approval for certain
 * mutations, and for the pending approvals.
 */
public final class PolicyQueries {
    private PolicyQueries() {}

    static List<QueryHandler<?>> policies() {
        return List.of(
                RecordLookup.byId(
                        ACTION_POLICY,
                        GetActionPolicyRequest.getDefaultInstance(),
                        "id",
                        GetActionPolicyResponse.getDefaultInstance()),
                new QueryHandler<>(ListActionPoliciesRequest.getDefaultInstance(), PolicyQueries::listPolicies));
    }

    static List<QueryHandler<?>> approvals() {
        return List.of(
                RecordLookup.byId(
                        APPROVAL,
                        GetApprovalRequest.getDefaultInstance(),
                        "id",
                        GetApprovalResponse.getDefaultInstance()),
                new QueryHandler<>(ListApprovalsRequest.getDefaultInstance(), PolicyQueries::listApprovals));
    }

    private static QueryResult listPolicies(StoreView view, ListActionPoliciesRequest request, Check check) {
        String search = Filters.parseSearch(request.getSearch(), check);
        Predicate<ActionPolicy> filter =
                policy -> (request.getVerb().isEmpty() || ActionPolicies.covers(policy, request.getVerb(), view))
                        && Filters.containsIgnoringCase(search, policy.getId());
        return RecordList.of(ACTION_POLICY, filter)
                .respond(view, request, request.getPage(), ListActionPoliciesResponse.newBuilder(), check);
    }

    private static QueryResult listApprovals(StoreView view, ListApprovalsRequest request, Check check) {
        String search = Filters.parseSearch(request.getSearch(), check);
        Predicate<Approval> filter = approval -> Filters.equal(request.getRequester(), approval.getRequester())
                && Filters.equal(request.getVerb(), approval.getVerb())
                && Approvals.matches(search, approval);
        return RecordList.of(APPROVAL, filter)
                .respond(view, request, request.getPage(), ListApprovalsResponse.newBuilder(), check);
    }
}
