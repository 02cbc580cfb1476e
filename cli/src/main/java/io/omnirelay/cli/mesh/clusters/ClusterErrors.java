package io.omnirelay.cli.mesh.clusters;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.PreflightCheck;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The errors of the {@code mesh clusters} and {@code mesh replication} commands. */
final class ClusterErrors {
    private ClusterErrors() {}

    static RegistryException primaryUnreachable(RegistryException cause) {
        return RegistryException.of(
                ErrorCode.NO_QUORUM,
                "the primary region is unavailable: " + cause.detail().getMessage(),
                "A planned failover needs the primary. If it is down, use --force --dry-run to see which writes"
                        + " a forced failover may lose.",
                cause);
    }

    static RegistryException preflightFailed(String region, List<PreflightCheck> failedChecks) {
        return RegistryException.precondition(
                region + " cannot be promoted:" + listByCheck(failedChecks, PreflightCheck::getFound),
                failedChecks.size() == 1
                        ? failedChecks.getFirst().getHint()
                        : "Resolve each failed check:" + listByCheck(failedChecks, PreflightCheck::getHint));
    }

    /** Labels the texts of several checks with their names, so that a reader can match findings and hints. */
    private static String listByCheck(List<PreflightCheck> checks, Function<PreflightCheck, String> text) {
        return checks.stream()
                .map(check -> (checks.size() == 1 ? " " : "\n  " + check.getName() + ": ") + text.apply(check))
                .collect(Collectors.joining());
    }
}
