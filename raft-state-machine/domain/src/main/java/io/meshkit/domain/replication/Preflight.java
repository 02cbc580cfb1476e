package io.meshkit.domain.replication;

import static io.meshkit.domain.clusters.ClusterKind.CLUSTER;

import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.Failover;
import io.meshkit.v1.PreflightCheck;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The safety checks that run before a region is promoted to primary, in both a dry run and a real promotion. For a
 * planned failover, the target must be a reachable, healthy follower that is not too far behind. For a forced one, the
 * old primary must be down or accept no writes, and no reachable follower may be ahead.
 *
 * @param regionStatuses the status of each region, as seen by the node that received the request
 *
 * <p>Some texts here become replicated data, and must keep the wording listed in {@code stored-texts.txt}.
 */
record Preflight(CommandContext context, Topology topology, List<RegionStatus> regionStatuses) {
    private static final String STATUS_COMMAND = "omnirelay mesh replication status";

    /**
     * Checks a planned failover to the target region.
     *
     * @param writePauseMaxMs the longest time for which writes may be paused, which also limits the target's lag
     */
    List<PreflightCheck> checkPlannedFailover(String target, long writePauseMaxMs) {
        RegionStatus status = status(target);
        Failover other = topology.record().getFailover();
        List<PreflightCheck> checks = new ArrayList<>();
        checks.add(
                topology.isFailingOver()
                        ? failed(
                                "failover",
                                "another failover to " + other.getTo() + " by " + other.getRequestedBy()
                                        + " is running",
                                "Wait until it ends. To see its progress, run: " + STATUS_COMMAND)
                        : passed("failover", "no other is running"));
        checks.add(checkClusterState(target));
        if (!status.getReachable()) {
            checks.add(failed(
                    "reachable",
                    target + " does not answer: " + status.getProblem(),
                    "Restore the connection between the regions, or promote another region."));
            return checks;
        }
        String healthProblem = status.getState().getTrouble();
        checks.add(passed("reachable", target + " has a majority and answers"));
        checks.add(checkRole(target, status.getState().getRole()));
        checks.add(
                healthProblem.isEmpty()
                        ? passed("health", target + " reports no trouble")
                        : failed("health", healthProblem, "Fix that problem first."));
        checks.add(checkLag(status, writePauseMaxMs));
        return checks;
    }

    /**
     * Checks the forced promotion of this region. The "loss" check always passes, and only reports what may be lost.
     */
    List<PreflightCheck> checkForcedFailover() {
        RegionRow row = context.region().row();
        RegionStatus primary = status(topology.primary());
        String lossDescription = "the last known lag is " + formatLag(status(row.getName()));
        if (!primary.hasState()) {
            lossDescription = "the lag is unknown: " + topology.primary() + " has not answered since this node started";
        } else if (!primary.getReachable()) {
            lossDescription += "; " + topology.primary() + " last answered "
                    + formatSeconds(Times.ms(primary.getSilentFor())) + " ago, and all that it took since is lost";
        }
        return List.of(
                checkRole(row.getName(), row.getRole()),
                checkPrimaryDown(primary),
                checkNoneAhead(row),
                passed("loss", lossDescription));
    }

    private PreflightCheck checkPrimaryDown(RegionStatus primary) {
        RegionState state = primary.getState();
        // The primary rejects this region's certificate or permissions. It is therefore running, and may be accepting
        // writes.
        if (primary.getRefuses()) {
            return failed(
                    "primary",
                    topology.primary() + " is still running: " + primary.getProblem(),
                    "Restore the connection between the regions, or stop the primary's nodes first.");
        }
        if (!primary.getReachable()) {
            return passed("primary", topology.primary() + " does not answer");
        }
        // A primary is fenced if an operator has blocked its client writes.
        return state.getRole() == RegionRole.REGION_ROLE_PRIMARY
                        && !state.getReplication().getFenced()
                ? failed(
                        "primary",
                        topology.primary() + " is reachable and still accepts writes",
                        "Promote without --force, which loses no data, or first run at the primary:"
                                + " omnirelay mesh replication fence")
                : passed("primary", topology.primary() + " takes no writes");
    }

