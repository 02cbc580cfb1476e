package io.omnirelay.cli.doctor;

import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.RebalanceStatus;
import java.util.List;

/** Reports the namespaces whose shards are unserved or cannot be moved. */
public final class ShardChecks {
    private ShardChecks() {}

    public static List<Finding> check(List<RebalanceStatus> statuses) {
        List<Finding> warnings = statuses.stream()
                .filter(status -> status.getState() == RebalanceState.REBALANCE_STATE_FAILED)
                .map(status -> Check.SHARDS
                        .warning(
                                "namespace " + status.getNamespace(),
                                status.getDetail(),
                                "Compare the shards' owners and holders")
                        .withCommand("omnirelay mesh shards list --namespace " + status.getNamespace()))
                .toList();
        return warnings.isEmpty() ? List.of(Check.SHARDS.ok("quorum", "no namespace reports a failure")) : warnings;
    }
}
