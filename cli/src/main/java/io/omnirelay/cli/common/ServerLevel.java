package io.omnirelay.cli.common;

import com.google.protobuf.Message;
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
    /** The server runs 0.6.0 or earlier, and the caller may not read its feature level. */
    UNKNOWN;

    /**
     * Asks the quorum.
     *
     * @throws io.meshkit.api.RegistryException PRECONDITION_FAILED if it is too old
     */
    static ServerLevel of(CallerRights rights, MeshKitClient client, CallSettings settings) {
        // Such a server refuses calls by itself while the level is too low.
        if (rights.caller().getFeatureLevelMax() > FeatureLevel.OLDEST_SERVED) {
            return SUPPORTED;
        }
        if (!rights.mayCallForAllRecords(QuorumServiceGrpc.getGetQuorumStatusMethod())) {
            return UNKNOWN;
        }
        GetQuorumStatusResponse status = client.call(
                QuorumServiceGrpc.getGetQuorumStatusMethod(), GetQuorumStatusRequest.getDefaultInstance(), settings);
        if (status.getFeatureLevel() < FeatureLevel.OLDEST_SERVED) {
            throw CommonErrors.quorumTooOld(status);
        }
        return SUPPORTED;
    }

    /** Throws if the member's version is too old to serve in one quorum with this version. */
    public static void requireRecentVersion(GetQuorumStatusResponse member) {
        if (member.getFeatureLevelMax() < FeatureLevel.OLDEST_SERVED) {
            throw CommonErrors.quorumTooOld(member);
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
}