    /**
     * Fails if another region was already promoted (each failover starts a higher epoch), or if a reachable follower
     * has changes that this region lacks.
     *
     * @param row this region's replication state
     */
    private PreflightCheck checkNoneAhead(RegionRow row) {
        for (RegionStatus other : regionStatuses) {
            RegionState state = other.getState();
            Topology otherTopology = new Topology(state.getReplication());
            if (otherTopology.epoch() > topology.epoch()
                    && (status(otherTopology.primary()).getReachable() && other.getReachable())) {
                return failed(
                        "others",
                        otherTopology.primary() + " has already been promoted, in epoch " + otherTopology.epoch(),
                        "To see the current roles, run: " + STATUS_COMMAND);
            }
            if (other.getReachable()
                    && state.getRole() == RegionRole.REGION_ROLE_FOLLOWER
                    && state.getPosition().getSequence() > row.getPosition().getSequence()) {
                return failed(
                        "others",
                        other.getRegion() + " has changes that " + row.getName() + " lacks",
                        "Retry after they have been copied, or promote " + other.getRegion() + ".");
            }
        }
        return passed("others", "no follower that answers is ahead");
    }

    private static PreflightCheck checkRole(String region, RegionRole role) {
        return switch (role) {
            case REGION_ROLE_FOLLOWER -> passed("role", region + " is a follower");
            case REGION_ROLE_BACKFILLING ->
                failed(
                        "role",
                        region + " is still copying the records",
                        "Wait until it is a follower. To check, run: " + STATUS_COMMAND);
            case REGION_ROLE_INVALIDATED ->
                failed(
                        "role",
                        region + " is invalidated: it has not rejoined replication since an earlier failover",
                        "First run: omnirelay mesh replication rejoin " + region);
            case REGION_ROLE_PRIMARY, REGION_ROLE_UNSPECIFIED, UNRECOGNIZED ->
                failed("role", region + " is not a follower", "To see the current roles, run: " + STATUS_COMMAND);
        };
    }

    /** Fails if the region's cluster record, which has the same id as the region, is draining or in maintenance. */
    private PreflightCheck checkClusterState(String target) {
        ClusterState state = cluster(target).getState();
        return ClusterKind.isOutOfService(state)
                ? failed(
                        "descriptor",
                        "cluster " + target + " is draining or in maintenance",
                        "First set its state to passive with: omnirelay mesh clusters update " + target
                                + " --state passive --ticket TICKET")
                : passed("descriptor", "cluster " + target + " is in service");
    }

    /**
     * Checks the target's lag against the smallest of the longest write pause and both regions' configured maximum
     * lags.
     */
    private PreflightCheck checkLag(RegionStatus target, long writePauseMaxMs) {
        long maxMs = Stream.of(topology.primary(), target.getRegion())
                .mapToLong(id -> Times.ms(cluster(id).getFailoverPolicy().getMaxLag()))
                .filter(ms -> ms > 0)
                .reduce(writePauseMaxMs, Math::min);
        String finding =
                target.getRegion() + " is behind by " + formatLag(target) + " of " + formatSeconds(maxMs) + " allowed";
        return Times.ms(target.getLag()) <= maxMs
                ? passed("lag", finding)
                : failed(
                        "lag",
                        target.getRegion() + " is " + formatSeconds(Times.ms(target.getLag())) + " ("
                                + target.getLagRecords() + " records) behind the primary, but the limit is "
                                + formatSeconds(maxMs),
                        "Wait until it has caught up. The limit is the maximum write pause, or the maximum"
                                + " lag in the clusters' failover policies if that is lower.");
    }

    private Cluster cluster(String id) {
        return Objects.requireNonNullElse(CLUSTER.get(context.view(), CLUSTER.ref(id)), Cluster.getDefaultInstance());
    }

    private RegionStatus status(String region) {
        return RegionSteps.find(regionStatuses, region);
    }

    private static String formatLag(RegionStatus status) {
        return status.getLagRecords() + " records, " + formatSeconds(Times.ms(status.getLag()));
    }

    private static String formatSeconds(long ms) {
        return ms / 1000 + "." + ms % 1000 / 100 + " s";
    }

    private static PreflightCheck passed(String name, String finding) {
        return PreflightCheck.newBuilder()
                .setName(name)
                .setPassed(true)
                .setFound(finding)
                .build();
    }

    private static PreflightCheck failed(String name, String finding, String hint) {
        return PreflightCheck.newBuilder()
                .setName(name)
                .setFound(finding)
                .setHint(hint)
                .build();
    }
}
