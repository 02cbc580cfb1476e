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

    static RegistryException tooManyResources(int max) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the xDS subscription exceeds the limit of " + max + " resources per type",
                "Subscribe to fewer resources.");
    }

    static RegistryException resourceNameTooLong(int max) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED,
                "a resource name in the xDS subscription exceeds the limit of " + max + " characters",
                "Use shorter names.");
    }

    static RegistryException stale() {
        return RegistryException.of(
                ErrorCode.NO_QUORUM,
                "this node cannot confirm with a majority of the members that its service data is current",
                "Connect to another node. If all nodes report this, run: omnirelay quorum status");
    }

    static RegistryException shuttingDown() {
        return RegistryException.of(ErrorCode.NO_LEADER, "this node is shutting down", "Connect to another node.");
    }
}
