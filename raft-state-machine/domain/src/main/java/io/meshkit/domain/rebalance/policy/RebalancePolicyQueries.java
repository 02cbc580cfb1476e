package io.meshkit.domain.rebalance.policy;

import static io.meshkit.domain.rebalance.policy.RebalancePolicyKind.REBALANCE_POLICY;

import io.meshkit.domain.query.Filters;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.RecordList;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.domain.validation.Check;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.GetRebalancePolicyRequest;
import io.meshkit.v1.GetRebalancePolicyResponse;
import io.meshkit.v1.ListRebalancePoliciesRequest;
import io.meshkit.v1.ListRebalancePoliciesResponse;
import java.util.List;

/** Serves GetRebalancePolicy and ListRebalancePolicies. */
final class RebalancePolicyQueries {
    private RebalancePolicyQueries() {}

    static List<QueryHandler<?>> all() {
        return List.of(
                RecordLookup.byId(
                        REBALANCE_POLICY,
                        GetRebalancePolicyRequest.getDefaultInstance(),
                        "namespace",
                        GetRebalancePolicyResponse.getDefaultInstance()),
                new QueryHandler<>(ListRebalancePoliciesRequest.getDefaultInstance(), RebalancePolicyQueries::list));
    }

    private static QueryResult list(StoreView view, ListRebalancePoliciesRequest request, Check check) {
        String search = Filters.parseSearch(request.getSearch(), check);
        return RecordList.of(REBALANCE_POLICY, policy -> Filters.containsIgnoringCase(search, policy.getNamespace()))
                .respond(view, request, request.getPage(), ListRebalancePoliciesResponse.newBuilder(), check);
    }
}
