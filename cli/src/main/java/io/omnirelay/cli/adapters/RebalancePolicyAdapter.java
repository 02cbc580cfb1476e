package io.omnirelay.cli.adapters;

import com.google.protobuf.Message;
import io.meshkit.domain.rebalance.policy.RebalancePolicyKind;
import io.meshkit.v1.ClusterChoice;
import io.meshkit.v1.DeleteRebalancePolicyRequest;
import io.meshkit.v1.GetRebalancePolicyRequest;
import io.meshkit.v1.ListRebalancePoliciesRequest;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.RebalancePolicy;
import java.util.Set;

/** Imports rebalance policies for {@code mesh import} and {@code mesh apply}. */
final class RebalancePolicyAdapter extends RecordAdapter {
    RebalancePolicyAdapter() {
        super(
                RebalancePolicyKind.REBALANCE_POLICY,
                "rebalancePolicies",
                "rebalance policy",
                PutRebalancePolicyRequest.getDefaultInstance(),
                GetRebalancePolicyRequest.getDefaultInstance(),
                ListRebalancePoliciesRequest.getDefaultInstance(),
                DeleteRebalancePolicyRequest.getDefaultInstance());
    }

    /** A file without a choice of clusters keeps the stored one, as it does in the registry. */
    @Override
    public Message normalized(Message record, Message stored, Set<String> autoBalancedNamespaces) {
        RebalancePolicy policy = (RebalancePolicy) record;
        return policy.getClusters() == ClusterChoice.CLUSTER_CHOICE_UNSPECIFIED
                ? policy.toBuilder()
                        .setClustersValue(((RebalancePolicy) stored).getClustersValue())
                        .build()
                : policy;
    }
}
