package io.meshkit.server.xds;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;

/** Creates the errors that end an xDS stream. */
final class XdsErrors {
    private XdsErrors() {}

    static RegistryException malformedRequest() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the message is not a valid xDS discovery request",
                "Use version 3 of the xDS API.");
    }

    static RegistryException subscriptionTooLarge(int namesMax, int lengthMax) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the subscription exceeds the limit of " + namesMax + " resources per type, or of " + lengthMax
                        + " characters per resource name",
                "Subscribe to fewer resources, or use shorter names.");
    }

    static RegistryException stale() {
        return RegistryException.of(
                ErrorCode.NO_QUORUM,
                "this node cannot confirm with a majority of the members that its service data is current",
                "Connect to another node.");
    }

    static RegistryException shuttingDown() {
        return RegistryException.of(ErrorCode.NO_LEADER, "this node is shutting down", "Connect to another node.");
    }
}
