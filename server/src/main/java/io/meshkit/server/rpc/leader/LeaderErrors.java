package io.meshkit.server.rpc.leader;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.rpc.waiting.Waits;

/** Creates the errors for requests that must go through the leader. */
final class LeaderErrors {
    private LeaderErrors() {}

    static RegistryException leaderChanged() {
        return RegistryException.of(
                ErrorCode.LEADERSHIP_LOST, "the leader changed while the request was in progress", Waits.RETRY_HINT);
    }

    static RegistryException noLeader() {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.NO_LEADER,
                        "no leader is known",
                        "Check that a majority of the members are running and can reach each other:"
                                + " omnirelay quorum status")
                .setRetryDelay(RegistryException.millis(500))
                .build());
    }
}
