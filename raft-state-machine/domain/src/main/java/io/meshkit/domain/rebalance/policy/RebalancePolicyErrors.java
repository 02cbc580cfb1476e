package io.meshkit.domain.rebalance.policy;

import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MaintenanceWindow;
import io.meshkit.v1.RebalancePolicy;
import java.util.Collection;

/** The errors of invalid rebalance policies. */
final class RebalancePolicyErrors {
    private RebalancePolicyErrors() {}

    static ErrorDetail invalidWindowStart(String field, MaintenanceWindow window) {
        return Errors.invalid(
                field + ".start",
                "invalid start time " + Check.quote(window.getStart()) + " for a maintenance window",
                "Use HH:MM in UTC, such as 02:30.");
    }

    static ErrorDetail peerFilterWithWorkers(String field) {
        return Errors.invalid(
                field,
                field + " is set, but the policy assigns shards to workers, not to peers",
                "Set owners to PEERS (--owners peers in the CLI), or omit this field.");
    }

    static ErrorDetail preferredAndExcluded(Collection<String> nodes) {
        return Errors.invalid(
                "rebalancePolicy.preferredNodes",
                "these peers are both preferred and excluded: " + String.join(", ", nodes),
                "Put each peer in only one of the two lists.");
    }

    static ErrorDetail nodeLimitAboveTotal(RebalancePolicy policy) {
        return Errors.invalid(
                "rebalancePolicy.inFlightPerNodeMax",
                "the limit of " + policy.getInFlightPerNodeMax()
                        + " concurrent moves per peer exceeds the total limit of " + policy.getInFlightMax(),
                "Lower inFlightPerNodeMax, or raise inFlightMax.");
    }
}
