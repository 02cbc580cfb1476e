package io.omnirelay.cli.mesh;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.FailoverEpoch;
import io.meshkit.v1.GetReplicationStatusRequest;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationServiceGrpc;

/** Reads what a quorum knows about the regions. */
public final class Regions {
    private Regions() {}

    public static GetReplicationStatusResponse status(Session session) {
        return session.call(
                ReplicationServiceGrpc.getGetReplicationStatusMethod(),
                GetReplicationStatusRequest.getDefaultInstance());
    }

    /** The current one, which names the primary; the default if nothing is replicated. */
    public static FailoverEpoch epoch(Replication replication) {
        return replication.getEpochsCount() == 0
                ? FailoverEpoch.getDefaultInstance()
                : replication.getEpochsList().getLast();
    }

    /** How the quorum sees a region; the default if it does not know it. */
    static RegionStatus seen(GetReplicationStatusResponse status, String region) {
        return status.getRegionsList().stream()
                .filter(one -> one.getRegion().equals(region))
                .findFirst()
                .orElse(RegionStatus.getDefaultInstance());
    }

    static RegistryException notReplicated() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "this quorum takes part in no replication",
                "Make it the first region: omnirelay mesh replication start REGION");
    }
}
