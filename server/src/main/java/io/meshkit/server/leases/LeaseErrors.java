package io.meshkit.server.leases;

import static io.meshkit.server.rpc.validation.RequestErrors.invalid;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.DomainLimits;

/** Creates the errors of the lease RPCs. */
final class LeaseErrors {
    private LeaseErrors() {}

    static RegistryException notManagingLeases() {
        return RegistryException.of(
                ErrorCode.NO_LEADER,
                "leases are temporarily unavailable on this node while the leadership changes",
                "Retry in a moment.");
    }

    static RegistryException invalidReleaseReason(String reason, int max) {
        return invalid(
                "reason",
                reason.isBlank()
                        ? "releasing the mass-expiry guard requires a reason"
                        : "the reason has " + reason.length() + " characters, but the limit is " + max,
                "Give a short reason for letting the peers expire.");
    }

    static RegistryException invalidIdCount(int count) {
        return invalid(
                "ids",
                "the request has " + count + " lease ids",
                "Specify 1 to " + DomainLimits.LEASES_PER_CALL_MAX + " lease ids per call.");
    }

    static RegistryException invalidId(long id) {
        return invalid(
                "ids",
                id + " is not a valid lease id",
                "Use the lease id that the registration or the election campaign returned.");
    }
}
