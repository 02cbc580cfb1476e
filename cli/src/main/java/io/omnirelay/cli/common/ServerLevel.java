package io.omnirelay.cli.common;

import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumServiceGrpc;

/**
 * Whether the quorum is recent enough for this version. The CLI must check that, because an old server ignores the
 * fields of a request that it does not know, and reports success.
 */
public final class ServerLevel {
    private ServerLevel() {}

    /**
     * Asks the quorum.
     *
     * @throws io.meshkit.api.RegistryException PRECONDITION_FAILED if it is too old
     */
    static void requireSupported(CallerRights rights, MeshKitClient client, CallSettings settings) {
        int level = rights.caller().getFeatureLevel();
        if (level >= FeatureLevel.OLDEST_SERVED) {
            return;
        }
        if (!rights.mayCallForAllRecords(QuorumServiceGrpc.getGetQuorumStatusMethod())) {
            // A server that reports its level refuses by itself what that level does not allow.
            if (level == 0) {
                throw RegistryException.precondition(
                        "the quorum is too old for this command, which needs version "
                                + FeatureLevel.OLDEST_SERVED_VERSION + " or later",
                        "Upgrade the servers. Until then, use the omnirelay of their version.");
            }
            return;
        }
        GetQuorumStatusResponse status = client.call(
                QuorumServiceGrpc.getGetQuorumStatusMethod(), GetQuorumStatusRequest.getDefaultInstance(), settings);
        // A member of this version that reports no obstacle is starting, and makes calls wait by itself.
        boolean isStarting = status.getFeatureLevelMax() > FeatureLevel.OLDEST_SERVED
                && status.getTrouble().isEmpty();
        if (status.getFeatureLevel() < FeatureLevel.OLDEST_SERVED && !isStarting) {
            throw quorumTooOld(status);
        }
    }

    /** Throws if the member's version is too old to serve in one quorum with this version. */
    public static void requireRecentVersion(GetQuorumStatusResponse member) {
        if (member.getFeatureLevelMax() < FeatureLevel.OLDEST_SERVED) {
            throw quorumTooOld(member);
        }
    }

    /** Returns the error for a member whose version or feature level this version does not work with. */
    private static RegistryException quorumTooOld(GetQuorumStatusResponse status) {
        if (status.getFeatureLevelMax() > FeatureLevel.OLDEST_SERVED) {
            return RegistryException.precondition(
                    status.getTrouble(), "See the members and their versions with: omnirelay quorum status");
        }
        return RegistryException.precondition(
                "the quorum is too old for this command: " + status.getNode() + " runs version " + status.getVersion()
                        + " at feature level " + FeatureLevel.ofMember(status.getFeatureLevel()) + ", and level "
                        + FeatureLevel.OLDEST_SERVED + " is needed",
                status.getFeatureLevelMax() >= FeatureLevel.OLDEST_SERVED
                        ? "Once all members run this version or a later one, run: omnirelay quorum upgrade finalize"
                                + " --yes"
                        : "Stop all members and start them with this version, or upgrade them one release at a time to "
                                + FeatureLevel.OLDEST_SERVED_VERSION
                                + ". Until then, use the omnirelay of their version.");
    }
}
