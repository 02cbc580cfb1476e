package io.omnirelay.cli.doctor;

import com.google.protobuf.util.Timestamps;
import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.RebalanceStatus;
import io.omnirelay.cli.mesh.tables.RebalanceTexts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Reports the namespaces whose shards are unserved or cannot be moved, or whose workers fail to start them. */
public final class ShardChecks {
    /** The registry waits much longer for a release, but the application has probably stopped serving the shard. */
    private static final long SLOW_RELEASE_MS = 60_000;

    private ShardChecks() {}

    /** Checks the statuses at the registry's time, in Unix ms, which is asked for only if it matters. */
    public static List<Finding> check(List<RebalanceStatus> statuses, LongSupplier nowMs) {
        List<Finding> warnings = new ArrayList<>();
        for (RebalanceStatus status : statuses) {
            if (status.getState() == RebalanceState.REBALANCE_STATE_FAILED || status.getFailingNodeIdsCount() > 0) {
                warnings.add(warning(status));
            } else if (status.hasOldestRelease()
                    && nowMs.getAsLong()
                                    - Timestamps.toMillis(
                                            status.getOldestRelease().getSince())
                            > SLOW_RELEASE_MS) {
                warnings.add(DoctorCheck.SHARDS
                        .warning(
                                "namespace " + status.getNamespace(),
                                RebalanceTexts.describe(status.getOldestRelease()),
                                "Check that worker's log, and stop it if it cannot release its shards")
                        .withCommand("omnirelay mesh shards list --namespace " + status.getNamespace()));
            }
        }
        return warnings.isEmpty()
                ? List.of(DoctorCheck.SHARDS.ok("quorum", "no namespace reports a failure"))
                : warnings;
    }

    private static Finding warning(RebalanceStatus status) {
        String subject = "namespace " + status.getNamespace();
        return status.getFailingNodeIdsCount() > 0
                ? DoctorCheck.SHARDS
                        .warning(subject, status.getDetail(), "Repair or stop the workers that are failing")
                        .withCommand("omnirelay mesh workers list --namespace " + status.getNamespace())
                : DoctorCheck.SHARDS
                        .warning(subject, status.getDetail(), "Compare the shards' owners and holders")
                        .withCommand("omnirelay mesh shards list --namespace " + status.getNamespace());
    }
}
