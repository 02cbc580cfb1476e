package io.meshkit.server.discovery;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.validation.Check;

/** Creates the errors of service discovery. */
final class DiscoveryErrors {
    static final String CATALOG_FULL_HINT =
            "Remove or shrink some peers or service records, or increase the node's heap.";
    static final String FEWER_SERVICES_HINT = "Request fewer services at a time, with service=NAME.";

    private DiscoveryErrors() {}

    // Catalog

    static RegistryException regionStillCopying() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "this region cannot serve discovery, because it is still copying the primary's records",
                "Retry later or in another region. For details, run: omnirelay mesh replication status");
    }

    static RegistryException regionDiverged() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "this region cannot serve discovery, because its records have diverged from the primary's",
                "Retry in another region. For details, run: omnirelay mesh replication status");
    }

    static RegistryException catalogFull(String message) {
        return RegistryException.of(ErrorCode.LIMIT_EXCEEDED, message, CATALOG_FULL_HINT);
    }

    // Prometheus targets

    static RegistryException unknownParameter(String parameter) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "unknown query parameter: " + Check.quote(parameter),
                "Use service=NAME once for each service, or omit it to get all services.");
    }

    static RegistryException malformedServiceName(String value, IllegalArgumentException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "malformed service name: " + Check.quote(value),
                "URL-encode the name, and write % as %25.",
                cause);
    }

    static RegistryException peersTooLarge(long bytesMax) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED,
                "cannot list the Prometheus targets: the peer records of the requested services exceed "
                        + (bytesMax >> 20) + " MiB in total",
                FEWER_SERVICES_HINT);
    }

    static RegistryException levelNotServed() {
        return RegistryException.of(
                ErrorCode.NO_QUORUM,
                "the quorum has not reached feature level " + FeatureLevel.OLDEST_SERVED + " yet",
                "To see what it waits for, run: omnirelay quorum status");
    }
}
