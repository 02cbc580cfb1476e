package io.omnirelay.cli.mesh.clusters;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.PreflightCheck;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionState;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The errors of the {@code mesh clusters} and {@code mesh replication} commands. */
final class ClusterErrors {
    private ClusterErrors() {}

    static RegistryException pauseWithoutPlannedFailover() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--pause-max applies only to a planned failover to a region",
                "Remove the option if you promote a cluster or use --force. Otherwise, check the region's name.");
    }

    static RegistryException demotionForRegion() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--from applies only to the promotion of a cluster, not of a region",
                "Remove the option.");
    }

    static RegistryException emergencyForRegion(String region) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--emergency applies only to clusters, but " + region + " is a region",
                "Remove the option for a failover without data loss; if the primary is down, use --force.");
    }

    static RegistryException primaryUnreachable(RegistryException cause) {
        return RegistryException.of(
                ErrorCode.NO_QUORUM,
                "the primary region is unavailable: " + cause.detail().getMessage(),
                "A planned failover needs the primary. If it is down, use --force --dry-run to see which writes"
                        + " a forced failover may lose.",
                cause);
    }

    static RegistryException noFormerPrimary(String primary) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "there is no region to fail back to: " + primary + " has always been the primary",
                "To promote another region, run: omnirelay mesh clusters promote REGION --reason TEXT --ticket TICKET");
    }

    static RegistryException preflightFailed(String region, List<PreflightCheck> failedChecks) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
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

    static RegistryException regionNotFound(String name, List<Region> regions) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "region " + name + " not found",
                "Specify one of: " + regions.stream().map(Region::getName).collect(Collectors.joining(", ")) + ".");
    }

    static RegistryException regionLookupFailed(String name, Path clientYaml, RegistryException cause) {
        return RegistryException.of(
                ErrorCode.NO_QUORUM,
                "failed to get the address of region " + name + " from the quorum in " + clientYaml + ": "
                        + cause.detail().getMessage(),
                "Specify the client.yaml of " + name + " with --context.",
                cause);
    }

    static RegistryException severalRegionsWithLostChanges(List<String> regions) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "REGION is required, because several regions are unreachable or invalidated: "
                        + String.join(" and ", regions),
                "Check each for lost writes with: omnirelay mesh replication lost REGION");
    }

    static RegistryException lostChangesIncomplete(RegionState region, long savedCount) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot rejoin " + region.getRegion() + ": rejoining discards the changes that the primary lacks,"
                        + " and only " + savedCount + " of " + region.getLostRecords()
                        + " could be saved from the region's history",
                "Nothing was discarded. Run omnirelay mesh export with that region's client.yaml as --context, then"
                        + " repeat this command with --incomplete.");
    }
}
