package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.PutServiceRequest;
import io.meshkit.v1.Service;

/**
 * Refuses a selector that consists of whitespace, which would match every record, before it enters the Raft log. The
 * state machine must keep accepting it, because earlier releases do. An empty selector cannot be told from an omitted
 * one.
 */
final class BlankSelectors {
    private BlankSelectors() {}

    /** @throws io.meshkit.api.RegistryException INVALID_REQUEST if the mutation has such a selector */
    static void check(Message request) {
        switch (request) {
            case GrantAccessRequest grant ->
                check("binding.labelSelector", grant.getBinding().getLabelSelector());
            case PutRebalancePolicyRequest put ->
                check("rebalancePolicy.peerSelector", put.getRebalancePolicy().getPeerSelector());
            case PutServiceRequest put -> {
                Service service = put.getService();
                check("service.labelSelector", service.getLabelSelector());
                for (int i = 0; i < service.getSubsetsCount(); i++) {
                    check(
                            "service.subsets[" + i + "].labelSelector",
                            service.getSubsets(i).getLabelSelector());
                }
            }
            default -> {}
        }
    }

    private static void check(String field, String selector) {
        if (!selector.isEmpty() && selector.isBlank()) {
            throw RegistryException.invalidField(
                    field,
                    field + " has only whitespace",
                    "Specify at least one condition, or omit it to match all labels.");
        }
    }
}
