package io.omnirelay.cli.mesh.shards;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.RebalancePlan;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The errors for a rebalance plan that cannot be found or is ambiguous. */
final class PlanErrors {
    private PlanErrors() {}

    static RegistryException notFound(String planId) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "rebalance plan " + planId + " not found",
                "To list the plans, run: omnirelay mesh shards rebalance list");
    }

    static RegistryException noneOpen(@Nullable String namespace) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "there is no unfinished rebalance plan" + (namespace == null ? "" : " in namespace " + namespace),
                "To list finished plans, run omnirelay mesh shards rebalance list. To create a plan, run:"
                        + " omnirelay mesh shards rebalance plan NAMESPACE");
    }

    static RegistryException severalOpen(List<RebalancePlan> plans) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "there are several unfinished rebalance plans: "
                        + plans.stream().map(RebalancePlan::getId).collect(Collectors.joining(", ")),
                "Specify one of them.");
    }
}
