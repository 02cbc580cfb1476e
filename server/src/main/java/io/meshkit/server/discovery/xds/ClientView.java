package io.meshkit.server.discovery.xds;

import com.google.protobuf.ByteString;
import io.meshkit.domain.services.Location;
import io.meshkit.v1.Service;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The xDS resources as one client sees them: only the services that it is authorized to resolve, tailored to its
 * locality and its TLS files.
 *
 * @param services the resources of all services, sorted by name
 * @param isAllowed whether the client may resolve a service
 * @param location the client's region and zone
 * @param ignoresEmptyEndpoints whether the client keeps calling its last peers when a cluster becomes empty
 */
record ClientView(
        Map<String, ServiceResources> services,
        Predicate<Service> isAllowed,
        Location location,
        ClientSecrets secrets,
        boolean ignoresEmptyEndpoints) {
    ClientView withServices(Map<String, ServiceResources> newServices) {
        return new ClientView(newServices, isAllowed, location, secrets, ignoresEmptyEndpoints);
    }

    @Nullable
    EncodedResource get(ResourceType type, String name) {
        // ALL_ROUTES is one route configuration for all services. Concatenating encoded protobuf messages merges them,
        // which adds each service's virtual host.
        if (type == ResourceType.ROUTES && name.equals(ResourceNames.ALL_ROUTES)) {
            return EncodedResource.of(
                    type,
                    name,
                    allowedServices()
                            .map(ServiceResources::hostByName)
                            .reduce(EnvoyRoutes.emptyRouteConfiguration(name), ByteString::concat));
        }
        ServiceResources service = services.get(ResourceNames.serviceOf(name));
        if (service == null || !isAllowed.test(service.service())) {
            return null;
        }
        return type == ResourceType.ENDPOINTS && ignoresEmptyEndpoints && service.lacksPeers(name)
                ? EncodedResource.of(type, name, EnvoyClusters.unreachableEndpoint(name))
                : service.get(type, name, location, secrets);
    }

    /**
     * Returns an empty resource in place of missing endpoints or routes, or null for other types. If missing endpoints
     * or routes were simply omitted, clients would keep stale ones, or Envoy would keep waiting.
     */
    static @Nullable EncodedResource empty(ResourceType type, String name) {
        return switch (type) {
            case CLUSTER, LISTENER -> null;
            case ENDPOINTS -> EncodedResource.of(type, name, EnvoyClusters.endpoints(name, List.of()));
            case ROUTES -> EncodedResource.of(type, name, EnvoyRoutes.emptyRouteConfiguration(name));
        };
    }

    boolean lacksPeers(String cluster) {
        ServiceResources service = services.get(ResourceNames.serviceOf(cluster));
        return service != null && service.lacksPeers(cluster);
    }

    Stream<String> clusters() {
        return allowedServices().flatMap(service -> service.names(ResourceType.CLUSTER).stream());
    }

    Stream<ServiceResources> allowedServices() {
        return services.values().stream().filter(service -> isAllowed.test(service.service()));
    }
}
