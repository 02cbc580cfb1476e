package io.meshkit.server.rpc.leader;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.rpc.waiting.Waits;
import io.meshkit.v1.ErrorDetail;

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

    static ErrorDetail storedResponsesExceeded(String principal, long bytesMax, long retryMs) {
        return RegistryException.detail(
                        ErrorCode.OVERLOADED,
                        principal + " has exceeded its hourly limit of " + (bytesMax >> 20)
                                + " MiB for responses that are stored to deduplicate retries",
                        "Retry in the next hour, and avoid mutations that change nothing but return large responses."
                                + " To store responses more compactly, upgrade all members, then"
                                + " run: omnirelay quorum upgrade finalize")
                .setRetryDelay(RegistryException.millis(retryMs))
                .build();
    }
}
