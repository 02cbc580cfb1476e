package io.meshkit.server.xds;

import com.google.protobuf.ByteString;
import io.meshkit.domain.services.Place;
import io.meshkit.v1.Service;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The resources as one client gets them. A service that it may not resolve does not exist for it.
 *
 * @param services in order of name
 */
record ClientView(
        Map<String, ServiceResources> services, Predicate<Service> allowed, Place place, ClientSecrets secrets) {
    @Nullable
    EncodedResource get(ResourceType type, String name) {
        if (type == ResourceType.ROUTES && name.equals(ResourceNames.ALL_ROUTES)) {
            return EncodedResource.of(
                    type,
                    name,
                    visible().map(ServiceResources::hostByName).reduce(EnvoyRoutes.named(name), ByteString::concat));
        }
        ServiceResources service = services.get(ResourceNames.service(name));
        return service != null && allowed.test(service.service()) ? service.get(type, name, place, secrets) : null;
    }

    /**
     * What stands for a resource that does not exist; null: nothing does. Clients keep endpoints and routes until they get
     * others, and Envoy waits for them.
     */
    static @Nullable EncodedResource empty(ResourceType type, String name) {
        return switch (type) {
            case CLUSTER, LISTENER -> null;
            case ENDPOINTS -> EncodedResource.of(type, name, EnvoyClusters.endpoints(name, List.of()));
            case ROUTES -> EncodedResource.of(type, name, EnvoyRoutes.named(name));
        };
    }

    Stream<String> clusters() {
        return visible().flatMap(service -> service.names(ResourceType.CLUSTER).stream());
    }

    Stream<ServiceResources> visible() {
        return services.values().stream().filter(service -> allowed.test(service.service()));
    }
}
