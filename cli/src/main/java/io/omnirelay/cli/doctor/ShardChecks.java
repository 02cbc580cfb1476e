package io.omnirelay.cli.doctor;

import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.RebalanceStatus;
import java.util.List;

/** Reports the namespaces whose shards are unserved or cannot be moved, or whose workers fail to start them. */
public final class ShardChecks {
    private ShardChecks() {}

    public static List<Finding> check(List<RebalanceStatus> statuses) {
        List<Finding> warnings = statuses.stream()
                .filter(status -> status.getState() == RebalanceState.REBALANCE_STATE_FAILED
                        || status.getFailingNodeIdsCount() > 0)
                .map(ShardChecks::warning)
                .toList();
        return warnings.isEmpty() ? List.of(Check.SHARDS.ok("quorum", "no namespace reports a failure")) : warnings;
    }

    private static Finding warning(RebalanceStatus status) {
        String subject = "namespace " + status.getNamespace();
        return status.getFailingNodeIdsCount() > 0
                ? Check.SHARDS
                        .warning(subject, status.getDetail(), "Repair or stop the workers that are failing")
                        .withCommand("omnirelay mesh workers list --namespace " + status.getNamespace())
                : Check.SHARDS
                        .warning(subject, status.getDetail(), "Compare the shards' owners and holders")
                        .withCommand("omnirelay mesh shards list --namespace " + status.getNamespace());
    }
}
