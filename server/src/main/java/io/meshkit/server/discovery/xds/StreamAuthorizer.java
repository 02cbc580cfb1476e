package io.meshkit.server.discovery.xds;

import io.meshkit.domain.services.ServiceKind;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.security.access.Revalidation;
import io.meshkit.v1.Service;

/**
 * Authorizes one xDS stream for as long as it is open, because the client's permissions may change or expire. It
 * decides which services the client may resolve. Not thread-safe.
 */
final class StreamAuthorizer {
    private final String principal = Principal.current().name();
    /** Reevaluates the permissions of the gRPC call during which this object is created. */
    private final Revalidation revalidation = Revalidation.current();

    String principal() {
        return principal;
    }

    /**
     * Rechecks the permissions.
     *
     * @return true if the set of allowed services may have changed
     * @throws RegistryException if no service is allowed; the stream then ends, and the client retains its last
     *     resources
     */
    boolean recheck() {
        return revalidation.check();
    }

    /** Returns true if the service was allowed at the last check. */
    boolean allows(Service service) {
        return revalidation.allows(ServiceKind.SERVICE.refOf(service), service);
    }
}
