package io.omnirelay.cli.common;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.QuorumServiceGrpc;

/**
 * Whether the quorum is recent enough for this version. The CLI must check that, because an old server ignores the
 * fields of a request that it does not know, and reports success.
 */
public enum ServerLevel {
    SUPPORTED,
    /** The server has not reported a sufficient level, and the caller may not read its status. */
    UNKNOWN;

    /**
     * Asks the quorum.
     *
     * @throws io.meshkit.api.RegistryException PRECONDITION_FAILED if it is too old
     */
    static ServerLevel of(CallerRights rights, MeshKitClient client, CallSettings settings) {
        if (rights.caller().getFeatureLevel() >= FeatureLevel.OLDEST_SERVED) {
            return SUPPORTED;
        }
        if (!rights.mayCallForAllRecords(QuorumServiceGrpc.getGetQuorumStatusMethod())) {
            return UNKNOWN;
        }
        GetQuorumStatusResponse status = client.call(
                QuorumServiceGrpc.getGetQuorumStatusMethod(), GetQuorumStatusRequest.getDefaultInstance(), settings);
        // A member of this version that reports no obstacle is starting, and makes calls wait by itself.
        boolean isStarting = status.getFeatureLevelMax() > FeatureLevel.OLDEST_SERVED
                && status.getTrouble().isEmpty();
        if (status.getFeatureLevel() < FeatureLevel.OLDEST_SERVED && !isStarting) {
            throw quorumTooOld(status);
        }
        return SUPPORTED;
    }

    /** Throws if the member's version is too old to serve in one quorum with this version. */
    public static void requireRecentVersion(GetQuorumStatusResponse member) {
        if (member.getFeatureLevelMax() < FeatureLevel.OLDEST_SERVED) {
            throw quorumTooOld(member);
        }
    }

    /** Returns true for a binding, or a request for one, that an old server would store without its restriction. */
    static boolean isRestrictedGrant(Message message) {
        return switch (message) {
            case Binding binding -> binding.getLocksCount() + binding.getPeerRolesCount() > 0;
            case GrantAccessRequest grant -> isRestrictedGrant(grant.getBinding());
            default -> false;
        };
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
