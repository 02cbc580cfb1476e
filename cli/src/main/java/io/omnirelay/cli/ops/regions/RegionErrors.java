package io.omnirelay.cli.ops.regions;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.Failover;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.Replication;

/** The errors of setting up replication between regions, and of failing over. */
final class RegionErrors {
    private RegionErrors() {}

    // Setting up replication

    static RegistryException notReplicated() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "replication between regions is not set up on this quorum",
                "To start it with this quorum as the primary, run: omnirelay mesh replication start REGION");
    }

    static RegistryException inAnotherReplication(RegionState follower) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the quorum to add is already the region " + follower.getRegion()
                        + " of another replication group, whose primary is "
                        + Regions.currentEpoch(follower.getReplication()).getRegion(),
                "A quorum can belong to only one replication group."
                        + " First run, with that quorum's context: omnirelay mesh replication leave");
    }

    static RegistryException addedUnderAnotherName(String name, RegionState follower) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot add region " + name + ": the quorum in --from-context is already the region "
                        + follower.getRegion(),
                "Set --from-context to the client.yaml of the quorum that should become " + name + ".");
    }

    static RegistryException noReplicationCertificate(String name) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the quorum of " + name + " has no certificate for connecting to other regions",
                "Create one with `omnirelay quorum link`, or set replication.certificate; then restart its nodes.");
    }

    static RegistryException unreachable(String problem) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                problem,
                "The region was added and keeps retrying. Each quorum must trust the other (omnirelay quorum link"
                        + " --trust), and reach it at the addresses in its client.yaml. Fix that, then repeat"
                        + " this command.");
    }

    // Failover

    static RegistryException failoverOutcomeUnknown(PromoteRegionRequest request) {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "the outcome of the failover to " + request.getRegion() + " is not known yet",
                "The failover continues without this command. To see its outcome, run: omnirelay mesh replication"
                        + " status\nTo wait again, run omnirelay mesh clusters promote " + request.getRegion()
                        + " --reason TEXT --ticket TICKET, with the same options as before."
                        + " Do not repeat failback, which would reverse a completed failover.");
    }

    static RegistryException failoverAborted(Failover failover) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the failover was aborted: " + failover.getTo() + " did not catch up in time; " + failover.getFrom()
                        + " stays the primary",
                "Nothing was lost. See `omnirelay mesh replication status`, or allow more time with --pause-max.");
    }

    static RegistryException failoverSuperseded(Replication replication) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "another failover has happened since this one started; "
                        + Regions.currentEpoch(replication).getRegion() + " is the primary in epoch "
                        + Regions.currentEpoch(replication).getEpoch(),
                "To see both failovers, run: omnirelay mesh audit list --kind replication");
    }
}
