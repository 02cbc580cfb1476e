package io.omnirelay.cli.ops.regions;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.Failover;
import io.meshkit.v1.FailoverEpoch;
import io.meshkit.v1.FailoverStep;
import io.meshkit.v1.GetReplicationStatusRequest;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.ListRegionsRequest;
import io.meshkit.v1.ListRegionsResponse;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.ops.CommandHint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Helpers that fetch and interpret a quorum's replication status. A region is a quorum that takes part in replication,
 * as the primary or as a follower.
 */
public final class ReplicationStatuses {

    private ReplicationStatuses() {}

    /** Fetches the status of all regions. The response's {@code own} field is the state of the queried quorum. */
    public static GetReplicationStatusResponse status(Session session) {
        return session.call(
                ReplicationServiceGrpc.getGetReplicationStatusMethod(),
                GetReplicationStatusRequest.getDefaultInstance());
    }

    public static ListRegionsResponse list(Session session, Duration timeout) {
        return session.client()
                .call(
                        ReplicationServiceGrpc.getListRegionsMethod(),
                        ListRegionsRequest.getDefaultInstance(),
                        session.settings().withDeadline(timeout));
    }

    public static ListRegionsResponse list(Session session) {
        return list(session, session.settings().deadline());
    }

    /** Returns the current failover epoch, which names the primary, or the default instance without replication. */
    public static FailoverEpoch currentEpoch(Replication replication) {
        return replication.getEpochsCount() == 0
                ? FailoverEpoch.getDefaultInstance()
                : replication.getEpochsList().getLast();
    }

    /** Returns the status of a region as the queried quorum reports it, or the default instance if it is unknown. */
    static RegionStatus statusOf(GetReplicationStatusResponse status, String region) {
        return status.getRegionsList().stream()
                .filter(regionStatus -> regionStatus.getRegion().equals(region))
                .findFirst()
                .orElse(RegionStatus.getDefaultInstance());
    }

    public static RegistryException notReplicated() {
        return RegistryException.precondition(
                "replication between regions is not set up on this quorum",
                "To start it with this quorum as the primary, run: omnirelay mesh replication start REGION");
    }

    public static boolean isInProgress(Failover failover) {
        return failover.getStep() == FailoverStep.FAILOVER_STEP_WRITES_STOPPED
                || failover.getStep() == FailoverStep.FAILOVER_STEP_HANDED_OVER;
    }

    /**
     * Returns a message for each problem that needs an operator's attention. A region is invalidated if a forced
     * failover has superseded it, and a state's {@code trouble} is the problem that the region itself reports.
     */
    public static List<CommandHint> warnings(GetReplicationStatusResponse status) {
        List<CommandHint> warnings = new ArrayList<>();

        for (RegionStatus region : status.getRegionsList()) {
            String name = region.getRegion();
            RegionState state = region.getState();

            if (!region.getReachable()) {
                warnings.add(CommandHint.ofServerText(name + " does not answer: " + region.getProblem()));
            } else if (state.getRole() == RegionRole.REGION_ROLE_INVALIDATED) {
                warnings.add(new CommandHint(
                        name + " is invalidated: it stopped replicating because it has "
                                + formatChangeCount(state.getLostRecords())
                                + " that the primary lacks. To move such changes to a file and follow the primary, run",
                        "omnirelay mesh replication rejoin " + name));
            } else if (!state.getTrouble().isEmpty()) {
                warnings.add(CommandHint.ofServerText(
                        (state.getTrouble().startsWith(name + " ") ? "" : name + ": ") + state.getTrouble()));
            } else if (state.getRole() == RegionRole.REGION_ROLE_BACKFILLING) {
                warnings.add(
                        CommandHint.withoutCommand(name + " is still copying the records, and cannot take over yet"));
            } else if (state.getRole() == RegionRole.REGION_ROLE_UNSPECIFIED) {
                warnings.add(CommandHint.withoutCommand(name
                        + " is not following the primary, and receives no changes. Add it again with"
                        + " omnirelay mesh replication add " + name + " --from-context FILE, or remove it with"
                        + " omnirelay mesh replication remove " + name));
            }
        }
        if (statusOf(status, status.getOwn().getRegion()).getRegion().isEmpty()) {
            warnings.add(new CommandHint(
                    status.getOwn().getRegion()
                            + " was removed from replication, and is read-only. To use it as an independent"
                            + " quorum, run",
                    "omnirelay mesh replication leave"));
        }
        if (status.getOwn().getReplication().getFenced()) {
            warnings.add(new CommandHint(
                    "writes are fenced (blocked by an operator). To allow them again, run",
                    "omnirelay mesh replication unfence"));
        }
        // Drift is a cluster record that contradicts its region's role.
        status.getDriftList().forEach(drift -> warnings.add(CommandHint.withoutCommand(drift)));
        return warnings;
    }

    public static String formatChangeCount(long count) {
        return count + (count == 1 ? " change" : " changes");
    }
}
